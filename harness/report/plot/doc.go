// Package plot draws the plots of a run, as files or for HTML pages. [Kinds] lists the kinds of plot.
//
// A variant's name decides its colour, dash and marker in every plot and run. The colours extend the
// colour-blind-safe palette of Okabe and Ito; dashes and markers distinguish the variants in
// greyscale. Lines are labelled at their ends unless they converge. Other plots have a legend or
// column heads. Whiskers show the confidence interval of the median, and hollow markers show
// unreliable measurements.
//
// [Chart.Encode] draws for files. [Chart.Inline] draws for a page with the style sheet [CSS];
// [Chart.Alt] and [Chart.Table] provide text alternatives.
package plot
