package progen

import "strings"

// afterThreeReaders puts programs in front of a family that start from three readers, with and without commits between
// them. One of them may have ended. Another then ends while a second thread scans the readers. A table that moves
// its entries needs that many before a scan can miss the oldest.
func afterThreeReaders(family generator) generator {
	return func(has func(string) bool, seed uint64) (texts []string) {
		if has("Retain") {
			texts = threeReaders(has)
		}
		return append(texts, family(has, seed)...)
	}
}

func threeReaders(has func(string) bool) (texts []string) {
	ends, scans := []string{"aE", "bE", "cE"}, []string{"dH", "dBCH"} // a manager may scan in a commit
	if has("GuardCSNs") {
		scans = append(scans, "dL")
	}
	readers := []string{"aR bR dBC cR", "aR dBC bR dBC cR", "aR dBC bR cR", "aR bR cR"}
	for _, scan := range scans {
		for _, setup := range product(readers, []string{"dBC"}, []string{"aE", "bE", "cE", ""}) {
			for _, end := range ends {
				text, ok := sessionProgram(setup, end, scan)
				if ok && !OnlySessions(has) {
					text = withPlainCalls(text)
				}
				if ok {
					texts = append(texts, text)
				}
			}
		}
	}
	return texts
}

var withoutSessions = strings.NewReplacer("a.", "", "b.", "", "c.", "", "d.", "")

// withPlainCalls also drops the program's end, because the model checker asks its own final questions.
func withPlainCalls(text string) string {
	return withoutSessions.Replace(text[:strings.LastIndexByte(text, ';')])
}
