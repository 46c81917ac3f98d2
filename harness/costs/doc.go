// Package costs checks the measured cost of a snapshot manager's operations against their performance
// targets.
//
// The targets, which identifiers call aims, are multiples of the machine's primitive costs: see
// [Bound] for the terms and aims.go for the table. The ratio of cost to target is computed from
// samples of the same round, which lie seconds apart, and the median ratio decides. Rounds in which
// external load affected a needed sample are dropped, by a rule that does not use the measured times.
// If too few rounds remain, the verdict is unknown and gives the reason.
package costs
