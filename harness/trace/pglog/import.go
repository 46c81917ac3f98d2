package pglog

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"xidlab/harness/trace"
	"xidlab/harness/trace/internal/tally"
	"xidlab/harness/trace/pglog/internal/logwrap"
	"xidlab/internal/format"
	"xidlab/internal/spill"
	"xidlab/internal/textfile"
)

const (
	// DefaultMaxRecord is the default of [Options].MaxRecord.
	DefaultMaxRecord = 128 << 20
	// maxNesting limits the depth of parentheses in a statement. The server's parser
	// stops at 10,000.
	maxNesting = 100_000
)

// Options say how to read logs. The zero value is valid.
type Options struct {
	// Prefix is the log_line_prefix of stderr logs. If it is empty, the importer recognises commonly
	// used prefixes.
	Prefix string
	// MaxRecord limits the bytes of one message in the log; 0 means [DefaultMaxRecord].
	MaxRecord int64
	// Stdin, if not nil, is read for the file name "-".
	Stdin io.Reader
	// Order is the direction of the exports of log services. If it is empty, the importer
	// decides it for each file.
	Order Order
	// MaxMemory limits the bytes that are needed to build the trace; 0 means no limit.
	// Buffers of constant size do not count.
	MaxMemory int64
	// Progress may be nil.
	Progress Progress
}

// An Order says which entry of an export comes first.
type Order string

// The values of [Options].Order.
const (
	oldestFirst Order = "oldest-first"
	newestFirst Order = "newest-first"
)

// Import reads log files and converts them to one trace. It recognises the format and the
// compression of each. Files of one server may come in any order; a session may continue from one
// file to the next. An error in a file's content is returned as an [logError]. Only the trace is
// held in memory. A long log passes through a temporary file in [os.TempDir], or through memory if
// that file cannot be written. The trace has a number in place of the value of each key, as in "id=#3".
func (o Options) Import(files ...string) (*trace.Trace, *Report, error) {
	t, report, err := newImporter(storeMemory).importFiles(o, files)
	if err != nil {
		return nil, nil, err
	}
	for i, object := range t.Objects {
		if column, _, keyed := strings.Cut(object.Key, "="); keyed {
			t.Objects[i].Key = column + "=#" + strconv.Itoa(i)
		}
	}
	return t, report, nil
}

func (im *importer) importFiles(o Options, files []string) (t *trace.Trace, report *Report, err error) {
	defer func() {
		if im.store.Close(); im.store.Err() != nil { // any other result comes from incomplete data
			t, report, err = nil, nil, im.store.Err()
		}
	}()
	im.maxRecord, im.maxMemory, im.progress = cmp.Or(o.MaxRecord, im.maxRecord), o.MaxMemory, o.Progress
	im.store.Fits = im.fitsUnwritten
	var known bool
	if im.direction, known = directions[o.Order]; !known {
		return nil, nil, fmt.Errorf("unknown order %q: give %s or %s", o.Order, oldestFirst, newestFirst)
	}
	if o.Prefix != "" {
		if im.prefixes, err = givenPrefixes(o.Prefix); err != nil {
			return nil, nil, err
		}
	}
	for _, name := range files {
		if err := im.readFile(name, o.Stdin); err != nil {
			return nil, nil, err
		}
	}
	return im.trace()
}

type importer struct {
	prefixes             []*prefix // of Options.Prefix, or nil
	maxRecord, maxMemory int64
	unwritten            int64 // the bytes that stay in memory because the temporary file failed
	direction            logwrap.Direction
	progress             Progress

	store  *spill.Store
	words  nameTable // of files and kinds, in the store
	packer packer

	report    Report
	notes     notes
	audit     audit
	files     []*logFile           // with records, as they were given
	hashes    *spill.Tape          // of all messages, by seq
	records   *spill.Queue[record] // of the processes that may serve clients
	nRecords  int
	processes nameTable
	prepared  map[uint32]map[string]preparedStatement // by process
	nPrepared int
	restarts  []record
	zones     zones
	databases []string // by number; 0 is unknown
	database  map[string]uint32
	labelled  position // of the first message that may be a translated statement
	seq       int

	firstServer string
	servers     map[string]bool // with statements, by their names in wrappers

	sessions        []string
	lists           []*opList // of the sessions with operations
	ops, listMemory int64     // in all lists
	objects         nameTable
	phases          *spill.Sorter[phase]
}

// newImporter returns an importer whose store has that much memory.
func newImporter(memory int) *importer {
	im := &importer{
		maxRecord: DefaultMaxRecord, store: spill.NewStore(memory), notes: notes{}, zones: zones{index: map[string]uint32{}},
		prepared: map[uint32]map[string]preparedStatement{}, databases: []string{""}, database: map[string]uint32{"": 0},
		servers: map[string]bool{},
	}
	im.packer = packer{fields: im.stmtFields, recent: map[string]*stmt{}}
	im.hashes, im.records, im.phases = spill.NewTape(im.store), spill.NewQueue(im.store, im.recordFields), spill.NewSorter(im.store, im.phaseFields)
	return im
}

