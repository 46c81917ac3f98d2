package isolation

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"
)

// TestPictures: of each history of the literature the page is well-formed, names the
// transactions, and has an arrow for each dependency, from one operation to another.
func TestPictures(t *testing.T) {
	for name := range literature {
		v := check(t, read(t, name))
		var b bytes.Buffer
		if err := v.WriteHTML(&b, v.Anomalies); err != nil {
			t.Fatal(name, err)
		}
		page := b.String()
		d := xml.NewDecoder(strings.NewReader(page))
		d.Strict, d.AutoClose, d.Entity = false, xml.HTMLAutoClose, xml.HTMLEntity
		for {
			if _, err := d.Token(); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatal(name, err)
			}
		}
		arrows := 0
		for i := range v.Anomalies {
			a := &v.Anomalies[i]
			arrows += len(a.Cycle)
			p := v.picture(a)
			for _, ti := range a.Txns {
				if !strings.Contains(page, `>`+v.History.TxnName(ti)+`</text>`) {
					t.Errorf("%s: no transaction %s", name, v.History.TxnName(ti))
				}
			}
			for k, dep := range a.Cycle {
				from, to := v.History.ends(dep, a.Txns[k], a.Txns[(k+1)%len(a.Txns)])
				if dep.Why != RealTime && (from < 0 || to < 0) {
					t.Errorf("%s: %q: from operation %d to %d", name, dep.Text, from, to)
				}
			}
			for _, ar := range p.Arrows {
				if ar.LabelX > p.Width || ar.LabelY > p.Height {
					t.Errorf("%s: label %q outside the picture", name, ar.Label)
				}
			}
		}
		if n := strings.Count(page, `<path class="arrow`); n != arrows {
			t.Errorf("%s: %d arrows of %d", name, n, arrows)
		}
	}
}

// TestPictureOfMuch: of a long transaction what takes part is shown, and that
// something is left out.
func TestPictureOfMuch(t *testing.T) {
	ops := strings.Repeat("read z initial, ", 40)
	v := check(t, parse(t, "T1: "+ops+"read x initial, "+ops+"write y 1 over initial, "+ops+"\nT2: read y initial, write x 1 over initial\n"))
	p := v.picture(&v.Anomalies[0])
	var rows []string
	for _, r := range p.Boxes[0].Rows {
		rows = append(rows, r.Text)
	}
	if got := strings.Join(rows, "; "); got != "…; read x initial; …; write y 1 over initial; …" && len(p.Boxes[0].Rows) != 2 {
		t.Errorf("the rows are %q", got)
	}
	if s := shortened(strings.Repeat("é", 500)); len([]rune(s)) != longestRow {
		t.Errorf("%d characters of 500, want %d: %s", len([]rune(s)), longestRow, s)
	}
}
