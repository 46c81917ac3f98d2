package result

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/textfile"
)

// A Recorder collects the rows of a run and writes its files on request. It replaces each file
// atomically, so saved results stay readable after a crash. It is safe for concurrent use.
type Recorder struct {
	mu   sync.Mutex
	run  measured.Run
	base string // path of the files, less their extensions

	// written is the JSON file as this recorder has last seen it. Somebody else may go on
	// with the same run: then the one who notices stops, and overwrites nothing.
	written fs.FileInfo
}

// Create starts recording a run in the machine's folder under dir. It sets the run's Schema and
// Partial, and writes the files at once, so that an unwritable folder is detected before measuring. It
// keeps any rows that run already has.
func Create(dir string, run measured.Run) (*Recorder, error) {
	run.Facts.CountsLag, run.Facts.Plan = true, measured.Plan
	folder, err := folder(dir, run.Env)
	if err != nil {
		return nil, fmt.Errorf("results folder: %w; choose another one with -o", err)
	}
	for name := NameOf(run.Started, ""); ; name.n++ {
		base := filepath.Join(folder, name.String())
		if info, err := os.Stat(base + jsonExt); err == nil && !info.IsDir() {
			continue // a result may lack its .bench file
		}
		// Claim the name: two runs may start within a second. The JSON file,
		// the one that counts, only ever appears as a whole.
		f, err := os.OpenFile(base+benchExt, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o666)
		if errors.Is(err, fs.ErrExist) {
			continue
		}
		if err == nil {
			err = f.Close()
		}
		if err != nil {
			return nil, fmt.Errorf("results folder: %w; choose another one with -o", err)
		}
		r := &Recorder{run: run, base: base}
		if err := r.Save(); err != nil {
			os.Remove(r.BenchPath()) // an empty one would pass for a run's
			return nil, fmt.Errorf("results folder: %w; choose another one with -o", err)
		}
		return r, nil
	}
}

// Resume continues recording a partial run; path names the run's .json or .bench file. It returns
// an error if the run is complete, or too old to be continued.
func Resume(path string) (*Recorder, error) {
	written, err := os.Stat(Locate(path)) // before it is read
	if err != nil {
		written = nil // Load says what is wrong
	}
	run, err := Load(path)
	if err != nil {
		return nil, err
	}
	if !run.Partial {
		return nil, fmt.Errorf("resume: %s is already complete", path)
	}
	if !resumable(run) {
		return nil, fmt.Errorf("resume: %s was started by an earlier release, which measured other cases: finish it with that release, or start a new run", path)
	}
	if file := Locate(path); textfile.TrimExtension(file) != file { // it would stay partial beside the new file
		return nil, fmt.Errorf("resume: %s is compressed: decompress it first", file)
	} else if filepath.Ext(file) != jsonExt {
		return nil, fmt.Errorf("resume: %s would not be the file that is written: rename it to %s first", file, trimExt(file)+jsonExt)
	}
	return &Recorder{run: *run, base: trimExt(textfile.TrimExtension(path)), written: written}, nil
}

// Put adds the row, or replaces the row with the same [Row.Name]. The caller may add samples to
// its row and call Put again. Put rejects a row that [Load] would reject, such as one with a
// sample of zero ops.
func (r *Recorder) Put(row measured.Row) error {
	if err := row.Validate(); err != nil {
		return fmt.Errorf("record %s: %w", row.Name(), err)
	}
	row.Slices = append([]measured.Slice(nil), row.Slices...)
	r.mu.Lock()
	defer r.mu.Unlock()
	name, rows := row.Name(), &r.run.Rows
	for i := range *rows {
		if old := &(*rows)[i]; old.Threads == row.Threads && old.Pinned == row.Pinned && old.GC == row.GC && old.Name() == name {
			*old = row
			return nil
		}
	}
	*rows = append(*rows, row)
	return nil
}

// Fail records that the variant of row violated the contract.
func (r *Recorder) Fail(row *measured.Row, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.run.Failures = append(r.run.Failures, evidence.Failure{
		Variant: row.Variant, Workload: row.FullName(), Threads: row.Threads, Row: row.Name(), Error: err.Error(),
	})
}

// Caveat adds a sentence to [Run.Caveats], unless it is already there.
func (r *Recorder) Caveat(sentence string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Contains(r.run.Caveats, sentence) {
		r.run.Caveats = append(r.run.Caveats, sentence)
	}
}

// Skip records that a variant lacks a capability that a workload needs. Repeated calls record it
// only once.
func (r *Recorder) Skip(s evidence.Skip) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Contains(r.run.Skipped, s) {
		r.run.Skipped = append(r.run.Skipped, s)
	}
}

// Save writes the results so far, marked partial. After an error the JSON file is unchanged.
func (r *Recorder) Save() error { return r.save(true, time.Time{}) }

// Finish is like Save, but marks the run as complete, with finished as its end time.
func (r *Recorder) Finish(finished time.Time) error { return r.save(false, finished) }

func (r *Recorder) save(partial bool, finished time.Time) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.run.Schema, r.run.Partial, r.run.Finished = measured.Schema, partial, finished
	if r.run.Rows == nil {
		r.run.Rows = []measured.Row{} // readers of JSON iterate over it
	}
	if now, err := os.Stat(r.JSONPath()); err == nil && r.written != nil && !(os.SameFile(now, r.written) && now.ModTime().Equal(r.written.ModTime())) {
		return fmt.Errorf("%s: another xbench is resuming the same run: its results are kept, and this process stops", r.JSONPath())
	}
	err := write(&r.run, r.base)
	r.written, _ = os.Stat(r.JSONPath())
	return err
}

// Run returns a copy of the run so far. Its rows are shared and must not be changed.
func (r *Recorder) Run() *measured.Run {
	r.mu.Lock()
	defer r.mu.Unlock()
	run := r.run
	run.Rows = append([]measured.Row(nil), run.Rows...)
	for _, list := range run.AllLists() {
		*list = slices.Clone(*list)
	}
	return &run
}

// JSONPath returns the path of the run's JSON file, which has the full results.
func (r *Recorder) JSONPath() string { return r.base + jsonExt }

// BenchPath returns the path of the run's file in the Go benchmark format.
func (r *Recorder) BenchPath() string { return r.base + benchExt }

// Update lets change modify the stages of the run. It does not save them.
func (r *Recorder) Update(change func(*measured.Stages)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.run.Stages)
}
