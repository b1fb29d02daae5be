// Package jsonstream writes, reads and indents JSON objects whose lists are too long to hold as text.
// Every slice is a list: none may be a []byte or have a JSON form of its own.
package jsonstream

import (
	"bytes"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"io"
	"iter"
)

// Lists has the items of an object's fields, by JSON name.
type Lists map[string]iter.Seq[any]

// Items converts a sequence for Lists. It returns nil for nil.
func Items[T any](items iter.Seq[T]) iter.Seq[any] {
	if items == nil {
		return nil
	}
	return func(yield func(any) bool) {
		var current T // one allocation for all items
		for current = range items {
			if !yield(&current) {
				return
			}
		}
	}
}

// Indented is the option of Encode that gives each value a line of its own.
var Indented = jsontext.WithIndent("  ")

// format has the rules of the package encoding/json, but does not escape HTML, so that shell commands can be copied.
var format = json.JoinOptions(jsonv1.DefaultOptionsV1(), jsontext.EscapeForHTML(false))

// Encode writes a struct as JSON and ends the line. A field that has a sequence in lists gets its items from there, and only
// the text of the other fields is then held in memory.
func Encode(w io.Writer, object any, lists Lists, options ...json.Options) error {
	out := jsontext.NewEncoder(w, format, json.JoinOptions(options...))
	if lists == nil {
		return json.MarshalEncode(out, object)
	}
	text, err := json.Marshal(object, format)
	if err != nil {
		return err
	}
	in := jsontext.NewDecoder(bytes.NewReader(text), format)
	for {
		token, err := copyToken(out, in)
		if err != nil || in.StackDepth() == 0 {
			return err
		}
		_, read := in.StackIndex(1)
		isFieldName := in.StackDepth() == 1 && read%2 == 1
		if isFieldName && lists[token.String()] != nil {
			err = errors.Join(writeList(out, lists[token.String()]), in.SkipValue())
		}
		if err != nil {
			return err
		}
	}
}

func writeList(out *jsontext.Encoder, items iter.Seq[any]) error {
	if err := out.WriteToken(jsontext.BeginArray); err != nil {
		return err
	}
	for item := range items {
		if err := json.MarshalEncode(out, item); err != nil {
			return err
		}
	}
	return out.WriteToken(jsontext.EndArray)
}

// Indent copies one JSON value, and formats it as Indented does.
func Indent(w io.Writer, r io.Reader) error {
	out, in := jsontext.NewEncoder(w, format, Indented), jsontext.NewDecoder(r, format)
	for {
		if _, err := copyToken(out, in); err != nil || in.StackDepth() == 0 {
			return err
		}
	}
}

// copyToken returns a token that is valid until the next read.
func copyToken(out *jsontext.Encoder, in *jsontext.Decoder) (jsontext.Token, error) {
	token, err := in.ReadToken()
	if err != nil {
		return token, err
	}
	return token, out.WriteToken(token)
}
