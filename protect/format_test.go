package protect

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

const releaseFolders = "../test/release/compat/testdata"

// releasedLog returns the keys and values that a release wrote to its state topic. The files are never regenerated:
// later releases must read them.
func releasedLog(t *testing.T, release string) (records [][2]string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(releaseFolders, release, "state-topic.tsv"))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "\t")
		records = append(records, [2]string{key, value})
	}
	return records
}

// versionOneLog returns what the first release with protect wrote to a real broker during a raise and a release.
func versionOneLog(t *testing.T) [][2]string { return releasedLog(t, "f55f81c") }

// savedOffsetsLog returns what protect wrote to a fake broker while a stopped group's topic was raised three times,
// and its offsets expired and were committed again.
func savedOffsetsLog(t *testing.T) [][2]string { return releasedLog(t, "40f5f17") }

// partitionExpiriesLog returns what protect wrote to a fake broker once each saved offset had its own expiry. The
// offsets of three stopped groups expired. Those of billing were committed again, audit then skipped to the log end,
// and support had only a transaction marker left to read.
func partitionExpiriesLog(t *testing.T) [][2]string { return releasedLog(t, "239ecb5") }

// savedOffsetsExpired is the position in savedOffsetsLog of the record which says that the offsets have expired.
const savedOffsetsExpired = 42

// versionOneIntent is the position of the first raise's intent in versionOneLog.
const versionOneIntent = 2

func TestReleasedRecordsAreEncodedAsTheyWereRead(t *testing.T) {
	files, err := filepath.Glob(releaseFolders + "/*/state-topic.tsv")
	if err != nil || len(files) == 0 {
		t.Fatalf("no release has a state topic: %v", err)
	}
	for _, file := range files {
		release := filepath.Base(filepath.Dir(file))
		t.Run(release, func(t *testing.T) { checkEncodedAsRead(t, release) })
	}
}

func checkEncodedAsRead(t *testing.T, release string) {
	for _, r := range releasedLog(t, release) {
		key, value := r[0], r[1]
		if value == "" { // The record is a tombstone.
			continue
		}
		state := Decode(map[string][]byte{key: []byte(value)})
		kind, topic, _ := strings.Cut(key, "/")
		if kind == "offsets" && release == "40f5f17" {
			checkOffsetsAreMigrated(t, value, state.Offsets[topic])
			continue
		}
		again := map[string][]byte{
			heartbeatKey: encode(state.Heartbeat), "topic": encode(state.Records[topic]), "offsets": encode(state.Offsets[topic]),
		}[kind]
		if string(again) != value || len(state.Invalid) > 0 {
			t.Errorf("%s\nbecame\n%s\n%v", value, again, state.Invalid)
		}
	}
}

// checkOffsetsAreMigrated compares what was decoded with the value of 40f5f17, which had one expiry for each group.
func checkOffsetsAreMigrated(t *testing.T, value string, got SavedOffsets) {
	t.Helper()
	var released struct {
		Groups map[string]struct {
			Offsets         map[int32]Commit
			At, Expires     model.Instant
			Fetched, Joined bool
		}
	}
	if err := json.Unmarshal([]byte(value), &released); err != nil || len(released.Groups) == 0 {
		t.Fatalf("%s: %v", value, err)
	}
	want := map[string]SavedGroup{}
	for name, g := range released.Groups {
		want[name] = SavedGroup{At: g.At, HadMembers: g.Joined, Offsets: map[int32]SavedOffset{}}
		for partition, commit := range g.Offsets {
			want[name].Offsets[partition] = SavedOffset{Commit: commit, Expires: g.Expires, Fetched: g.Fetched}
		}
	}
	again := Decode(map[string][]byte{"offsets/orders": encode(got)}).Offsets["orders"]
	if !reflect.DeepEqual(got.Groups, want) || !reflect.DeepEqual(again, got) {
		t.Errorf("%s\nbecame\n%+v\nand then\n%+v", value, got, again)
	}
}

