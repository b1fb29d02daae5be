// Package jsonstream writes, reads and indents JSON objects whose lists are too long to hold as text.
// Every slice is a list: none may be a []byte or have a JSON form of its own.
package jsonstream

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"reflect"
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

// Encode writes a struct as one line of JSON, and the items of its lists one at a time. A field that has a sequence
// in lists gets its items from there. HTML is not escaped, so that shell commands can be copied.
func Encode(w io.Writer, object any, lists Lists) error {
	e := &encoder{out: bufio.NewWriter(w)}
	e.json = json.NewEncoder(&e.text)
	e.json.SetEscapeHTML(false)
	err := e.object("", reflect.ValueOf(object), lists)
	if err != nil {
		return err
	}
	_ = e.out.WriteByte('\n')
	return e.out.Flush()
}

type encoder struct {
	out  *bufio.Writer // returns its first error from every later write
	json *json.Encoder // writes to text
	text bytes.Buffer
}

func (e *encoder) value(prefix string, value any) error {
	e.text.Reset()
	e.text.WriteString(prefix)
	err := e.json.Encode(value)
	if err != nil {
		return err
	}
	_, err = e.out.Write(e.text.Bytes()[:e.text.Len()-1]) // without the line end
	return err
}

// object lets encoding/json decide which fields v has, and replaces the lists in its text.
func (e *encoder) object(prefix string, v reflect.Value, lists Lists) error {
	e.text.Reset()
	err := e.json.Encode(withShortLists(v))
	if err != nil {
		return err
	}
	fields := json.NewDecoder(bytes.NewReader(bytes.Clone(e.text.Bytes())))
	_, _ = fields.Token() // the text is valid, so decoding cannot fail
	_, _ = e.out.WriteString(prefix + "{")
	for separator := ""; fields.More() && err == nil; separator = "," {
		token, _ := fields.Token()
		name := fmt.Sprint(token)
		var text json.RawMessage
		_ = fields.Decode(&text)
		_ = e.value(separator, name) // the next write returns the error too
		switch field := fieldNamed(v, name); {
		case lists[name] != nil:
			err = e.list(lists[name])
		case hasItems(field):
			err = e.list(itemsOf(field))
		default:
			err = e.value(":", text)
		}
	}
	return cmp.Or(err, e.out.WriteByte('}'))
}

// withShortLists returns a copy of a struct in which each list that has items has a single zero.
func withShortLists(v reflect.Value) any {
	short := reflect.New(v.Type()).Elem()
	short.Set(v)
	for _, field := range short.Fields() {
		if field.CanSet() && hasItems(field) {
			field.Set(reflect.MakeSlice(field.Type(), 1, 1))
		}
	}
	return short.Interface()
}

func hasItems(v reflect.Value) bool { return v.Kind() == reflect.Slice && v.Len() > 0 }

// maxItemsAtOnce is how many items a value may hold in its lists, and still be encoded in one piece. That is several
// times as fast as field by field, but keeps the whole text in memory.
const maxItemsAtOnce = 1000

// itemsOf yields pointers to the items of a list or, for an item that has long lists itself, its reflect.Value.
func itemsOf(list reflect.Value) iter.Seq[any] {
	return func(yield func(any) bool) {
		for _, v := range list.Seq2() {
			item := v.Addr().Interface()
			if countItems(v) > maxItemsAtOnce {
				item = v
			}
			if !yield(item) {
				return
			}
		}
	}
}

// countItems returns the number of items in the lists of v, and in their lists.
func countItems(v reflect.Value) (count int) {
	for _, index := range layoutOf(v.Type()).lists {
		list := v.Field(index)
		count += list.Len()
		if !hasList(list.Type().Elem()) {
			continue
		}
		for i := range list.Len() {
			count += countItems(list.Index(i))
		}
	}
	return count
}

func (e *encoder) list(items iter.Seq[any]) (err error) {
	_, _ = e.out.WriteString(":[")
	separator := ""
	for item := range items {
		if nested, ok := item.(reflect.Value); ok {
			err = e.object(separator, nested, nil)
		} else {
			err = e.value(separator, item)
		}
		if err != nil {
			return err
		}
		separator = ","
	}
	return e.out.WriteByte(']')
}
