// Command run explores each manager of the table, and prints the results by name as JSON.
package main

import (
	"context"
	"encoding/json"
	"log"
	"maps"
	"os"
	"strings"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/internal/instrument/testdata/managers"
)

func main() {
	results := map[string]string{}
	table := managers.Table()
	maps.Copy(table, managers.Concurrent())
	for name, open := range table {
		results[name] = verdict(open)
	}
	if err := json.NewEncoder(os.Stdout).Encode(results); err != nil {
		log.Fatal(err)
	}
}

func verdict(open func() core.Manager) string {
	p := explore.Program{Text: "x=Begin y=Begin; Commit(x) || Commit(y)"}
	r, err := explore.Run(context.Background(), open, p, explore.Config{})
	switch {
	case err != nil:
		return err.Error()
	case r.Stats.Complete:
		return "complete"
	case r.Violation == nil:
		return "incomplete"
	}
	var b strings.Builder
	b.WriteString(r.Violation.Report.Failure + "\n")
	if r.Violation.Report.WriteText(&b) != nil || r.Violation.Report.WriteHTML(&b) != nil {
		log.Fatal("cannot write the report")
	}
	return b.String()
}