func TestVersionOneKeepsItsMeaning(t *testing.T) {
	values := map[string][]byte{"another key": []byte("is ignored")}
	for _, r := range versionOneLog(t)[:versionOneIntent+1] {
		values[r[0]] = []byte(r[1])
	}
	inherited, overridden := topicconfig.Setting{Value: 604_800_000, Source: model.SourceDefault}, topicconfig.Setting{Value: 1_000_000, Source: model.SourceTopic}
	want := State{
		Heartbeat: Heartbeat{Version: 1, Instance: "vm-bwt4ttv5", At: 1798271070373, ValidFor: 5000},
		Invalid:   map[string]error{},
		Offsets:   map[string]SavedOffsets{},
		Records: map[string]Record{"orders": {
			Version: 1, TopicID: model.TopicID{0x44, 0xd9, 0x4b, 0x10, 0xc2, 0x20, 0x43, 0xf0, 0x8c, 0xee, 0x4d, 0xa6, 0xcc, 0x0c, 0x37, 0xea},
			Start: 1798271070354, End: 1798357470354, At: 1798271070354, Reason: AtRisk, Pending: true,
			Limits: []Limit{
				{Key: topicconfig.RetentionMs, Original: inherited, Previous: inherited, Next: topicconfig.Setting{Value: 907_199_999, Source: model.SourceTopic}, Written: []int64{907_199_999}},
				{Key: topicconfig.RetentionBytes, Original: overridden, Previous: overridden, Next: topicconfig.Setting{Value: 1_499_999, Source: model.SourceTopic}, Written: []int64{1_499_999}},
			},
			Groups: []Group{{Name: "billing", Offsets: map[int32]model.Offset{0: 0}}},
		}},
	}
	if got := Decode(values); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
	values["topic/orders"] = append([]byte(`{"added_later":[1],`), values["topic/orders"][1:]...)
	if got := Decode(values); !reflect.DeepEqual(got, want) {
		t.Errorf("with an unknown field: %+v", got)
	}
}

func TestSavedOffsetsKeepTheirMeaning(t *testing.T) {
	values := map[string][]byte{}
	for _, r := range savedOffsetsLog(t)[:savedOffsetsExpired+1] {
		values[r[0]] = []byte(r[1])
	}
	id := model.TopicID{0xe8, 0x8a, 0x45, 0xab, 0x8f, 0x4f, 0xed, 0x54, 0xf0, 0x40, 0xfc, 0xe8, 0x06, 0x87, 0x09, 0xcd}
	original := topicconfig.Setting{Value: 3_600_000, Source: model.SourceTopic}
	raised := topicconfig.Setting{Value: 5_399_999, Source: model.SourceTopic}
	want := State{
		Heartbeat: Heartbeat{Version: 1, Cluster: "kfake", Instance: "vm-myprq3oy", At: 946689090000, ValidFor: 90000},
		Invalid:   map[string]error{},
		Records: map[string]Record{"orders": {
			Version: 1, Cluster: "kfake", TopicID: id, Start: 946688100000, End: 946947300000, At: 946688100000, Reason: AtRisk,
			Limits: []Limit{{Key: topicconfig.RetentionMs, Original: original, Previous: original, Next: raised, Written: []int64{5_399_999}}},
			Groups: []Group{{Name: "billing"}},
		}},
		Offsets: map[string]SavedOffsets{"orders": {
			Version: 1, Cluster: "kfake", TopicID: id,
			Groups: map[string]SavedGroup{"billing": {
				Offsets: map[int32]SavedOffset{0: {Commit: Commit{Offset: 30, Metadata: "kgo-8e817fdd6220151855cda4ac3e98ef63"}, Expires: 946689000000, Fetched: true}},
				At:      946685430000, HadMembers: true,
			}},
		}},
	}
	j := journal{snapshot: &model.Snapshot{ClusterID: "kfake", Topics: map[string]model.Topic{"orders": {ID: id}}}}
	j.adopt(Decode(values))
	if !reflect.DeepEqual(j.state, want) {
		t.Errorf("got  %+v\nwant %+v", j.state, want)
	}
}

