// Package report turns the results of one machine into a page for a design review.
//
// [New] builds a [Report] of sections, tables and plots from result files. [WriteHTML] and
// [WriteMarkdown] write it. The recommendation comes from package summary; this package only
// removes the variants that failed a correctness check from consideration.
package report
