package main

import (
	"cmp"
	"strings"

	"xidlab/harness/explore"
	"xidlab/harness/verdict/scaling"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/format"
)

// outputVerbs are those that show what a command printed, as it printed it.
var outputVerbs = map[string]verb{
	"output": {"output explore|progress|mutants|rates, or headline|summary|details [in=scorecard]", (*engine).output},
}

func (e *engine) output(c *call, _ style) (value, error) {
	if err := c.want("whose output"); err != nil {
		return value{}, err
	}
	name := c.args[0]
	if name == "headline" || name == "summary" || name == "details" {
		return e.summary(name, cmp.Or(c.opt("in"), "scorecard"))
	}
	if name == "rates" {
		return e.rates()
	}
	kind := map[string]string{"explore": "explore", "progress": "explore", "mutants": "mutants"}[name]
	if kind == "" {
		return value{}, unknown("output", name, strings.Fields("explore progress mutants headline summary details rates"))
	}
	f, err := e.store.evidenceOf(kind)
	if err != nil {
		return value{}, err
	}
	var b strings.Builder
	switch name {
	case "explore":
		err = f.evidence.Explore.Print(&b)
	case "progress":
		var subjects []string
		of := map[string][]explore.OpProgress{}
		for _, w := range f.evidence.Explore.Waits {
			if of[w.Subject] == nil {
				subjects = append(subjects, w.Subject)
			}
			of[w.Subject] = append(of[w.Subject], explore.OpProgress{
				Program: w.Program, Op: w.Operation, Steps: w.Steps, Blocked: w.Blocked, On: w.On,
				Measured: w.Measured, Rounds: w.Rounds, Executions: w.Executions, Complete: w.Complete,
			})
		}
		err = explore.WriteProgress(&b, subjects, of)
	case "mutants":
		err = f.evidence.Mutants.Print(&b)
	}
	if err != nil {
		return value{}, err
	}
	return listing(b.String(), f.path), nil
}

func (e *engine) summary(part, step string) (value, error) {
	card, f, err := e.card(step)
	if err != nil {
		return value{}, err
	}
	switch part {
	case "headline":
		text := scorecard.Headline(card)
		if card.Gain != nil && card.Gain.Unreliable {
			text += " These figures are unreliable."
		}
		return listing(format.Within(format.PageWidth, "", 2, format.Line(text)), f.path), nil
	case "details":
		return listing(scorecard.Details(card, format.PageWidth), f.path), nil
	}
	return listing(scorecard.Text(card, false, format.PageWidth), f.path), nil
}

// rates shows the command of the manual's first prediction, and its tables.
func (e *engine) rates() (value, error) {
	f, err := e.store.evidenceOf("predicted-example")
	if err != nil {
		return value{}, err
	}
	var tables strings.Builder
	for _, curves := range f.evidence.Prediction.Workloads() {
		scaling.WriteRates(&tables, f.evidence.Prediction, curves)
	}
	return listing("$ xbench "+format.Command(f.Command[1:])+"\n…"+tables.String()+"…", f.path), nil
}

func listing(text, from string) value {
	return value{text: "```text\n" + strings.TrimRight(text, "\n") + "\n```", block: true, from: []string{from}}
}
