package positions

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"strings"

	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/model"
)

// Told holds the offsets read from a source.
type Told struct {
	At      model.Instant // when the offsets were current
	Offsets map[model.PartitionKey]model.Offset
	// Written is the time of the newest record in a Kafka Connect offsets topic, of any connector.
	Written model.Maybe[model.Instant]
	// Progressed is when Spark completed its last batch, or when a Kafka Connect connector last stored an offset.
	Progressed model.Maybe[model.Instant]
	Spark      bool // The offsets are from Spark's offset log.
}

// maxDocument is enough for over 250,000 offsets.
const maxDocument = 32 * input.MiB

// maxTopicLength is Kafka's limit (Topic.MAX_NAME_LENGTH).
const maxTopicLength = 249

const (
	exampleEntry = `{"topic": "orders", "partition": 0, "offset": 5}`
	wantFormat   = `want JSON such as {"positions": [` + exampleEntry + `]}, lines such as orders,0,5, or a Spark offsets file`
)

// errNoOffsets marks a source that is well-formed and empty. That is an error, so that a writer that
// lost its state cannot end the forecasts of its last offsets.
var errNoOffsets = errors.New("the source has no offsets")

// readDocument reads and parses the content of a file or URL. defaultTime dates the offsets unless
// the document does.
func readDocument(r io.Reader, defaultTime model.Instant) (Told, error) {
	data, err := input.ReadAll(r, maxDocument)
	var content Told
	if err == nil {
		content, err = parseDocument(data, defaultTime)
	}
	if err != nil {
		return Told{}, fmt.Errorf("read positions: %w", err)
	}
	return content, nil
}

// jsonLine matches a line that begins a JSON document.
var jsonLine = regexp.MustCompile(`(?m)^\s*(\{\s*"|\[\s*\{)`)

// parseDocument detects the format from the content.
func parseDocument(data []byte, at model.Instant) (Told, error) {
	text, err := input.Text(data)
	if err != nil {
		if json.Valid(data) { // It has Latin-1, perhaps only in an ignored field.
			return parseJSON(data, at)
		}
		return Told{}, err
	}
	content := Told{At: at}
	switch start := bytes.TrimSpace(text); {
	case len(start) == 0:
		err = fmt.Errorf("%w: unexpected end, the document is empty; %s", errNoOffsets, wantFormat)
	case start[0] == '{', start[0] == '[', json.Valid(text):
		return parseJSON(text, at)
	case start[0] == '<':
		err = errors.New("the document is HTML or XML; " + wantFormat)
	case sparkVersion.Match(start):
		content.Offsets, err = parseSpark(start)
		content.Spark = true
	default:
		content.Offsets, err = parseTable(string(text))
		if err != nil && jsonLine.Match(text) { // Something such as a comment precedes the JSON.
			return parseJSON(text, at)
		}
	}
	return content, err
}

// offsetSet collects a document's entries, so that all formats validate them alike.
type offsetSet map[model.PartitionKey]model.Offset

func (s offsetSet) add(topic, partition, offset string) error {
	if topic = strings.TrimSpace(topic); topic == "" || len(topic) > maxTopicLength {
		return errors.New("topic: want the name of a topic")
	}
	index, err := input.Int(partition)
	if err != nil {
		return fmt.Errorf("partition: %w", err)
	}
	if index < 0 || index > math.MaxInt32 {
		return fmt.Errorf("partition: %d is out of range; want 0 to %d", index, math.MaxInt32)
	}
	next, err := input.Int(offset)
	if err != nil {
		return fmt.Errorf("offset: %w", err)
	}
	if next < 0 {
		return fmt.Errorf("offset: %d is negative; want the next offset to read, or leave the partition out", next)
	}
	key := model.PartitionKey{Topic: strings.Clone(topic), Partition: int32(index)} // a substring would retain the document
	if _, duplicate := s[key]; duplicate {
		return fmt.Errorf("partition %d of %s appears twice; want one offset per partition", index, input.Name(topic))
	}
	s[key] = model.Offset(next)
	return nil
}