func TestPartitionExpiriesKeepTheirMeaning(t *testing.T) {
	values := map[string][]byte{}
	for _, r := range partitionExpiriesLog(t) {
		values[r[0]] = []byte(r[1])
		if r[1] == "" {
			delete(values, r[0])
		}
	}
	j := journal{snapshot: &model.Snapshot{ClusterID: "kfake"}}
	j.adopt(Decode(values))

	restored := SavedOffset{
		Offset: 30, Metadata: "kgo-d8cc92b0e0aa6ba5b0f647323892d00c",
		Expires: 946692630000, Fetched: true, Restored: 946689030000,
	}
	beforeMarker := SavedOffset{Offset: 17, Markers: 1, Expires: 946689000000}
	wantOffsets := map[string]map[string]SavedGroup{
		"orders":  {"billing": {Offsets: map[int32]SavedOffset{0: restored}, Assumed: map[int32]model.Offset{1: 0}, HadMembers: true, At: 946689030000}},
		"refunds": {"support": {Offsets: map[int32]SavedOffset{0: beforeMarker}, HadMembers: true, At: 946685700000}},
	}
	gotOffsets := map[string]map[string]SavedGroup{}
	for topic, saved := range j.state.Offsets {
		gotOffsets[topic] = saved.Groups
	}
	if !reflect.DeepEqual(gotOffsets, wantOffsets) {
		t.Errorf("got  %+v\nwant %+v", gotOffsets, wantOffsets)
	}

	for topic, want := range map[string]Group{
		"orders":   {Name: "billing"},
		"invoices": {Name: "audit", SkippedFrom: map[int32]model.Offset{0: 30}, SkippedTo: map[int32]model.Offset{0: 258}},
	} {
		got := j.state.Records[topic]
		if !got.extended() || !reflect.DeepEqual(got.Groups, []Group{want}) {
			t.Errorf("%s has %+v, want an extension for %+v", topic, got, want)
		}
	}
}

func TestNewerAndDamagedRecordsAreInvalid(t *testing.T) {
	valid := versionOneLog(t)[versionOneIntent][1]
	with := func(old, replacement string) string { return strings.Replace(valid, old, replacement, 1) }
	for value, want := range map[string]string{
		with(`"version":1`, `"version":2`):         "newer release",
		`{"version":2,"limits":"of another type"}`: "newer release",
		"":                                       "not valid JSON",
		"\x00\xff":                               "not valid JSON",
		valid[:len(valid)/2]:                     "not valid JSON",
		with("RNlLEMIgQ_CM7k2mzAw36g", "short"):  "not valid JSON",
		"null":                                   "lacks",
		with(`"version":1,`, ""):                 "lacks",
		with(`"end"`, `"other"`):                 "lacks",
		with("retention.bytes", "segment.bytes"): "unknown or repeated key",
		with("retention.bytes", "retention.ms"):  "unknown or repeated key",
		with(`"original"`, `"other"`):            "no original value",
	} {
		state := Decode(map[string][]byte{"topic/damaged": []byte(value), "topic/orders": []byte(valid), heartbeatKey: []byte("\xff")})
		if err := state.Invalid["damaged"]; err == nil || !strings.Contains(err.Error(), want) || len(state.Records) != 1 {
			t.Errorf("%q: %v with %d records, want %q and the other record", value, err, len(state.Records), want)
		}
	}
}

func TestOffsetsOfVersionOneAreMoved(t *testing.T) {
	values := map[string][]byte{}
	for _, r := range versionOneLog(t)[:versionOneIntent+1] {
		values[r[0]] = []byte(r[1])
	}
	id := Decode(values).Records["orders"].TopicID
	for _, c := range []struct {
		here model.TopicID
		ours bool
	}{{id, true}, {model.TopicID{7}, false}} {
		j := journal{snapshot: &model.Snapshot{ClusterID: "here", Topics: map[string]model.Topic{"orders": {ID: c.here}}}}
		j.adopt(Decode(values))
		g, saved := savedOffsets(j.state.Offsets).of("billing", "orders")
		_, recorded := j.state.Records["orders"]
		if saved != c.ours || recorded != c.ours || (j.state.Heartbeat != Heartbeat{}) != c.ours || (j.otherClusterWroteAt == 0) != c.ours || c.ours && len(g.Offsets) != 1 {
			t.Errorf("with the topic ID %v: %+v", c.here, j.state)
		}
	}
}
