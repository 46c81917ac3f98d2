// Package stamp has the clocks of a recording. It is no part of package recorder, so that the conformance suite needs
// no other module.
//
// A [Clock] timestamps every operation before its call and after its return. A shared
// counter is exact, but it synchronizes the workers. The processors' time stamp counters do
// not, but those of two CPUs may disagree. A message round trip between two CPUs bounds
// their skew from both sides. Each call is then moved earlier, and each return later, by
// half of the largest skew:
//
//	real time          |---- a ----|   |---- b ----|
//	CPU 0's counter    |---- a ----|
//	CPU 1's counter, behind       |---- b ----|        b seems to overlap a, or to precede it
//	widened          <---- a ---->
//	                             <---- b ---->         they overlap: nothing is claimed
//
// If the widened return of a is before the widened call of b, then a had returned before b
// was called, for any skew within the bounds. Every recorded order is therefore true, and
// the checker reports no false positives. A true order may be lost, so a violation that
// depends on it may be missed.
package stamp
