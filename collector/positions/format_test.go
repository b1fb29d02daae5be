package positions_test

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/model"
)

const sparkHeader = "v1\n" + `{"batchWatermarkMs":0,"batchTimestampMs":1700000000000,"conf":{"spark.sql.shuffle.partitions":"200"}}` + "\n"

const sparkHeaderV2 = "v2\n" + `{"batchWatermarkMs":0,"batchTimestampMs":1700000000000,"conf":{"spark.sql.streaming.offsetLog.formatVersion":"2"},"sourceMetadataInfo":{}}` + "\n"

// formats holds the offsets of want in each format.
var formats = map[string]string{
	"JSON":                 document(readAt),
	"quoted numbers":       `{"at": null, "positions": [{"topic": "orders", "partition": "0", "offset": "42"}, {"topic": "orders", "partition": 1, "offset": 0.0}]}`,
	"bare list":            `[{"topic": "orders", "partition": 0, "offset": 42}, {"Topic": "orders", "Partition": 1, "Offset": 0}]`,
	"topic map":            `{"orders": {"0": 42, "1": 0}}`,
	"Spark":                sparkHeader + `{"orders":{"1":0,"0":42}}`,
	"Spark, no metadata":   "v1\n\n" + `{"orders":{"1":0,"0":42}}`,
	"Spark, many sources":  sparkHeader + "-\n51\n" + `{"logOffset":3}` + "\n" + `{"orders":{"0":42,"1":9}}` + "\n" + `{"orders":{"0":50,"1":0}}`,
	"Spark v2":             sparkHeaderV2 + `0:{"orders":{"1":0,"0":42}}`,
	"Spark, named sources": sparkHeaderV2 + "clock:51\nfiles:" + `{"logOffset":3}` + "\nidle:-\n" + `orders_in:{"orders":{"0":42,"1":9}}` + "\n" + `replay_2:{"orders":{"0":50,"1":0}}`,
	"export":               "\norders,0,42\norders,1,0\n\n",
	"export with group":    "\"a,b\",orders,0,42\n\"a,b\",orders,1,0",
	"spreadsheet":          "sep=;\nOffsets of the job;;\n;;\nOffset;Note;Topic;Partition;\n42;;\"orders\";0;\n0;new;orders;1;\n",
	"tabs":                 "# job\norders\t0\t42\norders\t1\t0\n",
	"colons":               "orders:0:42\norders:1:0\n",
	"describe": "Consumer group 'g' has no active members.\n\nGROUP TOPIC  PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG\n" +
		"g     orders 0         42             50             8\ng orders 1 0 5 5\ng orders 2 - 0 -\n",
}

func encodeUTF16(text string, order binary.AppendByteOrder) string {
	var out []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		out = order.AppendUint16(out, unit)
	}
	return string(out)
}

func TestFormatsInEveryEncoding(t *testing.T) {
	for name, text := range formats {
		crlf := strings.ReplaceAll(text, "\n", "\r\n")
		for encoding, data := range map[string]string{
			"UTF-8": text, "BOM": "\ufeff" + text, "CRLF": crlf,
			"UTF-16LE": encodeUTF16(crlf, binary.LittleEndian), "UTF-16BE": encodeUTF16(text, binary.BigEndian),
		} {
			if got, err := read(t, served(t, 200, data)); err != nil || got.At != readAt || !maps.Equal(got.Offsets, want()) {
				t.Errorf("%s, %s: have %+v, %v", name, encoding, got, err)
			}
		}
	}
}

func TestLatin1InAnIgnoredField(t *testing.T) {
	if got, err := read(t, file(t, strings.Replace(document(readAt), "job 7", "caf\xe9", 1))); err != nil || !maps.Equal(got.Offsets, want()) {
		t.Errorf("have %+v, %v", got, err)
	}
}

func TestTimeForms(t *testing.T) {
	for _, at := range []string{
		`"2023-11-14T22:13:20Z"`, `"2023-11-14T22:13:20.000+0000"`, `"2023-11-14 23:13:20+01"`, `1700000000000`, `"1700000000000"`, `1700000000`, `1700000000.0`,
	} {
		if got, err := read(t, file(t, `{"positions": [{"topic": "orders", "partition": 0, "offset": 1}], "at": `+at+`}`)); err != nil || got.At != 1_700_000_000_000 {
			t.Errorf("%s: have %v, %v", at, got.At, err)
		}
	}
}

func TestRejectionsNameTheCause(t *testing.T) {
	for text, cause := range map[string]string{
		`{"at": "2023-11-14 22:13:20", "positions": []}`: "no time zone",
		`{"positions": [5]}`:                             "entry 1: want an object",
		`[]`:                                             `want a list "positions"`,
		`{"orders": {"0": -2}}`:                          "orders: offset: -2 is negative",
		`{"orders": {"0": 1, "one": 2}}`:                 "mixed with other fields",
		"<html>Sign in":                                  "HTML",
		"v3\n{}":                                         "want v1 or v2",
		sparkHeaderV2 + `a:{"orders":{"0":4`:             "line 3: unexpected end",
		sparkHeaderV2 + `a:{"orders":{"0":4}}` + "\nb:": "line 4: unexpected end",
		sparkHeaderV2 + `a:{"orders":{"0":4}}` + "\n1":  "line 4: unexpected end",
		sparkHeader:                      "no Kafka offsets",
		sparkHeader + `{"orders":{"0":4`: "line 3: unexpected end",
		"orders,0\norders,1,5":           "line 1 is neither",
		"orders,0,1,042":                 "line 1 is neither",
		"orders,0,5\norders,1,1,042":     "line 2: want 3 fields",
		"orders,0,5\norders,1":           "line 2: want 3 fields",
		"orders;0;1.000":                 "not a whole number",
		"orders,0,1.23457E+11":           "rounded",
		"orders,4294967296,5":            "partition: 4294967296 is out of range",
		"orders,0,5\norders,0,6":         "appears twice",
		"a,orders,0,5\nb,orders,1,6":     "one group per source",
		"topic,partition,offset\n":       "no offsets",
	} {
		if got, err := read(t, file(t, text)); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("%q: have %+v, %v; want an error about %q", text, got, err, cause)
		}
	}
}

