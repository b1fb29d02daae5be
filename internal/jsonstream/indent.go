package jsonstream

import "io"

// Indent returns a writer that formats one valid JSON object as json.Indent does with two spaces, and ends the line.
func Indent(w io.Writer) io.Writer { return &indenter{to: w} }

type indenter struct {
	to                io.Writer
	out               []byte
	depth             int
	inString, escaped bool
	opened            bool // the last byte began an object or a list
}

func (in *indenter) Write(text []byte) (int, error) {
	in.out = in.out[:0]
	for _, c := range text {
		switch {
		case in.inString:
			in.out = append(in.out, c)
			in.inString = in.escaped || c != '"'
			in.escaped = !in.escaped && c == '\\'
		case c > ' ':
			in.add(c)
		}
	}
	_, err := in.to.Write(in.out)
	if err != nil {
		return 0, err
	}
	return len(text), nil
}

// add appends a byte that is neither white space nor within a string.
func (in *indenter) add(c byte) {
	closes := c == '}' || c == ']'
	if closes {
		in.depth--
	}
	if closes != in.opened { // an empty object or list stays on its line
		in.newLine()
	}
	in.out = append(in.out, c)
	in.opened = c == '{' || c == '['
	switch {
	case in.opened:
		in.depth++
	case c == '"':
		in.inString = true
	case c == ':':
		in.out = append(in.out, ' ')
	case c == ',', closes && in.depth == 0:
		in.newLine()
	}
}

func (in *indenter) newLine() {
	in.out = append(in.out, '\n')
	for range in.depth {
		in.out = append(in.out, ' ', ' ')
	}
}