func (im *importer) readFile(name string, stdin io.Reader) error {
	if name == "-" && stdin != nil {
		return im.read("standard input", stdin)
	}
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return fmt.Errorf("%s is a directory; name the log files in it", name)
	}
	return im.read(name, f)
}

func (im *importer) read(name string, r io.Reader) error {
	text, err := textfile.NewReader(meteredReader{r, &meter{progress: im.progress, stage: "reading " + name, total: sizeOf(r)}})
	if errors.Is(err, io.ErrUnexpectedEOF) {
		codec, _, _ := strings.Cut(err.Error(), ":")
		err = fmt.Errorf("%s: %w; copy the log again", codec, errTruncated)
	}
	if err != nil {
		return &logError{position{name, 1, 1}, err}
	}
	defer text.Close()
	im.report.files++
	in, err := im.unwrap(newInput(name, text, im.maxRecord))
	if err != nil {
		return err
	}
	src, logFormat, err := im.open(in)
	if err != nil {
		return err
	}
	file := &logFile{name: name, format: logFormat, from: im.seq, pids: map[string]*span{}}
	for {
		e, err := src.next()
		if err == io.EOF {
			break
		}
		if err == nil {
			err = cmp.Or(im.add(&e, file), im.checkLimits())
		}
		if err != nil {
			return err
		}
	}
	im.warnOfOrder(in)
	if file.to = im.seq; file.to > file.from {
		im.files = append(im.files, file)
	}
	return file.checkDirection()
}

// add makes a record of an entry.
func (im *importer) add(e *entry, file *logFile) error {
	e.message, e.detail = withoutSource(e.message), withoutSource(e.detail)
	r, clock, err := newRecord(e, file.format)
	if err != nil {
		return err
	}
	if translated(e) {
		return &logError{e.pos, errTranslated}
	}
	im.report.records++
	hash := e.hash()
	im.hashes.Append(hash[:])
	r.seq, r.zone = im.seq, im.zones.number(clock.zone, e.pos)
	im.zones.learn(r.zone, e.session, e.started)
	if im.seq++; r.seq == file.from {
		file.span = span{r.mark(), r.mark()}
	}
	switch {
	case e.severity == "LOG" && e.context == "" && hasAnyPrefix(e.message, restarts):
		if im.restarts = append(im.restarts, r); hasAnyPrefix(e.message, crashes) {
			im.notes.add(crash, 1, r.pos)
		}
		fallthrough
	case e.backend != "" && e.backend != "client backend" && e.backend != "not initialized" && e.backend != "walsender":
		im.notes.add(otherBackend, 1, r.pos)
		return nil
	}
	r.process = im.processes.number(cmp.Or(e.session, e.pid) + im.serverSuffix(e.server))
	p := process{prepared: im.prepared[r.process]}
	im.nPrepared -= len(p.prepared)
	note, err := im.interpret(&r, e, &p)
	im.nPrepared += len(p.prepared)
	if err != nil {
		return err
	}
	if delete(im.prepared, r.process); p.prepared != nil {
		im.prepared[r.process] = p.prepared
	}
	im.notes.add(note, 1, r.pos)
	r.database = im.databaseNumber(databaseOf(e))
	// Without backend_type, what only a client's process logs has to tell. A walsender
	// counts once it runs SQL.
	r.client = e.backend == "client backend" || r.kind == rStatement || e.backend == "" && (r.database != 0 || r.kind == rError && r.failure.unlogged)
	if r.kind == rStatement {
		im.timeStatement(&r, clock.coarse)
		file.addStatement(r, e.pid+im.serverSuffix(e.server), clock.coarse)
		im.servers[e.server] = true
	}
	im.records.Add(r)
	im.nRecords++
	return nil
}

// timeStatement rounds a duration to the resolution of the log's clock, so that a
// statement does not start before those that the log shows in the same tick.
func (im *importer) timeStatement(r *record, coarse bool) {
	if r.atEnd {
		im.audit.duration(r.took)
	}
	tick := time.Millisecond
	if coarse {
		tick = time.Second
		im.notes.add(coarseTimes, 1, r.pos)
	}
	r.took = min(r.took.Truncate(tick), r.at)
}

func (im *importer) databaseNumber(name string) uint32 {
	n, ok := im.database[name]
	if !ok {
		name, n = strings.Clone(name), uint32(len(im.databases))
		im.database[name], im.databases = n, append(im.databases, name)
	}
	return n
}

