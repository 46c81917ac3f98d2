package evidence

import (
	"time"
)

// Schema is the version of the files that package result writes, and the only one that it reads. It
// changes whenever the meaning of a field changes.
const Schema = 1

// The kinds of file, each with the command that writes it.
const (
	KindExplore   = "explore"   // xbench explore
	KindMistakes  = "mistakes"  // xbench explore -mistakes or -mutant; the result is in File.Explore
	KindMutants   = "mutants"   // xbench mutants
	KindCheck     = "check"     // xbench check
	KindIsolation = "isolation" // xbench check -isolation
	KindSelfTest  = "selftest"  // xbench gate -self-test

	KindPrediction = "prediction" // xbench predict
	KindValidation = "validation" // xbench predict -validate
)

// Kinds lists the kinds of file in the order in which a report shows them.
var Kinds = []string{KindExplore, KindMistakes, KindMutants, KindCheck, KindIsolation, KindSelfTest, KindPrediction, KindValidation}

// A File is the result of one command. Of its result fields, only the one that matches Kind is set.
type File struct {
	Schema   int       `json:"schema"`
	Kind     string    `json:"kind"`
	Xbench   string    `json:"xbench"`  // version of the xbench that wrote the file
	Command  []string  `json:"command"` // the command line, for repeating the run
	Started  time.Time `json:"started"`
	Finished time.Time `json:"finished,omitzero"`
	Partial  bool      `json:"partial"` // incomplete because of an interruption or an error
	Env      Env       `json:"env"`

	Designs Designs `json:"designs,omitempty"`

	Explore   *Explore   `json:"explore,omitempty"`
	Mutants   *Mutants   `json:"mutants,omitempty"`
	Check     *Check     `json:"check,omitempty"`
	Isolation *Isolation `json:"isolation,omitempty"`
	SelfTest  *SelfTest  `json:"selftest,omitempty"`

	Prediction *Prediction `json:"prediction,omitempty"`
	Validation *Validation `json:"validation,omitempty"`
}

// body returns what the kind is about, nil if it is not there.
func (f *File) body() checker {
	switch {
	case (f.Kind == KindExplore || f.Kind == KindMistakes) && f.Explore != nil:
		return f.Explore
	case f.Kind == KindMutants && f.Mutants != nil:
		return f.Mutants
	case f.Kind == KindCheck && f.Check != nil:
		return f.Check
	case f.Kind == KindIsolation && f.Isolation != nil:
		return f.Isolation
	case f.Kind == KindSelfTest && f.SelfTest != nil:
		return f.SelfTest
	case f.Kind == KindPrediction && f.Prediction != nil:
		return f.Prediction
	case f.Kind == KindValidation && f.Validation != nil:
		return f.Validation
	}
	return nil
}

// A checker refuses what it cannot be.
type checker interface{ check() error }

// bodies counts what there is.
func (f *File) bodies() (n int) {
	for _, there := range []bool{f.Explore != nil, f.Mutants != nil, f.Check != nil, f.Isolation != nil, f.SelfTest != nil, f.Prediction != nil, f.Validation != nil} {
		if there {
			n++
		}
	}
	return n
}
