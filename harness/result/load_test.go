package result

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xidlab/internal/measured"
	"xidlab/internal/test/testfile"
)

func TestLoadErrors(t *testing.T) {
	run := sampleRun()
	good, err := json.Marshal(&run)
	if err != nil {
		t.Fatal(err)
	}
	doubled := run
	doubled.Rows = append(doubled.Rows[:1:1], run.Rows[0])
	twice, err := json.Marshal(&doubled)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, content, want string }{
		{"empty", "", "damaged"},
		{"truncated", string(good[:len(good)/2]), "measure again"},
		{"not JSON", "goos: linux\n", "damaged at byte 1"},
		{"not an object", "[1,2]", "not a result of xbench"},
		{"foreign", `{"name":"x"}`, "not a result of xbench"},
		{"future", strings.Replace(string(good), `"schema":1`, `"schema":2`, 1), "has schema 2, this xbench reads schema 1: use"},
		{"wrong type", strings.Replace(string(good), `"threads":1`, `"threads":"one"`, 1), "threads"},
		{"no ops", strings.Replace(string(good), `"ops":`, `"ops":-`, 1), "row 0: sample 0 has -"},
		{"a row twice", string(twice), "repeats RefFetchAdd"},
		{"for the terminal", strings.Replace(string(good), `"variant":"`, `"variant":"\u001b[31m`, 1), "control characters"},
	} {
		path := filepath.Join(t.TempDir(), "run.json")
		testfile.Write(t, path, c.content)
		_, err := Load(path)
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), path) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: got %v, want one line with %q", c.name, err, c.want)
		}
	}
	if _, err := Load(filepath.Join(t.TempDir(), "none.bench")); err == nil || !strings.Contains(err.Error(), "none.bench is read from the .json file beside it") {
		t.Errorf("a bench file alone: %v", err)
	}
	if _, err := Load(filepath.Join(t.TempDir(), "none.json")); err == nil || !strings.HasPrefix(err.Error(), "read results: ") {
		t.Errorf("missing: %v", err)
	}
	if _, err := Load(t.TempDir()); err == nil || !strings.Contains(err.Error(), "is a folder") {
		t.Errorf("folder: %v", err)
	}
}

func FuzzDecode(f *testing.F) {
	run := sampleRun()
	run.Rows = run.Rows[:2]
	good, err := json.Marshal(&run)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(good)
	f.Add([]byte(`{"schema":1,"rows":[{"workload":"w","variant":"v","threads":1,"slices":[{"ops":1,"seconds":1,"worker_ops":[1]}]}]}`))
	f.Add([]byte(`{"schema":1`))
	f.Fuzz(func(t *testing.T, raw []byte) {
		run, err := Decode("x.json", raw)
		if err != nil {
			return
		}
		// Whatever is read can be shown.
		var b strings.Builder
		if err := WriteTables(&b, run); err != nil {
			t.Error(err)
		}
		if err := WriteBench(&b, run); err != nil {
			t.Error(err)
		}
	})
}

func TestNewest(t *testing.T) {
	dir := t.TempDir()
	for _, none := range []string{dir, filepath.Join(dir, "missing")} {
		if _, err := Newest(none); err == nil || !strings.Contains(err.Error(), "xbench run") {
			t.Errorf("no results in %s: %v", none, err)
		}
	}
	var last string
	for _, day := range []int{2, 9, 5} {
		run := sampleRun()
		run.Started = time.Date(2026, 3, day, 0, 0, 0, 0, time.UTC)
		if day == 9 {
			run.Env.Kernel = "another" // and so another folder
		}
		rec, err := Create(dir, run)
		if err != nil {
			t.Fatal(err)
		}
		if day == 9 {
			last = rec.JSONPath()
		}
	}
	if got, err := Newest(dir); err != nil || got != last {
		t.Errorf("got %s, %v; want %s", got, err, last)
	}
}

// TestNames: the second run of a second comes after the first, whatever the order of
// their bytes; what is no run's is passed over, and so is what lies deeper.
func TestNames(t *testing.T) {
	dir := t.TempDir()
	for _, f := range []string{
		"m/20260102T030405Z.json", "m/20260102T030405Z-2.json", "m/20260102T030405Z-10.json", "m/20250102T030405Z.json",
		"m/20270102T030405Z-explore.json", "m/20270102T030405Z.json.bak", "m/notes.json", "paper/m/20280102T030405Z.json",
	} {
		testfile.Write(t, filepath.Join(dir, f), "")
	}
	if got, err := Newest(dir); err != nil || got != filepath.Join(dir, "m", "20260102T030405Z-10.json") {
		t.Errorf("got %s, %v", got, err)
	}
	for _, n := range []Name{{"20260102T030405Z", "", 1}, {"20260102T030405Z", "explore", 3}} {
		if got, ok := ParseName(n.String() + ".json"); !ok || got != n {
			t.Errorf("%v is read as %v", n, got)
		}
	}
}

func TestListPrefersPlainFiles(t *testing.T) {
	dir := t.TempDir()
	want := []string{"20260102T030405Z.json", "20260102T030405Z-2.json.zst", "20260102T030406Z-check.json.gz"}
	for _, name := range append([]string{"20260102T030405Z.json.gz", "20260102T030405Z.bench.gz", "20260102T030407Z.json.zip"}, want...) {
		testfile.Write(t, filepath.Join(dir, name), "")
	}
	files, err := List(dir)
	if err != nil || len(files) != len(want) {
		t.Fatalf("%v, %v; want %q", files, err, want)
	}
	for i, f := range files {
		if f.Path != filepath.Join(dir, want[i]) || Locate(filepath.Join(dir, f.Name.String())) != f.Path {
			t.Errorf("file %d is %s, want %s", i, f.Path, want[i])
		}
	}
}

func TestLoadIgnoresTheCaseOfExtensions(t *testing.T) {
	r, err := Create(t.TempDir(), measured.Run{})
	if err != nil {
		t.Fatal(err)
	}
	text := testfile.Read(t, r.JSONPath())
	for stored, names := range map[string][]string{
		"X.JSON": {"X.JSON", "X", "X.BENCH"}, "X.Json": {"X.Json"}, "X.JSON.GZ": {"X.JSON.GZ", "X", "X.JSON", "X.BENCH.GZ"}, "X.txt": {"X.txt"},
	} {
		dir := t.TempDir()
		testfile.Write(t, filepath.Join(dir, stored), text)
		for _, name := range names {
			if _, err := Load(filepath.Join(dir, name)); err != nil {
				t.Errorf("%s for %s: %v", name, stored, err)
			}
		}
	}
	upper := strings.TrimSuffix(r.JSONPath(), jsonExt) + ".JSON"
	if err := os.Rename(r.JSONPath(), upper); err != nil {
		t.Fatal(err)
	}
	if files, err := List(filepath.Dir(upper)); len(files) != 1 {
		t.Error(files, err)
	}
	if _, err := Resume(upper); err == nil || !strings.Contains(err.Error(), "rename it") {
		t.Error(err)
	}
}
