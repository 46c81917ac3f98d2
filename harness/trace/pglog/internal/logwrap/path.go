package logwrap

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
)

var plainKey = regexp.MustCompile(`^[A-Za-z_]\w*$`)

// MessagePath returns the jq filter for the first string in JSON that is a server's message, or "".
// head may be cut off.
func MessagePath(head []byte) string {
	for d := json.NewDecoder(bytes.NewReader(head)); d.More(); {
		switch path, found, err := findMessage(d, 0); {
		case err != nil:
			return ""
		case found:
			return "." + strings.TrimPrefix(path, ".")
		}
	}
	return ""
}

// findMessage reads the next value, up to its first message.
func findMessage(d *json.Decoder, depth int) (path string, found bool, err error) {
	const deepest = 32
	token, err := d.Token()
	switch token := token.(type) {
	case string:
		return "", serverMessage.MatchString(token), nil
	case json.Delim:
		for depth < deepest && d.More() {
			step := "[]"
			if token == '{' {
				name, err := d.Token()
				if err != nil {
					return "", false, err
				}
				key, _ := name.(string)
				if step = "." + key; !plainKey.MatchString(key) {
					step = "." + strconv.Quote(key)
				}
			}
			if path, found, err := findMessage(d, depth+1); found || err != nil {
				return step + path, found, err
			}
		}
		_, err = d.Token()
	}
	return "", false, err
}