func TestEveryKindOfEmptySourceIsNamedAsSuch(t *testing.T) {
	for _, text := range []string{
		"", " \n", `{"positions": []}`, `{"at": 1700000000, "positions": [ ]}`, `{"positions": null}`, `{"positions": {}}`, `[]`, `{}`, `null`, `{"orders": {}}`,
		"topic,partition,offset\n", "# nothing yet\n", "GROUP TOPIC PARTITION CURRENT-OFFSET\ng orders 0 -\n",
		sparkHeader, sparkHeader + "-", sparkHeader + `{"logOffset":3}`, sparkHeaderV2, sparkHeaderV2 + "orders_in:-\nclock:5",
	} {
		if got, err := read(t, file(t, text)); err == nil || !strings.Contains(err.Error(), "the source has no offsets") {
			t.Errorf("%q: have %+v, %v", text, got, err)
		}
	}
}

func TestSparkCheckpointYieldsTheLastCompletedBatch(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		path := filepath.Join(dir, name)
		os.MkdirAll(filepath.Dir(path), 0o700)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	rejected := func(cause string) {
		if _, err := read(t, positions.Source{File: dir}); err == nil || !strings.Contains(err.Error(), cause) {
			t.Errorf("have %v, want %q", err, cause)
		}
	}
	rejected("nor a Spark checkpoint")
	write("commits/.11.tmp", "")
	rejected("the source has no offsets: the Spark checkpoint")

	write("commits/9", "v1\n{}")
	write("commits/10", "v1\n{}")
	write("offsets/9", sparkHeader+`{"orders":{"0":1,"1":0}}`)
	write("offsets/10", formats["Spark"])
	write("offsets/11", sparkHeader+`{"orders":{"0":99,"1":99}}`)
	for _, path := range []string{dir, dir + "/offsets/"} {
		if got, err := read(t, positions.Source{File: path}); err != nil || got.At != readAt || !maps.Equal(got.Offsets, want()) {
			t.Errorf("%s: have %+v, %v", path, got, err)
		}
	}
}

func TestSparkCheckpointHasTheTimeOfItsLastCommit(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string, at model.Instant) {
		path, modified := filepath.Join(dir, name), time.UnixMilli(int64(at))
		os.MkdirAll(filepath.Dir(path), 0o700)
		os.WriteFile(path, []byte(text), 0o600)
		if err := os.Chtimes(path, modified, modified); err != nil {
			t.Fatal(err)
		}
	}
	write("offsets/10", formats["Spark"], readAt-900_000)
	write("offsets/11", formats["Spark"], readAt-1000)
	for committed, want := range map[model.Instant]model.Maybe[model.Instant]{readAt - 600_000: model.Known[model.Instant](readAt - 600_000), 0: {}} {
		write("commits/10", "v1\n{}", committed)
		for _, path := range []string{dir, dir + "/offsets/"} {
			if got, err := read(t, positions.Source{File: path}); err != nil || got.Progressed != want {
				t.Errorf("%s: have %v, %v; want %v", path, got.Progressed, err, want)
			}
		}
	}
}

// Every format must yield exactly the entry that was written, whatever the topic is called.
func FuzzFormatsAgree(f *testing.F) {
	for _, topic := range []string{"orders", "v1", "at", "positions", "topic", "7", "-"} {
		f.Add(topic, int32(math.MaxInt32), int64(math.MaxInt64))
	}
	legal := regexp.MustCompile(`^[\w.-]{1,249}$`)
	f.Fuzz(func(t *testing.T, topic string, partition int32, offset int64) {
		if !legal.MatchString(topic) || partition < 0 || offset < 0 {
			return
		}
		want := map[model.PartitionKey]model.Offset{{Topic: topic, Partition: partition}: model.Offset(offset)}
		for _, layout := range []string{
			`{"positions":[{"topic":%q,"partition":%d,"offset":%d}]}`, `{%q:{"%d":%d}}`, sparkHeader + `{%q:{"%d":%d}}`, sparkHeaderV2 + `in:{%q:{"%d":%d}}`,
			"%s,%d,%d", "TOPIC PARTITION OFFSET\n%s %d %d",
		} {
			text := fmt.Sprintf(layout, topic, partition, offset)
			if got, err := read(t, file(t, text)); err != nil || !maps.Equal(got.Offsets, want) {
				t.Errorf("%q: have %+v, %v", text, got, err)
			}
		}
	})
}
