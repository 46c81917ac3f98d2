package logwrap

import (
	"cmp"
	"encoding/json"
	"strings"
)

// jsonlogKeys translates the columns of a csvlog, which CloudNativePG uses as keys.
var jsonlogKeys = []struct{ column, name string }{
	{"log_time", "timestamp"}, {"database_name", "dbname"}, {"process_id", "pid"}, {"session_id", "session_id"},
	{"session_line_num", "line_num"}, {"command_tag", "ps"}, {"session_start_time", "session_start"},
	{"virtual_transaction_id", "vxid"}, {"transaction_id", "txid"}, {"error_severity", "error_severity"},
	{"sql_state_code", "state_code"}, {"message", "message"}, {"detail", "detail"}, {"context", "context"},
	{"query", "statement"}, {"query_pos", "cursor_position"}, {"backend_type", "backend_type"},
}

// fromOperator reports whether a line is from CloudNativePG.
func fromOperator(line string) bool {
	return strings.HasPrefix(line, "{") && (strings.Contains(line, `"logging_pod":`) || strings.Contains(line, `"log_time":`) && strings.Contains(line, `"record":`))
}

// convertOperatorRecord turns a record of CloudNativePG into a line of a jsonlog. It
// may have been inside another wrapper.
func (e *Event) convertOperatorRecord() error {
	if !fromOperator(e.text) {
		return nil
	}
	var line struct {
		Pod    string `json:"logging_pod"`
		Record map[string]json.RawMessage
	}
	if err := json.Unmarshal([]byte(e.text), &line); err != nil {
		return located(e.Line, err)
	}
	if line.Record["log_time"] == nil {
		return nil
	}
	var fields []string
	for _, key := range jsonlogKeys {
		if value := string(line.Record[key.column]); value != "" && value != `""` {
			fields = append(fields, `"`+key.name+`":`+value)
		}
	}
	e.text, e.Source = "{"+strings.Join(fields, ",")+"}", cmp.Or(line.Pod, e.Source)
	e.Time = parseTime(strings.Trim(string(line.Record["log_time"]), `"`))
	return nil
}
