package jsonstream

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"reflect"

	"kafka-retention-exporter/internal/input"
)

// Errors of Decode, besides those of the reader and input.ErrTooLarge.
var (
	ErrSyntax = errors.New("not one JSON value")
	ErrType   = errors.New("a field has an unexpected type")
)

// Limits bound the input of Decode, so that one without end is an error.
type Limits struct {
	Text  input.Limit // all of the text
	Value input.Limit // the text of one item or field that is not a list
	Kept  input.Limit // the memory of the items that are kept
}

// chunkItems is how many items of a list are collected in one slice. A single slice would be copied whenever it grows.
const chunkItems = 4096

// Decode reads one JSON value into the struct that result points to. It reads lists item by item, and equal
// strings share their memory. If keep is not nil, it gets a pointer to each item, valid during the call, and
// decides whether the item stays in its list. The fields before that list are set by then.
func Decode(r io.Reader, result any, limits Limits, keep func(item any) bool) error {
	d := &decoder{from: r, limits: limits, keep: keep, strings: map[string]string{}}
	// The check for duplicate names would keep all names of an object in memory.
	d.json = jsontext.NewDecoder(d, jsontext.AllowDuplicateNames(true))
	err := d.value(reflect.ValueOf(result).Elem())
	if err != nil {
		return err
	}
	_, err = d.json.ReadToken()
	if !errors.Is(err, io.EOF) {
		return cmp.Or(d.failure, ErrSyntax)
	}
	return nil
}

type decoder struct {
	from    io.Reader
	json    *jsontext.Decoder
	limits  Limits
	keep    func(item any) bool
	strings map[string]string
	failure error // of the last Read

	read, kept int64 // bytes
}

// Read supplies d.json, up to the limits.
func (d *decoder) Read(p []byte) (n int, err error) {
	err = cmp.Or(d.limits.Text.Check(d.read), d.limits.Value.Check(d.read-d.json.InputOffset()))
	if err == nil {
		n, err = d.from.Read(p[:min(len(p), int(d.limits.Value))])
	}
	d.read += int64(n)
	if !errors.Is(err, io.EOF) {
		d.failure = err
	}
	return n, err
}

// explain converts an error of d.json, whose messages quote the input.
func (d *decoder) explain(err error) error {
	_, syntax := errors.AsType[*jsontext.SyntacticError](err)
	switch {
	case err == nil:
		return nil
	case d.failure != nil:
		return d.failure
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%w: %w", ErrSyntax, io.ErrUnexpectedEOF)
	case syntax:
		return ErrSyntax
	}
	return ErrType
}

func (d *decoder) value(v reflect.Value) error {
	read, opening := d.list, jsontext.KindBeginArray
	if v.Kind() != reflect.Slice {
		if !hasList(v.Type()) {
			return d.explain(json.UnmarshalDecode(d.json, v.Addr().Interface()))
		}
		read, opening = d.object, jsontext.KindBeginObject
	}
	token, err := d.json.ReadToken()
	switch {
	case err != nil || token.Kind() == jsontext.KindNull:
		return d.explain(err)
	case token.Kind() != opening:
		return ErrType
	}
	err = read(v)
	if err != nil {
		return err
	}
	_, err = d.json.ReadToken()
	return d.explain(err)
}

// object and list read up to the closing token. If there is none, the next read returns the error.
func (d *decoder) object(v reflect.Value) error {
	for d.json.PeekKind() != jsontext.KindEndObject {
		token, err := d.json.ReadToken()
		if err != nil {
			return d.explain(err)
		}
		err = d.value(fieldNamed(v, token.String()))
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *decoder) list(v reflect.Value) error {
	var chunks []reflect.Value
	chunk, item := reflect.New(v.Type()).Elem(), reflect.New(v.Type().Elem())
	for d.json.PeekKind() != jsontext.KindEndArray {
		item.Elem().SetZero()
		err := d.value(item.Elem())
		if err != nil {
			return err
		}
		if d.keep != nil && !d.keep(item.Interface()) {
			continue
		}
		d.kept += int64(item.Elem().Type().Size())
		d.shareStrings(item.Elem())
		err = d.limits.Kept.Check(d.kept)
		if err != nil {
			return err
		}
		if chunk.Len() == chunkItems {
			chunks = append(chunks, chunk)
			chunk = reflect.New(v.Type()).Elem()
			chunk.Grow(chunkItems)
		}
		chunk.Grow(1)
		chunk.SetLen(chunk.Len() + 1)
		chunk.Index(chunk.Len() - 1).Set(item.Elem())
	}
	all := reflect.MakeSlice(v.Type(), 0, len(chunks)*chunkItems+chunk.Len())
	for _, c := range append(chunks, chunk) {
		all = reflect.AppendSlice(all, c)
	}
	v.Set(all)
	return nil
}

// shareStrings replaces each string within v by the first equal one.
func (d *decoder) shareStrings(v reflect.Value) {
	switch {
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() { //nolint:modernize // Value.Fields takes several times as long.
			d.shareStrings(v.Field(i))
		}
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			d.shareStrings(v.Index(i))
		}
	case v.Kind() == reflect.String && v.CanSet():
		first, seen := d.strings[v.String()]
		if seen {
			v.SetString(first)
			return
		}
		d.strings[v.String()] = v.String()
		d.kept += int64(v.Len())
	}
}
