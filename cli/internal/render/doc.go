// Package render writes the results and progress of xbench commands as text.
package render
