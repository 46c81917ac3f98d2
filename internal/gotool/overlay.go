package gotool

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strconv"
)

// An Overlay is the file that -overlay names. An empty replacement deletes a file.
type Overlay struct{ Replace map[string]string }

// Write stores files in dir, adds them to o.Replace under their keys, and returns the
// argument for -overlay.
func (o Overlay) Write(dir string, files map[string][]byte) (string, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	n := 0
	for name, content := range files {
		n++
		o.Replace[name] = filepath.Join(dir, strconv.Itoa(n)+"-"+filepath.Base(name))
		if err := os.WriteFile(o.Replace[name], content, 0o666); err != nil {
			return "", err
		}
	}
	data, _ := json.Marshal(o) // strings always encode
	file := filepath.Join(dir, "overlay.json")
	return file, os.WriteFile(file, data, 0o666)
}
