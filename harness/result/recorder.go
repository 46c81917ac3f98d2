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

	"xidlab/internal/textfile"
)

// A Recorder collects the rows of a run and writes its files, as often as it is
// told. The files are replaced as a whole: whatever happens meanwhile, what was
// saved before stays readable. It is safe for concurrent use.
type Recorder struct {
	mu   sync.Mutex
	run  Run
	base string // path of the files, less their extensions

	// written is the JSON file as this recorder has last seen it. Somebody else may go on
	// with the same run: then the one who notices stops, and overwrites nothing.
	written fs.FileInfo
}

// Create begins the files of a run in the folder, under dir, of the machine's
// fingerprint. It sets the run's Schema and Partial, and writes the files at
// once, so that a folder that cannot be written is an error now and not after
// the measuring. The rows that run may already have are kept.
func Create(dir string, run Run) (*Recorder, error) {
	folder, err := Folder(dir, run.Env)
	if err != nil {
		return nil, fmt.Errorf("results folder: %w; choose another one with -o", err)
	}
	for name := NameOf(run.Started, ""); ; name.N++ {
		base := filepath.Join(folder, name.String())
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

// Resume goes on with a partial run, whose path is that of one of its two files. The
// error says so if there is nothing to go on with.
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
		return nil, fmt.Errorf("resume: %s is complete, there is nothing to go on with", path)
	}
	if file := Locate(path); filepath.Ext(file) != jsonExt { // it would stay partial beside the new file
		return nil, fmt.Errorf("resume: %s is compressed: decompress it first", file)
	}
	return &Recorder{run: *run, base: trimExt(textfile.TrimExtension(path)), written: written}, nil
}

// Put adds the row, or replaces the row of the same [Row.Name]. The caller may
// go on appending to its own row and put it again. A row that could not be read
// back, such as one with a slice without ops, is an error and is left out.
func (r *Recorder) Put(row Row) error {
	if err := row.check(); err != nil {
		return fmt.Errorf("record %s: %w", row.Name(), err)
	}
	row.Slices = append([]Slice(nil), row.Slices...)
	r.mu.Lock()
	defer r.mu.Unlock()
	name := row.Name()
	for i := range r.run.Rows {
		if old := &r.run.Rows[i]; old.Threads == row.Threads && old.Pinned == row.Pinned && old.GC == row.GC && old.Name() == name {
			r.run.Rows[i] = row
			return nil
		}
	}
	r.run.Rows = append(r.run.Rows, row)
	return nil
}

// Fail records that the variant of row violated the contract.
func (r *Recorder) Fail(row *Row, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.run.Failures = append(r.run.Failures, Failure{row.Variant, row.FullName(), row.Threads, row.Name(), err.Error()})
}

// Caveat adds a sentence to [Run.Caveats], unless it is there.
func (r *Recorder) Caveat(sentence string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Contains(r.run.Caveats, sentence) {
		r.run.Caveats = append(r.run.Caveats, sentence)
	}
}

// Skip records, once, that a variant lacks what a workload needs.
func (r *Recorder) Skip(s Skip) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Contains(r.run.Skipped, s) {
		r.run.Skipped = append(r.run.Skipped, s)
	}
}

// Save writes the files as they stand, marked partial. After an error the
// JSON file is as it was.
func (r *Recorder) Save() error { return r.save(true, time.Time{}) }

// Finish writes the files for good, as Save does: at finished everything was
// measured.
func (r *Recorder) Finish(finished time.Time) error { return r.save(false, finished) }

func (r *Recorder) save(partial bool, finished time.Time) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.run.Schema, r.run.Partial, r.run.Finished = Schema, partial, finished
	if r.run.Rows == nil {
		r.run.Rows = []Row{} // readers of JSON iterate over it
	}
	if now, err := os.Stat(r.JSONPath()); err == nil && r.written != nil && !(os.SameFile(now, r.written) && now.ModTime().Equal(r.written.ModTime())) {
		return fmt.Errorf("%s: another xbench goes on with this run too: what it has measured is kept, this one stops", r.JSONPath())
	}
	err := r.run.write(r.base)
	r.written, _ = os.Stat(r.JSONPath())
	return err
}

// Run returns a copy of the run as it stands. Its rows are shared and must not
// be changed.
func (r *Recorder) Run() *Run {
	r.mu.Lock()
	defer r.mu.Unlock()
	run := r.run
	run.Rows = append([]Row(nil), run.Rows...)
	return &run
}

// JSONPath is the file of the run that has everything.
func (r *Recorder) JSONPath() string { return r.base + jsonExt }

// BenchPath is the file of the run in the Go benchmark format.
func (r *Recorder) BenchPath() string { return r.base + benchExt }