// object returns the number of o in the trace. Its name is the length of its table, the table and the key.
func (im *importer) object(o trace.Object) uint32 {
	return im.objects.number(strconv.Itoa(len(o.Table)) + " " + o.Table + o.Key)
}

// takeObjects returns the objects of the trace, and frees their table.
func (im *importer) takeObjects() []trace.Object {
	objects := slices.Grow([]trace.Object(nil), im.objects.len())
	for n := range uint32(im.objects.len()) {
		length, text, _ := strings.Cut(im.objects.name(n), " ")
		i, _ := strconv.Atoi(length)
		objects = append(objects, trace.Object{Table: text[:i], Key: text[i:]})
	}
	im.objects = nameTable{}
	return objects
}

// trace makes the trace of everything that was read.
func (im *importer) trace() (*trace.Trace, *Report, error) {
	switch {
	case slices.ContainsFunc(im.files, func(f *logFile) bool { return f.hasStatements }):
	case im.labelled.File != "":
		return nil, nil, &logError{im.labelled, fmt.Errorf("no statements in English: %w", errTranslated)}
	default:
		return nil, nil, fmt.Errorf("%d records: %w", im.report.records, errNoStatements)
	}
	connections, err := im.connections()
	if err != nil {
		return nil, nil, err
	}
	im.report.sessions, im.processes, im.prepared, im.nPrepared = connections.n, nameTable{}, nil, 0
	end, err := im.runSessions(connections)
	if err != nil {
		return nil, nil, err
	}
	im.endPrepared()
	if err := im.checkLimits(); err != nil {
		return nil, nil, err
	}

	var xids xidAudit
	im.objects.slots = nil
	im.collect()
	ops, start := merge(im.lists, len(im.sessions), end, &xids)
	im.lists = nil
	im.collect()
	t := &trace.Trace{Source: im.source(), Start: time.Unix(0, int64(start)).UTC(), Sessions: im.sessions, Objects: im.takeObjects(), Ops: ops}
	if err := t.Validate(); err != nil {
		return nil, nil, fmt.Errorf("produced an invalid trace, please report this: %w", err)
	}
	im.notes.add(serializableReplay, tally.Of(t).ByIsolation[trace.Serializable], position{})
	im.audit.warn(im.notes)
	im.warnOfServers()
	xids.warn(im.notes, mostConcurrent(t.Ops, len(t.Sessions)))
	im.report.statements, im.report.Notes = im.audit.statements, im.notes.sorted()
	report := im.report // a pointer into the importer would keep its memory
	return t, &report, nil
}

// runSessions interprets every connection, and returns the time of the last event.
func (im *importer) runSessions(all *connections) (end time.Duration, err error) {
	several := im.severalDatabases(all)
	m := &meter{progress: im.progress, stage: "building the trace", total: int64(all.nRecords)}
	end, im.sessions = math.MinInt64, slices.Grow(im.sessions, all.n)
	var open []*session
	for c := range all.list.Drain() {
		s := &session{im: im, ops: im.addSession(c.name), now: math.MinInt64}
		if several && c.database != 0 {
			s.qualifier = im.databases[c.database] + "/"
		}
		err := s.run(func(yield func(record) bool) {
			for range c.records {
				m.add(1)
				if r, ok := all.records.Next(); !ok || !yield(r) {
					return
				}
			}
		})
		if err != nil {
			return 0, err
		}
		if restart := im.restartAfter(s.seq); restart != nil && s.open {
			s.now, s.seq, s.pos = max(s.now, restart.at), restart.seq, restart.pos
			s.disconnect()
		}
		if end = max(end, s.now); s.ops.n > 0 {
			im.lists = append(im.lists, s.ops)
		}
		if s.open {
			open = append(open, s)
		}
	}
	for _, s := range open {
		s.now, s.seq, s.pos = end, im.seq, position{}
		s.note(OpenAtEnd)
		s.end(trace.Rollback)
	}
	return end, nil
}

// addSession adds a session to the trace, and returns a list for its operations.
func (im *importer) addSession(name string) *opList {
	im.sessions = append(im.sessions, name)
	return &opList{session: uint32(len(im.sessions) - 1)}
}

// severalDatabases reports whether the statements name tables of more than one database.
func (im *importer) severalDatabases(all *connections) bool {
	if all.n > 1 {
		im.notes.add(NoDatabase, all.noDatabase.Count, all.noDatabase.first)
	}
	if len(all.databases) > 1 {
		im.notes.explain(databases, len(all.databases), format.First(slices.Sorted(maps.Keys(all.databases)), 5))
	}
	return len(all.databases) > 1
}

// source names the formats of the files with statements.
func (im *importer) source() string {
	var formats []string
	for _, f := range im.files {
		if f.hasStatements && !slices.Contains(formats, string(f.format)) {
			formats = append(formats, string(f.format))
		}
	}
	return "PostgreSQL " + format.List(formats, "and")
}
