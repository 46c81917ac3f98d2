package testfile

import (
	"archive/zip"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
)

// Unpack makes the files of a zip archive the content of the working directory.
func Unpack(t *testing.T, name string) {
	t.Helper()
	archive, err := zip.OpenReader(name)
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if err := errors.Join(os.CopyFS(".", archive), archive.Close()); err != nil {
		t.Fatal(err)
	}
}

// Holds requires that v has every value of the stored JSON, except at the retired paths. It may have newer fields.
func Holds[T any](t *testing.T, v T, stored string, retired ...string) {
	t.Helper()
	again, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	got := leaves(map[string]string{}, "", again)
	for path, want := range leaves(map[string]string{}, "", []byte(stored)) {
		if got[path] != want && !slices.Contains(retired, path) {
			t.Errorf("%T: %s is %q, the file has %q", v, path, got[path], want)
		}
	}
}

// leaves adds the scalars of a JSON value to found, by their paths.
func leaves(found map[string]string, path string, value []byte) map[string]string {
	var object map[string]json.RawMessage
	var array []json.RawMessage
	if json.Unmarshal(value, &object) != nil && json.Unmarshal(value, &array) != nil {
		found[path] = string(value)
	}
	for key, v := range object {
		leaves(found, path+"."+key, v)
	}
	for i, v := range array {
		leaves(found, fmt.Sprintf("%s[%d]", path, i), v)
	}
	return found
}
