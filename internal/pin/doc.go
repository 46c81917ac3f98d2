// Package pin finds the CPUs for benchmark threads, and reports how much CPU time those received.
//
// It reads the machine's topology ([ReadTopology]), in whose order package affinity pins the threads. It
// reads a cheap clock ([NewClock]) and accounts for lost CPU time: run delay, context switches, steal
// and pressure ([ThreadUsage], [ProcessUsage], [MachineUsage]).
//
// A virtual machine hides some of this information, and systems other than Linux hide all of it. An
// unavailable value is never guessed: it is [Unknown] if numeric, and otherwise "unknown".
package pin

// Unknown stands for a number that the system does not reveal.
const Unknown = -1
