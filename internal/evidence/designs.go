package evidence

import (
	"cmp"
	"slices"

	"xidlab/internal/format"
)

// A Design describes a variant, for programs that read a result but do not include that variant.
type Design struct {
	Variant string `json:"variant"`
	Summary string `json:"summary,omitempty"`
	Models  string `json:"models,omitempty"` // the database whose design the variant models, if any
	Source  string `json:"source,omitempty"` // a hash of its code, if the variant is not part of xidlab

	Uninstrumented string `json:"uninstrumented,omitempty"` // packages in which the model checker can miss a data race
	Fallback       string `json:"fallback,omitempty"`       // why the variant ran on the logical clock instead of the hardware clock

	SessionsOnly bool `json:"sessions_only,omitempty"` // it is a core.SessionManager; set only in a run, for the variants of that run

	Facts DesignFacts `json:"facts,omitzero"` // set only in a run
}

// Designs describes the variants of a result. A result file may omit it.
type Designs []Design

// Of returns the description of a variant, which is empty if there is none.
func (list Designs) Of(variant string) Design {
	if i := slices.IndexFunc(list, func(d Design) bool { return d.Variant == variant }); i >= 0 {
		return list[i]
	}
	return Design{}
}

// SessionsOnly reports whether a variant offers only sessions and a horizon.
func (list Designs) SessionsOnly(variant string) bool { return list.Of(variant).SessionsOnly }

// Family returns the variant that stands for the design of a variant, which may be that variant itself.
func (list Designs) Family(variant string) string {
	return cmp.Or(list.Of(variant).Facts.Family, variant)
}

// Changed reports whether the two lists record different code for a variant.
func (list Designs) Changed(other Designs, variant string) bool {
	a, b := list.Of(variant).Source, other.Of(variant).Source
	return a != "" && b != "" && a != b
}

// Notes returns the sentences that must accompany results of the variants: the
// [Designs.ModelNote], and one for each variant that fell back to the logical clock.
func (list Designs) Notes(variants []string) []string {
	notes := list.ModelNote(variants)
	for _, v := range variants {
		if cause := list.Of(v).Fallback; cause != "" {
			if note := format.Line(v + " uses the logical clock, not the hardware clock: " + cause + "."); !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}

// ModelNote returns a sentence that says which of the variants are only models of a database's
// design. It returns nothing if there are no such variants.
func (list Designs) ModelNote(variants []string) []string {
	var models []string
	for _, v := range variants {
		if of := list.Of(v).Models; of != "" {
			if label := format.Line(v + " (" + of + ")"); !slices.Contains(models, label) {
				models = append(models, label)
			}
		}
	}
	switch len(models) {
	case 0:
		return nil
	case 1:
		return []string{models[0] + " is a model of a design, not a measurement of that database."}
	}
	return []string{format.List(models, "and") + " are models of designs, not measurements of those databases."}
}

// A Skip is a workload that a variant could not run.
type Skip struct {
	Variant  string `json:"variant"`
	Workload string `json:"workload"` // the workload's name with its parameters
	Lacks    string `json:"lacks"`    // the capability that the variant lacks, such as "core.Retainer"
}

// DesignFacts describe a variant of a run.
type DesignFacts struct {
	Family   string `json:"family"`             // the variant that stands for its design, which may be itself
	Defaults string `json:"defaults,omitempty"` // of its parameters, such as "/block=64"
	Lacks    string `json:"lacks,omitempty"`    // interfaces with features, such as "core.Pinner,core.Recoverer"
	// Adapted is set for a user's engine with only sessions. It may have features that its adapter lacks.
	Adapted bool `json:"adapted,omitempty"`
	// Timestamps is set for an engine of package core/timestamp, which needs no xids in the rows.
	Timestamps bool `json:"timestamps,omitempty"`
}

// A Failure is a contract violation that a workload detected. Its row has no samples.
type Failure struct {
	Variant  string `json:"variant"`
	Workload string `json:"workload"` // the workload's name with its parameters
	Threads  int    `json:"threads"`
	Row      string `json:"row"` // the benchmark case's name
	Error    string `json:"error"`
}
