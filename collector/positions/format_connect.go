package positions

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"

	"kafka-retention-exporter/collector/compacted"
	"kafka-retention-exporter/model"
)

// Connect locates the offsets of a Kafka Connect source connector that consumes topics, such as
// MirrorMaker 2. A record's key holds the connector name and the source partition, and its value
// the source offset:
//
//	["MirrorSourceConnector",{"cluster":"eu","partition":0,"topic":"orders"}]  {"offset":1041}
//
// Keys of other connectors, or without a topic and partition, are ignored.
type Connect struct {
	Topic     string   // offset.storage.topic of the workers, mm2-offsets.NAME.internal of MirrorMaker 2
	Connector string   // connector name
	Brokers   []string // of the cluster that stores Topic; nil for the watched cluster
	// Cluster, if set, must equal the source partition's "cluster" field.
	Cluster string
	// The JSON field names of the topic, partition and offset.
	TopicField, PartitionField, OffsetField string
	// Next means that the stored offset is the next to read, rather than the last one read.
	Next bool
}

// MirrorMaker returns the format of MirrorMaker 2, which stores the offset of the last record
// copied (MirrorSourceTask).
func MirrorMaker() *Connect {
	return &Connect{TopicField: "topic", PartitionField: "partition", OffsetField: "offset"}
}

func (c *Connect) validate() error {
	switch {
	case c.Topic == "":
		return errors.New("connector: needs a connect-topic")
	case c.Connector == "":
		return errors.New("connector: want the name of a source connector")
	case c.TopicField == "" || c.PartitionField == "" || c.OffsetField == "":
		return errors.New("topic-field, partition-field and offset-field: want names")
	}
	return nil
}

// maxConnectOffsets bounds the memory used for one connector.
const maxConnectOffsets = 250_000

// connectLog holds a connector's latest offsets by source partition.
type connectLog struct {
	*Connect
	offsets map[string]connectOffset
	written model.Instant // the newest record of any connector
	stored  model.Instant // the newest offset of this connector
}

type connectOffset struct {
	storedIn int32 // partition of the offsets topic
	key      model.PartitionKey
	next     model.Offset
	err      error // from decoding the value
}

// take applies one record.
func (l *connectLog) take(r compacted.Record) {
	l.written = max(l.written, r.Timestamp)
	id, key, ok := l.parseKey(r.Key)
	switch {
	case !ok:
	case r.Value == nil:
		delete(l.offsets, id)
	case len(l.offsets) < maxConnectOffsets || l.offsets[id].key == key:
		next, err := l.parseValue(r.Value)
		l.offsets[id] = connectOffset{r.Partition, key, next, err}
		l.stored = max(l.stored, r.Timestamp)
	}
}

// forget drops the offsets read from one partition of the offsets topic.
func (l *connectLog) forget(partition int32) {
	maps.DeleteFunc(l.offsets, func(_ string, o connectOffset) bool { return o.storedIn == partition })
}

// parseKey decodes a key. id identifies the source partition regardless of field order. ok is false for
// keys to ignore.
func (l *connectLog) parseKey(text []byte) (id string, key model.PartitionKey, ok bool) {
	var pair []json.RawMessage
	var connector string
	if json.Unmarshal(text, &pair) != nil || len(pair) != 2 || json.Unmarshal(pair[0], &connector) != nil || connector != l.Connector {
		return "", key, false
	}
	fields := map[string]any{}
	if decodeObject(pair[1], &fields) != nil || l.Cluster != "" && fields["cluster"] != l.Cluster {
		return "", key, false
	}
	topic, _ := fields[l.TopicField].(string)
	partition, isInt := asInt(fields[l.PartitionField])
	if topic == "" || !isInt || partition < 0 || partition > math.MaxInt32 {
		return "", key, false
	}
	canonical, err := json.Marshal(fields) // sorts the fields
	return string(canonical), model.PartitionKey{Topic: topic, Partition: int32(partition)}, err == nil
}

// parseValue returns the next offset to read.
func (l *connectLog) parseValue(text []byte) (model.Offset, error) {
	fields := map[string]any{}
	if err := decodeObject(text, &fields); err != nil {
		return 0, err
	}
	offset, ok := asInt(fields[l.OffsetField])
	if !ok || offset < -1 || offset == math.MaxInt64 {
		return 0, fmt.Errorf("want an offset in field %s", l.OffsetField)
	}
	if !l.Next {
		offset++
	}
	return model.Offset(offset), nil
}

// decodeObject uses json.Number, since float64 cannot hold every offset.
func decodeObject(text []byte, into *map[string]any) error {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	return d.Decode(into)
}

func asInt(field any) (int64, bool) {
	number, ok := field.(json.Number)
	if !ok {
		return 0, false
	}
	n, err := number.Int64()
	return n, err == nil
}

// snapshot returns all offsets, without At.
func (l *connectLog) snapshot() (t Told, err error) {
	if len(l.offsets) >= maxConnectOffsets {
		return t, fmt.Errorf("%s has more than %d offsets", l.Connector, maxConnectOffsets)
	}
	t = Told{Offsets: map[model.PartitionKey]model.Offset{}, Written: model.Known(l.written)}
	t.Progressed = model.MaybeOf(l.stored, l.stored > 0)
	for _, o := range l.offsets {
		if o.err != nil {
			return Told{}, fmt.Errorf("partition %d of %s: %w", o.key.Partition, o.key.Topic, o.err)
		}
		if _, duplicate := t.Offsets[o.key]; duplicate {
			return Told{}, fmt.Errorf("partition %d of %s appears twice: set cluster to select one source cluster", o.key.Partition, o.key.Topic)
		}
		if o.next >= 0 { // else nothing was read yet
			t.Offsets[o.key] = o.next
		}
	}
	if len(l.offsets) == 0 {
		return Told{}, fmt.Errorf("%w: no key in %s names the connector %s, a topic and a partition; check connector, cluster and the field names", errNoOffsets, l.Topic, l.Connector)
	}
	return t, nil
}
