package evidence

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"unicode"
)

// Validate returns an error unless f is consistent, so that a report can rely on it.
func (f *File) Validate() error {
	if !slices.Contains(Kinds, f.Kind) {
		return fmt.Errorf("unknown kind %q", f.Kind)
	}
	body := f.body()
	if body == nil || f.bodies() != 1 {
		return fmt.Errorf("a file of kind %s must contain the result of that kind and no other", f.Kind)
	}
	if text, bad := control(reflect.ValueOf(f).Elem()); bad { // it would end up on a terminal
		return fmt.Errorf("the text %.200q has control characters", text)
	}
	if f.Started.IsZero() {
		return errors.New("it has no start time")
	}
	return body.check()
}

// control returns a text of v that has control characters, if there is one.
func control(v reflect.Value) (text string, bad bool) {
	if v.Kind() == reflect.String {
		return v.String(), strings.ContainsFunc(v.String(), unicode.IsControl)
	}
	for _, part := range parts(v) {
		if text, bad := control(part); bad {
			return text, true
		}
	}
	return "", false
}

// Tidy replaces the control characters in the texts of f with spaces. A stack in a witness has tabs.
func (f *File) Tidy() { tidy(reflect.ValueOf(f).Elem()) }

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
