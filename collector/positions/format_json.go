package positions

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

const (
	exampleTopics = `{"orders":{"0":5}}`
	wantJSON      = `want a list "positions" of entries such as ` + exampleEntry + `, or topics such as ` + exampleTopics
)

// parseJSON parses the document in the package comment, its bare list, or Spark's map of topics.
func parseJSON(text []byte, at model.Instant) (Told, error) {
	root, err := readJSON(text, 0, len(text))
	if err != nil {
		return Told{}, err
	}
	offsets := offsetSet{}
	switch {
	case root.isList():
		err = offsets.addEntries(root)
	case hasPositions(root):
		at, err = offsets.addDocument(root, at)
		return Told{At: at, Offsets: offsets}, err
	case root.isObject():
		err = offsets.addTopics(root)
	case !root.isNull():
		err = root.errorf(wantJSON)
	}
	if err == nil && len(offsets) == 0 {
		err = fmt.Errorf("%w: %s", errNoOffsets, wantJSON)
	}
	return Told{At: at, Offsets: offsets}, err
}

// isPositions reports whether a member of an object is the list of entries, and not a topic of that name.
func isPositions(name string, value jsonValue) bool {
	return strings.EqualFold(name, "positions") && (value.isList() || value.isNull())
}

func hasPositions(root jsonValue) bool {
	for name, value := range root.members() {
		if isPositions(name, value) {
			return true
		}
	}
	return false
}

// addDocument adds the entries of the document in the package comment. It returns the document's time, or else at.
func (s offsetSet) addDocument(root jsonValue, at model.Instant) (model.Instant, error) {
	for name, value := range root.members() {
		switch {
		case isPositions(name, value):
			if err := s.addEntries(value); err != nil {
				return 0, err
			}
		case strings.EqualFold(name, "at") && !value.isNull():
			t, err := input.Time(value.scalar())
			if err != nil {
				return 0, value.errorf("at: %w", err)
			}
			at = model.InstantOf(t)
		}
	}
	return at, nil
}

func (s offsetSet) addEntries(list jsonValue) error {
	number := 0
	for _, entry := range list.members() {
		number++
		if err := s.addEntry(entry); err != nil {
			return entry.errorf("entry %d: %w", number, err)
		}
	}
	return nil
}

var errNotAnEntry = errors.New("want an object such as " + exampleEntry)

func (s offsetSet) addEntry(entry jsonValue) error {
	if !entry.isObject() {
		return errNotAnEntry
	}
	fields := map[string]string{}
	for name, value := range entry.members() {
		name = strings.ToLower(name)
		switch _, isRepeated := fields[name]; {
		case isRepeated:
			return fmt.Errorf("a field appears twice: %s", name)
		case name == "topic" && !value.isString():
			return errNotAnEntry
		case name == "topic", name == "partition", name == "offset":
			fields[name] = value.scalar()
		}
	}
	return s.add(fields["topic"], fields["partition"], fields["offset"])
}

// otherShapeError says that a JSON object has no offsets, and fields that are not topics.
type otherShapeError struct{ error }

// addTopics adds the offsets in an object such as {"orders":{"0":5}} to an empty set.
func (s offsetSet) addTopics(root jsonValue) error {
	var other jsonValue // This is the first value of another shape, and otherName its field.
	otherName := ""
	noteOther := func(name string, value jsonValue) {
		if other.file == nil {
			otherName, other = name, value
		}
	}
	for topic, partitions := range root.members() {
		if !partitions.isObject() && !partitions.isNull() {
			noteOther(topic, partitions)
			continue
		}
		for partition, offset := range partitions.members() {
			if _, err := strconv.ParseInt(partition, 10, 64); err != nil {
				noteOther(topic, offset)
			} else if err := s.add(topic, partition, offset.scalar()); err != nil {
				return offset.errorf("%s: %w", input.Name(topic), err)
			}
		}
	}
	switch {
	case other.file == nil:
		return nil
	case len(s) > 0:
		return other.errorf("%s: offsets are mixed with other fields; want only topics, such as %s", input.Name(otherName), exampleTopics)
	}
	return otherShapeError{other.errorf("%s: %s", input.Name(otherName), wantJSON)}
}
