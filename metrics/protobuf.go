package metrics

import (
	"bufio"
	"math"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/encoding/protowire"
)

// Field numbers in io.prometheus.client's metrics.proto.
const (
	familyNameField, familyHelpField, familyTypeField, familyMetricField = 1, 2, 3, 4
	metricLabelField, metricGaugeField, metricCounterField               = 1, 2, 3
	labelNameField, labelValueField                                      = 1, 2
	valueField                                                           = 1 // of Gauge and Counter
)

// Encoded sizes in bytes.
const (
	tagSize   = 1
	valueSize = tagSize + 8 // of a Gauge or Counter
)

// protoFormat writes length-delimited MetricFamily messages.
type protoFormat struct{}

func (protoFormat) appendLabel(b []byte, name, value string) []byte {
	b = appendHeader(b, metricLabelField, fieldSize(len(name))+fieldSize(len(value)))
	return appendString(appendString(b, labelNameField, name), labelValueField, value)
}

func (protoFormat) writeFamily(w *bufio.Writer, f *family, set sampleSet) {
	kind, field := dto.MetricType_GAUGE, protowire.Number(metricGaugeField)
	if f.valueType == prometheus.CounterValue {
		kind, field = dto.MetricType_COUNTER, metricCounterField
	}
	head := appendString(appendString(nil, familyNameField, f.name), familyHelpField, f.help)
	head = protowire.AppendVarint(protowire.AppendTag(head, familyTypeField, protowire.VarintType), uint64(kind))
	size := len(head)
	for labels := range set.families[f].all {
		size += fieldSize(metricSize(set, labels))
	}
	_, _ = w.Write(append(protowire.AppendVarint(w.AvailableBuffer(), uint64(size)), head...))
	for labels, value := range set.families[f].all {
		b := appendHeader(w.AvailableBuffer(), familyMetricField, metricSize(set, labels))
		b = appendHeader(set.appendLabels(b, labels), field, valueSize)
		b = protowire.AppendTag(b, valueField, protowire.Fixed64Type)
		_, _ = w.Write(protowire.AppendFixed64(b, math.Float64bits(value)))
	}
}

func metricSize(set sampleSet, labels labelSet) int {
	size := fieldSize(valueSize)
	for _, id := range labels {
		size += len(set.all[id].encoded)
	}
	return size
}

// fieldSize returns the size of a string or message field with n bytes of content.
func fieldSize(n int) int { return tagSize + protowire.SizeBytes(n) }

// appendHeader starts a string or message field with n bytes of content.
func appendHeader(b []byte, field protowire.Number, n int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.BytesType), uint64(n))
}

func appendString(b []byte, field protowire.Number, s string) []byte {
	return append(appendHeader(b, field, len(s)), s...)
}
