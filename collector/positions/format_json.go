package positions

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// jsonScalar is the text of a value, whether or not it was quoted. Null is empty.
type jsonScalar string

// UnmarshalJSON implements json.Unmarshaler.
func (s *jsonScalar) UnmarshalJSON(text []byte) error {
	if text[0] == '"' || text[0] == 'n' {
		return json.Unmarshal(text, (*string)(s))
	}
	*s = jsonScalar(text)
	return nil
}

// parseJSON parses the document in the package comment, its bare list, or Spark's map of topics.
func parseJSON(text []byte, at model.Instant) (Told, error) {
	var document struct {
		At        *jsonScalar     `json:"at"`
		Positions json.RawMessage `json:"positions"`
	}
	// A type error means that text is not an object. The cases below handle that.
	if syntax, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(text, &document)); ok {
		return Told{}, describeSyntaxError(text, syntax)
	}
	if !isList(document.Positions) {
		offsets, err := parseBare(text)
		return Told{At: at, Offsets: offsets}, err
	}
	if document.At != nil {
		t, err := input.Time(string(*document.At))
		if err != nil {
			return Told{}, fmt.Errorf("at: %w", err)
		}
		at = model.InstantOf(t)
	}
	offsets, err := parseEntries(document.Positions)
	return Told{At: at, Offsets: offsets}, err
}

func isList(text []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(text), []byte("[")) }

// parseBare parses JSON without the key "positions".
func parseBare(text []byte) (offsetSet, error) {
	parse := parseTopicMap
	if isList(text) {
		parse = parseEntries
	}
	offsets, err := parse(text)
	if err == nil && len(offsets) == 0 {
		err = fmt.Errorf(`%w: want a list "positions" of entries such as %s`, errNoOffsets, exampleEntry)
	}
	return offsets, err
}

// parseEntries decodes one entry at a time, so that a long list of invalid ones takes no memory.
func parseEntries(list []byte) (offsetSet, error) {
	decoder := json.NewDecoder(bytes.NewReader(list))
	if _, err := decoder.Token(); err != nil { // the opening bracket
		return nil, err
	}
	offsets := offsetSet{}
	for number := 1; decoder.More(); number++ {
		var entry struct {
			Topic     string     `json:"topic"`
			Partition jsonScalar `json:"partition"`
			Offset    jsonScalar `json:"offset"`
		}
		if decoder.Decode(&entry) != nil {
			return nil, fmt.Errorf("entry %d: want an object such as %s", number, exampleEntry)
		}
		if err := offsets.add(entry.Topic, string(entry.Partition), string(entry.Offset)); err != nil {
			return nil, fmt.Errorf("entry %d: %w", number, err)
		}
	}
	return offsets, nil
}

func describeSyntaxError(text []byte, err *json.SyntaxError) error {
	before := text[:max(0, err.Offset-1)]
	line := 1 + bytes.Count(before, []byte("\n"))
	switch {
	case json.Valid(before):
		return fmt.Errorf(`line %d: more text after top-level value; want one JSON document with a list "positions"`, line)
	case err.Error() == "unexpected end of JSON input": // encoding/json exports no such error
		return errors.New("unexpected end: the JSON is cut off; write a temporary file and rename it")
	}
	column := len(before) - bytes.LastIndexByte(before, '\n')
	return fmt.Errorf("line %d, column %d: invalid JSON; want double quotes, and no comments or trailing commas", line, column)
}
