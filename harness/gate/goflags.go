package gate

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// goFlags is GOFLAGS, split and unquoted.
type goFlags []string

// goFlagField follows the go tool: quotes enclose a whole flag, and there are no escapes.
var goFlagField = regexp.MustCompile(`'([^']*)'|"([^"]*)"|(\S+)`)

func parseGoFlags(text string) (f goFlags) {
	for _, m := range goFlagField.FindAllStringSubmatch(text, -1) {
		f = append(f, m[1]+m[2]+m[3])
	}
	return f
}

func (f goFlags) String() string {
	fields := slices.Clone(f)
	for i, flag := range f {
		switch {
		case !strings.ContainsAny(flag, " \t\r\n"):
		case strings.Contains(flag, "'"):
			fields[i] = `"` + flag + `"`
		default:
			fields[i] = "'" + flag + "'"
		}
	}
	return strings.Join(fields, " ")
}

func splitGoFlag(flag string) (name, value string) {
	name, value, ok := strings.Cut(strings.TrimLeft(flag, "-"), "=")
	if !ok {
		value = "true"
	}
	return name, value
}

// values returns every value of a flag, in order.
func (f goFlags) values(name string) (values []string) {
	for _, flag := range f {
		if n, value := splitGoFlag(flag); n == name {
			values = append(values, value)
		}
	}
	return values
}

// last returns the value of a flag that takes effect, or "".
func (f goFlags) last(name string) string {
	if values := f.values(name); len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

func (f goFlags) trimsPaths() bool {
	on, _ := strconv.ParseBool(f.last("trimpath")) // false if unset
	return on
}

// withTags adds build tags to those of the flags.
func (f goFlags) withTags(tags string) goFlags {
	if tags == "" {
		return f
	}
	all := strings.Fields(strings.ReplaceAll(f.last("tags")+","+tags, ",", " "))
	return append(slices.Clone(f), "-tags="+strings.Join(all, ","))
}

// An overlayFile is the file that -overlay names. An empty replacement deletes a file.
type overlayFile struct{ Replace map[string]string }

// loadOverlay reads the tree's overlay, if it has one.
func (t *tree) loadOverlay() error {
	file := t.flags.last("overlay")
	if file == "" {
		return nil
	}
	var overlay overlayFile
	data, err := os.ReadFile(absoluteIn(t.dir, file))
	if err == nil {
		err = json.Unmarshal(data, &overlay)
	}
	if err != nil {
		return t.failure("", fmt.Errorf("-overlay in GOFLAGS: %w", err))
	}
	t.overlay = map[string]string{}
	for from, to := range overlay.Replace {
		t.overlay[absoluteIn(t.dir, from)] = to
	}
	return nil
}

// source returns the file that the go tool reads for a file of a package.
func (t *tree) source(dir, name string) string {
	file := absoluteIn(dir, name)
	if to := t.overlay[file]; to != "" {
		return absoluteIn(t.dir, to)
	}
	return file
}
