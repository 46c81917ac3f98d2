// Package browser has only tests. They open the page of a report in a real browser.
package browser
