package jsonstream_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/jsonstream"
)

type (
	item struct {
		Name string `json:"name"`
		N    int    `json:"n,omitempty"`
	}
	section struct {
		Items []item `json:"items,omitempty"`
	}
	document struct {
		Code     int       `json:"code"`
		Items    []item    `json:"items"`
		Absent   []item    `json:"absent"`
		Empty    []string  `json:"empty"`
		Sections []section `json:"sections"`
		Other    struct{}
	}
)

var limits = jsonstream.Limits{Text: 4 * input.MiB, Value: input.KiB, Kept: input.MiB}

// example has lists of several chunks, and strings with every character that has a meaning in JSON.
func example() (d document, text []byte) {
	d = document{Code: 1, Empty: []string{}}
	for i := range 9000 {
		d.Items = append(d.Items, item{fmt.Sprintf(`<a> {[,: "\"]} é%d\`, i%7), i})
	}
	d.Sections = []section{{d.Items[:100]}, {}, {d.Items[:2000]}}
	var buf bytes.Buffer
	encoder := json.NewEncoder(&buf)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(d)
	return d, buf.Bytes()
}

func TestEncodeAgreesWithEncodingJSON(t *testing.T) {
	d, want := example()
	lists := jsonstream.Lists{
		"items": jsonstream.Items(slices.Values(d.Items)), "empty": jsonstream.Items(slices.Values(d.Empty)), "absent": jsonstream.Items[item](nil),
	}
	for _, lists := range []jsonstream.Lists{nil, lists} {
		var got bytes.Buffer
		err := jsonstream.Encode(&got, d, lists)
		if err != nil || !bytes.Equal(got.Bytes(), want) {
			t.Errorf("%v: %.200s", err, &got)
		}
		d.Items, d.Empty = nil, nil
	}
}

func TestEncodeStopsWhenTheReaderHasGone(t *testing.T) {
	r, w := io.Pipe()
	_ = r.Close()
	endless := func(yield func(item) bool) {
		for more := true; more; {
			more = yield(item{})
		}
	}
	err := jsonstream.Encode(w, document{}, jsonstream.Lists{"items": jsonstream.Items(endless)})
	if !errors.Is(err, io.ErrClosedPipe) {
		t.Error(err)
	}
}

// longestWrite keeps the length of the longest write.
type longestWrite int

func (w *longestWrite) Write(p []byte) (int, error) {
	*w = max(*w, longestWrite(len(p)))
	return len(p), nil
}

func TestEncodeNeverHoldsTheTextOfALongInnerList(t *testing.T) {
	d, _ := example()
	type library struct{ Documents []document }
	var longest longestWrite
	err := jsonstream.Encode(&longest, library{[]document{{Sections: []section{{d.Items}}}}}, nil)
	if err != nil || longest > 8<<10 {
		t.Errorf("%v: %d bytes were written at once", err, longest)
	}
}

func TestIndentAgreesWithEncodingJSON(t *testing.T) {
	d, text := example()
	var want bytes.Buffer
	_ = json.Indent(&want, text, "", "  ")
	var encoded bytes.Buffer
	err := jsonstream.Encode(&encoded, d, jsonstream.Lists{"items": jsonstream.Items(slices.Values(d.Items))}, jsonstream.Indented)
	if err != nil || encoded.String() != want.String() {
		t.Errorf("%v: %.200s", err, &encoded)
	}
	for _, from := range []io.Reader{iotest.OneByteReader(bytes.NewReader(text)), bytes.NewReader(want.Bytes())} {
		var got bytes.Buffer
		err := jsonstream.Indent(&got, from)
		if err != nil || got.String() != want.String() {
			t.Errorf("%v: %.200s", err, &got)
		}
	}
}

func TestIndentFailsOnAResponseThatWasCutOff(t *testing.T) {
	_, text := example()
	if err := jsonstream.Indent(io.Discard, bytes.NewReader(text[:len(text)/2])); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Error(err)
	}
}

func TestDecodeAgreesWithEncodingJSON(t *testing.T) {
	want, text := example()
	var got document
	err := jsonstream.Decode(io.MultiReader(strings.NewReader(`{"new": [{"a": null}],`), bytes.NewReader(text[1:])), &got, limits, nil)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%v: %d items", err, len(got.Items))
	}
}

func TestDroppedItemsTakeNoMemory(t *testing.T) {
	_, text := example()
	var got document
	small := limits
	small.Kept = input.KiB
	err := jsonstream.Decode(bytes.NewReader(text), &got, small, func(v any) bool {
		one, ok := v.(*item)
		return ok && one.N == 5000 && got.Code == 1
	})
	if err != nil || len(got.Items) != 1 || got.Items[0].N != 5000 {
		t.Errorf("%v: %+v", err, got)
	}
}

// repeated yields its text for ever.
type repeated struct {
	text string
	at   int
}

func (r *repeated) Read(p []byte) (int, error) {
	n := copy(p, r.text[r.at:])
	r.at = (r.at + n) % len(r.text)
	return n, nil
}

func TestEndlessInputIsAnError(t *testing.T) {
	for _, c := range []struct{ start, repeat, want string }{
		{``, ` `, "1 KiB"},
		{`{"code":`, `1`, "1 KiB"},
		{`{"items":[{"name":"`, `a`, "1 KiB"},
		{`{"new":[`, `1,`, "1 KiB"},
		{`{"items":[`, `{},`, "1 MiB"},
		{`{"sections":[{"items":[`, `{},`, "1 MiB"},
		{`{`, `"new":"` + strings.Repeat("a", 500) + `",`, "4 MiB"},
		{`{}`, "\n", "1 KiB"},
		{``, "{}\n", "not one JSON value"},
	} {
		err := jsonstream.Decode(io.MultiReader(strings.NewReader(c.start), &repeated{text: c.repeat}), &document{}, limits, nil)
		if !strings.HasSuffix(fmt.Sprint(err), c.want) {
			t.Errorf("%s%.20s...: %v, want %s", c.start, c.repeat, err, c.want)
		}
	}
}

func TestIncompleteOrWrongInputIsAnError(t *testing.T) {
	const text = `{"code":1,"items":[{"name":"a"},{"name":"b"}],"empty":[]}`
	for n := range len(text) {
		err := jsonstream.Decode(strings.NewReader(text[:n]), &document{}, limits, nil)
		if !errors.Is(err, jsonstream.ErrSyntax) || !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("%s: %v", text[:n], err)
		}
		err = jsonstream.Decode(io.MultiReader(strings.NewReader(text[:n]), iotest.ErrReader(io.ErrClosedPipe)), &document{}, limits, nil)
		if !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("%s and a failed read: %v", text[:n], err)
		}
	}
	for _, wrong := range []string{`[]`, `{"code":"1"}`, `{"items":{}}`, `{"items":[1]}`, `{"sections":[[]]}`} {
		err := jsonstream.Decode(strings.NewReader(wrong), &document{}, limits, nil)
		if !errors.Is(err, jsonstream.ErrType) {
			t.Errorf("%s: %v", wrong, err)
		}
	}
}
