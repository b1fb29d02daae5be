package positions

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"iter"
	"unicode"
	"unicode/utf8"
)

// lenient accepts Latin-1 and repeated names, which do no harm in an ignored field.
var lenient = []jsontext.Options{jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true)}

// jsonValue is a valid JSON value that knows its place in a file, so that errors can name the line.
type jsonValue struct {
	file       []byte
	start, end int
}

// readJSON returns the value in file[start:end], or an error with the line and the cause.
func readJSON(file []byte, start, end int) (jsonValue, error) {
	decoder := jsontext.NewDecoder(bytes.NewBuffer(file[start:end]), lenient...)
	text, err := decoder.ReadValue()
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok && !errors.Is(err, io.ErrUnexpectedEOF) {
		return jsonValue{}, describeSyntaxError(file[:end], start+int(syntax.ByteOffset))
	}
	if err != nil {
		return jsonValue{}, fmt.Errorf("line %d: unexpected end: the JSON is cut off; write a temporary file and rename it", lineOf(bytes.TrimRight(file[:end], space)))
	}
	valueEnd := start + int(decoder.InputOffset())
	rest := bytes.TrimLeft(file[valueEnd:end], space)
	switch restStart := end - len(rest); {
	case len(rest) == 0:
		return jsonValue{file, valueEnd - len(text), valueEnd}, nil
	case isTrailingComma(rest) || isComment(rest):
		return jsonValue{}, describeSyntaxError(file[:end], restStart)
	default:
		return jsonValue{}, fmt.Errorf(`line %d: more text after top-level value; want one JSON document with a list "positions"`, lineOf(file[:restStart]))
	}
}

// space has the characters that JSON allows between tokens.
const space = " \t\r\n"

// lineOf returns the number of the line on which a text ends.
func lineOf(text []byte) int { return 1 + bytes.Count(text, []byte("\n")) }

// describeSyntaxError names the place and the cause of an error at an offset.
func describeSyntaxError(file []byte, offset int) error {
	if previous := len(bytes.TrimRight(file[:offset], space)) - 1; previous >= 0 && isTrailingComma(file[previous:]) {
		offset = previous // The decoder points at the bracket, which is usually on the next line.
	}
	before, rest := file[:offset], file[offset:]
	cause := "want a comma, a colon or a bracket here, or double quotes around a name or a text"
	switch first, _ := utf8.DecodeRune(rest); {
	case isTrailingComma(rest):
		cause = "a trailing comma; remove it"
	case isComment(rest):
		cause = "a comment; remove it"
	case bytes.ContainsRune([]byte("'‘’“”„"), first):
		cause = "want straight double quotes"
	case len(bytes.TrimSpace(before)) == 0:
		cause = "text before the document; remove it"
	case unicode.IsLetter(first):
		cause = "a word without double quotes, such as NaN or None"
	case first == '\\':
		cause = "a backslash that escapes nothing; double it"
	}
	column := 1 + utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])
	return fmt.Errorf("line %d, column %d: invalid JSON: %s", lineOf(before), column, cause)
}

// isTrailingComma reports whether a text begins with a comma that no value follows.
func isTrailingComma(text []byte) bool {
	rest, isComma := bytes.CutPrefix(text, []byte(","))
	rest = bytes.TrimLeft(rest, space)
	return isComma && (len(rest) == 0 || rest[0] == '}' || rest[0] == ']')
}

func isComment(text []byte) bool { return len(text) > 0 && (text[0] == '/' || text[0] == '#') }

func (v jsonValue) text() jsontext.Value { return v.file[v.start:v.end] }

func (v jsonValue) isObject() bool { return v.text().Kind() == jsontext.KindBeginObject }
func (v jsonValue) isList() bool   { return v.text().Kind() == jsontext.KindBeginArray }
func (v jsonValue) isString() bool { return v.text().Kind() == jsontext.KindString }
func (v jsonValue) isNull() bool   { return v.text().Kind() == jsontext.KindNull }

// scalar returns the text of a value, whether or not it is quoted. Null is empty.
func (v jsonValue) scalar() string {
	switch v.text().Kind() {
	case jsontext.KindNull:
		return ""
	case jsontext.KindString:
		unquoted, _ := jsontext.AppendUnquote(nil, v.text()) // It replaces invalid UTF-8.
		return string(unquoted)
	}
	return string(v.text())
}

// members yields the members of an object with their names, or the elements of a list without. Other values have none.
func (v jsonValue) members() iter.Seq2[string, jsonValue] {
	return func(yield func(string, jsonValue) bool) {
		decoder := jsontext.NewDecoder(bytes.NewBuffer(v.text()), lenient...)
		next := func() (jsonValue, bool) {
			text, err := decoder.ReadValue() // v is valid, so only its end gives an error.
			end := v.start + int(decoder.InputOffset())
			return jsonValue{v.file, end - len(text), end}, err == nil
		}
		_, _ = decoder.ReadToken() // This is the opening bracket.
		for member, ok := next(); ok; member, ok = next() {
			name := ""
			if v.isObject() {
				name = member.scalar()
				member, _ = next()
			}
			if !yield(name, member) {
				return
			}
		}
	}
}

// errorf returns an error that begins with the value's line.
func (v jsonValue) errorf(format string, args ...any) error {
	return fmt.Errorf("line %d: %w", lineOf(v.file[:v.start]), fmt.Errorf(format, args...))
}
