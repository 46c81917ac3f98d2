package textfile

import (
	"bytes"
	"compress/gzip"
	"errors"
	"testing"
)

func TestDecodeLimitsOnlyExpansion(t *testing.T) {
	const expansion = 1000
	text := bytes.Repeat([]byte("x"), 10*expansion)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write(text); errors.Join(err, w.Close()) != nil {
		t.Fatal("the sample was not compressed")
	}
	if got, err := decode(text, expansion); err != nil || !bytes.Equal(got, text) {
		t.Errorf("plain text: %d bytes, %v", len(got), err)
	}
	if got, err := decode(packed.Bytes(), len(text)); err != nil || !bytes.Equal(got, text) {
		t.Errorf("within the limit: %d bytes, %v", len(got), err)
	}
	if _, err := decode(packed.Bytes(), expansion); !errors.Is(err, ErrTooLarge) {
		t.Errorf("above the limit: %v", err)
	}
}
