// Package stats summarizes benchmark samples from a noisy, shared machine.
//
// The summaries assume no distribution: the estimate is the median, and its confidence interval lies
// between two order statistics ([Summarize]). If there are too few values for an interval,
// [Summary.Warning] says so. The values are assumed to be independent, which is seldom true of
// consecutive samples; [Lag1] measures their dependence.
//
// [FitUSL] fits a scaling curve, or says why there is none.
package stats
