package logwrap

import (
	"bufio"
	"cmp"
	"io"
	"regexp"
	"strings"
)

const (
	isoTime = `\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:?\d\d)?`
	colour  = `(?:\x1b\[[\d;]*m)*`
)

// The headers of lines. Each has three groups: source, time, and source again.
var (
	composeHeader = regexp.MustCompile(`^` + colour + `([\w.-]+) +\|` + colour + `(?: |$)` + colour + `(?:(` + isoTime + `) )?()`)
	kubectlHeader = regexp.MustCompile(`^\[(pod/\S+)\] (?:(` + isoTime + `) )?()`)
	// docker logs -t, kubectl logs --timestamps, and CloudWatch's export to S3
	timeHeader = regexp.MustCompile(`^()(` + isoTime + `)(?:[ \t]|$)()`)
	// aws logs tail. Only the server's own time tells a stream's name from a message.
	streamHeader = regexp.MustCompile(`^()(` + isoTime + `) (\S+) `)
	streamLine   = regexp.MustCompile(streamHeader.String() + `\d{4}-\d\d-\d\d `)
	noHeader     = regexp.MustCompile(`^()()()`)
)

func detectLine(line []byte) *Wrapper {
	switch {
	case syslogHeader.Match(line), withoutPid(string(line)) != nil:
		return &Wrapper{read: readSyslog}
	case composeHeader.Match(line):
		return &Wrapper{read: behind(composeHeader)}
	case kubectlHeader.Match(line):
		return &Wrapper{read: behind(kubectlHeader)}
	case streamLine.Match(line):
		return &Wrapper{read: behind(streamHeader), IsExport: true}
	case timeHeader.Match(line):
		return &Wrapper{read: behind(timeHeader), IsExport: true}
	case fromOperator(string(line)):
		return &Wrapper{read: behind(noHeader), IsExport: true}
	}
	return nil
}

// behind reads the text behind a header. Lines without one belong to the event before them.
func behind(header *regexp.Regexp) func(*collector) error {
	return func(c *collector) error {
		var last Event
		var text []byte // of last
		finish := func() error {
			if last.Line == 0 {
				return nil
			}
			last.text = string(text)
			return c.add(last)
		}
		err := c.eachLine(func(number int, line string) (err error) {
			switch m := header.FindStringSubmatch(line); {
			case m != nil:
				err = finish()
				last, text = Event{Line: number, Time: parseTime(m[2]), Source: m[1] + instanceOf(m[3])}, append(text[:0], line[len(m[0]):]...)
			case last.Line == 0:
				c.log.Skipped.add(1, number)
			case int64(len(text)+len(line)) > c.MaxEvent:
				return &LongEventError{last.Line}
			default:
				text = append(append(text, '\n'), line...)
			}
			return err
		})
		return cmp.Or(err, finish())
	}
}

// eachLine calls use for the lines that are not empty, without their ends.
func (c *collector) eachLine(use func(number int, line string) error) error {
	buffered := bufio.NewReader(c.Reader)
	for number := 1; ; number++ {
		c.BeginRecord(number)
		line, err := buffered.ReadString('\n')
		if err != nil && err != io.EOF {
			return err
		}
		if line = strings.TrimRight(line, "\r\n"); line != "" {
			if err := use(number, line); err != nil {
				return err
			}
			if err == io.EOF {
				c.log.Unended.add(1, number)
			}
		}
		if err == io.EOF {
			return nil
		}
	}
}

var streamNumber = regexp.MustCompile(`\.\d+$`)

// instanceOf returns the server of a CloudWatch stream. RDS spreads one log over NAME.0, NAME.1 and so on.
func instanceOf(stream string) string { return streamNumber.ReplaceAllString(stream, "") }
