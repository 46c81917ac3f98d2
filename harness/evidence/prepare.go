package evidence

import (
	"errors"
	"os"
	"reflect"
	"strings"
	"unicode"

	"xidlab/harness/result"
)

// Prepare creates the machine's folder under dir and verifies that it is writable, so that a command
// can fail before it does its work.
func Prepare(dir string, env result.Env) error {
	folder, err := result.Folder(dir, env)
	if err != nil {
		return saveError(err)
	}
	f, err := os.CreateTemp(folder, ".try.*")
	if err == nil {
		err = errors.Join(f.Close(), os.Remove(f.Name()))
	}
	if err != nil {
		return saveError(err)
	}
	return nil
}

// tidy replaces control characters in the texts of v: a stack in a witness has tabs.
func tidy(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if strings.ContainsFunc(v.String(), unicode.IsControl) {
			v.SetString(strings.Join(strings.FieldsFunc(v.String(), unicode.IsControl), " "))
		}
	default:
		for _, part := range parts(v) {
			tidy(part)
		}
	}
}

// parts returns what v is made of.
func parts(v reflect.Value) (list []reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			list = append(list, v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			list = append(list, v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() { // unlike those of a time
				list = append(list, v.Field(i))
			}
		}
	}
	return list
}
