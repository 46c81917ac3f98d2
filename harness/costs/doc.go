// Package costs checks the measured cost of a snapshot manager's operations against their performance
// targets.
//
// The targets (called aims in identifiers) are multiples of the costs of the machine's primitive
// operations, such as an atomic fetch-add. [Bound] describes these primitives, and aims.go lists
// the targets. The ratio of cost to target is computed from samples of the same round, which are
// taken within seconds of each other. The median of these ratios determines the verdict. Rounds in
// which external load affected a needed sample are dropped, by a rule that does not use the
// measured times. If too few rounds remain, the verdict is unknown and gives the reason.
package costs
