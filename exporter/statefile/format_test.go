package statefile_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/exporter/statefile"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/losses"
)

const now = model.Instant(1_700_000_000_000)

// sample returns the state of a file in testdata, with the given number of pairs.
func sample(pairs int) engine.State {
	m, damage, err := statefile.Load("testdata/version1-lack")
	if err != nil || damage.Any() {
		panic(fmt.Sprint(damage, err))
	}
	saved := m.Predictor.Pairs
	m.Predictor.Pairs = nil
	for i := range pairs {
		q := saved[min(i, 1)]
		q.Group, q.Partition = fmt.Sprint("group-of-usual-length-", i/10), int32(i%10)
		q.Position, q.Lost = model.Offset(123_456_789+i), int64(i)
		m.Predictor.Pairs = append(m.Predictor.Pairs, q)
	}
	return m
}

func encoded(t testing.TB, m engine.State) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := statefile.Encode(&b, m); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestSaveAndLoad(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state")
	for _, pairs := range []int{3, 20} { // the second save replaces the first
		want := sample(pairs)
		if err := statefile.Save(path, want); err != nil {
			t.Fatal(err)
		}
		got, damage, err := statefile.Load(path)
		if err != nil || damage.Any() || !reflect.DeepEqual(got, want) {
			t.Fatalf("read %+v, damage %+v, %v; written %+v", got, damage, err, want)
		}
	}
	left, err := os.ReadDir(filepath.Dir(path))
	if err != nil || len(left) != 1 {
		t.Errorf("the directory has %v, want the file alone (%v)", left, err)
	}
}

// The link may point to a persistent volume.
func TestSaveFollowsSymlinks(t *testing.T) {
	to, link := filepath.Join(t.TempDir(), "state"), filepath.Join(t.TempDir(), "link")
	if err := errors.Join(os.WriteFile(to, nil, 0o600), os.Symlink(to, link), statefile.Save(link, sample(3))); err != nil {
		t.Fatal(err)
	}
	if at, err := os.Readlink(link); err != nil || at != to {
		t.Errorf("the link leads to %q (%v)", at, err)
	}
	if m, _, err := statefile.Load(to); err != nil || len(m.Predictor.Pairs) != 3 {
		t.Errorf("read %+v, %v", m, err)
	}
}

func TestSaveFailsInAMissingDirectory(t *testing.T) {
	if err := statefile.Save(filepath.Join(t.TempDir(), "none", "state"), sample(1)); err == nil {
		t.Error("Save succeeded, want an error")
	}
}

// Wherever a file is truncated, the damage is reported and the complete lines are read.
func TestTruncatedFiles(t *testing.T) {
	whole := encoded(t, sample(4))
	lines := bytes.Count(whole, []byte("\n"))
	for n := range len(whole) - 1 {
		m, damage, err := statefile.Decode(bytes.NewReader(whole[:n]))
		if err != nil || !damage.Any() {
			t.Fatalf("cut off at %d of %d: damage %+v, %v", n, len(whole), damage, err)
		}
		got := 1 + len(m.Predictor.Timings) + len(m.Predictor.Errors) + len(m.Predictor.Groups) + len(m.Predictor.Partitions) + len(m.Predictor.Pairs)
		if want := bytes.Count(whole[:n], []byte("\n")); !damage.Header && got < want || got > lines {
			t.Fatalf("cut off at %d of %d: %d lines are read of %d", n, len(whole), got, want)
		}
	}
}

func TestACutFileKeepsEveryCompleteLossRecord(t *testing.T) {
	m := sample(2)
	for id := range int64(8) {
		m.Predictor.Losses = append(m.Predictor.Losses, losses.Record{ID: 8 - id, Group: "billing", Topic: "orders", At: now, Deleted: losses.OffsetRange{From: 1, To: 5}, Lost: 4})
	}
	whole := encoded(t, m)
	for n := range len(whole) {
		lines := bytes.Count(whole[:n+1], []byte("\n")) // a line is complete without its newline
		want := m.Predictor.Losses[:min(max(lines-1, 0), len(m.Predictor.Losses))]
		if got, _, err := statefile.Decode(bytes.NewReader(whole[:n])); err != nil || !reflect.DeepEqual(append([]losses.Record{}, got.Predictor.Losses...), want) {
			t.Fatalf("cut off at %d of %d: %d records, want %d; %v", n, len(whole), len(got.Predictor.Losses), len(want), err)
		}
	}
}

// A corrupt byte loses only its own line.
func TestDamagedLines(t *testing.T) {
	want := sample(4)
	whole := encoded(t, want)
	first := bytes.IndexByte(whole, '\n')
	for i := range whole {
		if i == first { // the first two lines become one
			continue
		}
		bad := bytes.Clone(whole)
		bad[i] ^= 0x15
		m, damage, err := statefile.Decode(bytes.NewReader(bad))
		if err != nil {
			if i > first {
				t.Fatalf("byte %d: %v", i, err)
			}
			continue
		}
		if i < first {
			continue // the header has no checksum
		}
		missing := len(want.Predictor.Pairs) - len(m.Predictor.Pairs) + len(want.Predictor.Partitions) - len(m.Predictor.Partitions) + len(want.Predictor.Groups) - len(m.Predictor.Groups) + len(want.Predictor.Errors) - len(m.Predictor.Errors) + len(want.Predictor.Timings) - len(m.Predictor.Timings)
		if missing > 2 || missing > 0 && !damage.Any() { // a corrupt newline loses two lines
			t.Fatalf("byte %d: %d lines are missing, damage %+v", i, missing, damage)
		}
	}
}

// withLongVerdict returns a state whose first line after the header has about 3 MiB, as when a group skips records on
// thousands of partitions.
func withLongVerdict() engine.State {
	state := sample(4)
	command := strings.Repeat(strings.Repeat("t", 249)+":0 ", 12_000)
	state.Verdicts = []json.RawMessage{
		fmt.Appendf(nil, `{"g":"billing","t":"orders","as":[{"n":"RecordsLost","x":["","","",%q]}]}`, command),
		[]byte(`{"g":"shipping","t":"orders","as":null,"es":true}`),
	}
	return state
}

func TestALongLineLoads(t *testing.T) {
	want := withLongVerdict()
	got, damage, err := statefile.Decode(bytes.NewReader(encoded(t, want)))
	if err != nil || damage.Any() || !reflect.DeepEqual(got, want) {
		t.Errorf("%d verdicts and %d pairs, damage %+v, %v", len(got.Verdicts), len(got.Predictor.Pairs), damage, err)
	}
}

func TestADamagedLineCostsOnlyItself(t *testing.T) {
	want := withLongVerdict()
	lines := bytes.SplitAfter(encoded(t, want), []byte("\n"))
	want.Verdicts = want.Verdicts[1:]
	sum := crc32.Checksum([]byte("pair[]"), crc32.MakeTable(crc32.Castagnoli))
	for name, damaged := range map[string][]byte{
		"a changed letter":        bytes.Replace(lines[1], []byte("billing"), []byte("balling"), 1),
		"2 MiB of garbage":        append(bytes.Repeat([]byte{0xff}, 2<<20), '\n'),
		"a value of another type": fmt.Appendf(nil, `{"k":"pair","c":%d,"v":[]}`+"\n", sum),
	} {
		file := slices.Concat(lines[0], damaged, bytes.Join(lines[2:], nil))
		got, damage, err := statefile.Decode(bytes.NewReader(file))
		if err != nil || damage != (statefile.Damage{Lines: 1}) || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %d verdicts and %d pairs, damage %+v, %v", name, len(got.Verdicts), len(got.Predictor.Pairs), damage, err)
		}
	}
}

func TestForeignFiles(t *testing.T) {
	for name, text := range map[string]string{
		"text":          "root:x:0:0:root:/root:/bin/sh\ndaemon:x:1:1::/:/bin/false\n",
		"JSON":          `{"a":1}` + "\n" + `{"b":2}` + "\n",
		"later version": `{"format":"kafka-retention-exporter memory","version":99,"cluster":"abc","at":1}` + "\n",
		"binary":        "\x7fELF\x00\x01",
	} {
		if _, _, err := statefile.Decode(strings.NewReader(text)); !errors.Is(err, statefile.ErrForeign) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if m, damage, err := statefile.Decode(strings.NewReader("")); err != nil || !damage.Any() || m.Cluster != "" {
		t.Errorf("an empty file: %+v, %+v, %v", m, damage, err)
	}
}

func TestAFileThatAnEditorHasEncodedAgain(t *testing.T) {
	want := sample(3)
	for _, c := range []struct {
		encoding encoding.Encoding
		hasMark  bool
	}{
		{unicode.UTF8BOM, true},
		{unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), true},
		{unicode.UTF16(unicode.BigEndian, unicode.UseBOM), true},
		{unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), false},
		{unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), false},
	} {
		file, err := c.encoding.NewEncoder().Bytes(bytes.ReplaceAll(encoded(t, want), []byte("\n"), []byte("\r\n")))
		must(t, err)
		got, damage, err := statefile.Decode(bytes.NewReader(file))
		loadsWhole := err == nil && !damage.Any() && reflect.DeepEqual(got, want)
		if c.hasMark && !loadsWhole || !c.hasMark && !errors.Is(err, statefile.ErrForeign) {
			t.Errorf("%v: damage %+v, %v", c.encoding, damage, err)
		}
	}
}

func TestUnknownKindsAreIgnored(t *testing.T) {
	whole := string(encoded(t, sample(1)))
	more := strings.Replace(whole, "\n", "\n"+`{"k":"dream","c":1218087534,"v":{}}`+"\n", 1)
	m, damage, err := statefile.Decode(strings.NewReader(more))
	if err != nil || len(m.Predictor.Pairs) != 1 || damage.Lines > 1 {
		t.Errorf("with a line of another kind: %+v, %v", damage, err)
	}
}

// The files in testdata were written by earlier builds. Fields added since then load as zero.
func TestOlderVersionsAreRead(t *testing.T) {
	const partition = `"v":{"t":"orders","p":0,"i":"AQIAAAAAAAAAAAAAAAAAAA","a":1700000000000,"l":1,"e":7,"s":100,"n":900,"b":true,"m":77,"o":30000,"u":[5,500],` +
		`"h":[250,4,1,30,1000],"g":[[60000,100],[0,0]],"r":1,"w":["AQ==","","AgM="]}}`
	newest, err := os.ReadFile("testdata/version1-lack")
	if err != nil {
		t.Fatal(err)
	}
	saved := encoded(t, sample(2))
	for line := range bytes.Lines(newest) {
		if bytes.HasPrefix(line, []byte(`{"k":"partition"`)) {
			line = []byte(partition) // Nothing reads its key k.
		}
		if !bytes.Contains(saved, line) {
			t.Errorf("%s is not in:\n%s", line, saved)
		}
	}
	first := sample(2)
	first.Predictor.Partitions[0].Strides = nil
	for path, want := range map[string]engine.State{"testdata/version1": first, "testdata/version1-batches": first, "testdata/version1-strides": sample(2)} {
		got, damage, err := statefile.Load(path)
		if err != nil || damage.Any() || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: read %+v, damage %+v, %v", path, got, damage, err)
		}
	}
}

// At this size, 100,000 pairs take 35 MB.
func TestSizeOfAFile(t *testing.T) {
	const pairs, most = 1000, 350
	got := (len(encoded(t, sample(pairs))) - len(encoded(t, sample(0)))) / pairs
	t.Logf("%d bytes per pair", got)
	if got > most {
		t.Errorf("%d bytes per pair, want no more than %d", got, most)
	}
}

// FuzzFile checks that no file makes Decode panic, or a predictor that is restored from it.
func FuzzFile(f *testing.F) {
	whole := encoded(f, sample(2))
	f.Add(whole)
	f.Add(whole[:len(whole)/2])
	f.Add([]byte{})
	f.Add(bytes.ReplaceAll(whole, []byte("1"), []byte("-9")))
	f.Fuzz(func(t *testing.T, data []byte) {
		m, _, err := statefile.Decode(bytes.NewReader(data))
		if err != nil {
			return
		}
		restoreAndPoll(m)
	})
}

// A checkpoint may hold absurd values despite valid checksums.
func TestRestoringAbsurdValuesDoesNotPanic(t *testing.T) {
	for _, n := range []int64{-1, 1 << 62, -1 << 62} {
		m := sample(3)
		p, q := &m.Predictor.Partitions[0], &m.Predictor.Pairs[0]
		p.Start, p.End, p.Most, p.Poll, p.LedFrom = model.Offset(n), model.Offset(n), n, model.Millis(n), model.Offset(n)
		p.Burst, p.Ends, p.Errors = [2]int64{n, n}, [][2]int64{{n, n}, {0, n}}, [][]byte{{255}, nil, bytes.Repeat([]byte{9}, 99)}
		p.Strides = []int64{n, n, n, n, n}
		q.Lost, q.Counted, q.Position, q.Ago, q.LostAt = n, model.Offset(n), model.Offset(n), model.Millis(n), model.Instant(n)
		q.Consumer.Trail, q.Consumer.Waits, q.Consumer.Runs = [][2]int64{{n, n}, {0, n}}, []int32{-5}, [][3]int64{{n, n, n}, {n, n, n}, {n, n, n}, {n, n, n}}
		q.Consumer.Swings, q.Consumer.Lively, q.Consumer.Regime, q.Consumer.Advances = [][2]float32{{-1, 99}, {1, 1}, {1, 1}, {1, 1}, {1, 1}, {1, 1}, {1, 1}}, model.Millis(n), model.Millis(n), int(n)
		m.Predictor.Timings[0].Period, m.Predictor.Timings[0].Votes = model.Millis(n), [][2]model.Millis{{model.Millis(n), model.Millis(n)}}
		m.Predictor.Errors[0].Zone, m.Predictor.Errors[0].Rule = 200, 200
		restoreAndPoll(m)
	}
}

func restoreAndPoll(m engine.State) {
	p := predictor.New(predictor.Config{Poll: 30_000})
	p.Restore(m.Predictor)
	for i := range 3 {
		at := now.Add(model.Millis(30_000 * (i + 1)))
		p.Observe(poll(m, at, model.Offset(i)), predictor.Rules{})
		p.Report(at)
		p.Save()
	}
}

// poll returns a snapshot with the partitions and groups of a checkpoint.
func poll(m engine.State, at model.Instant, more model.Offset) *model.Snapshot {
	s := &model.Snapshot{
		Started: at, At: at, Reached: true, ClusterID: m.Cluster,
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true}}, Topics: map[string]model.Topic{},
		Partitions: model.Partitions{}, Groups: map[string]model.Group{},
	}
	set := model.DefaultSettings()
	set.RetentionMs, set.RetentionBytes = 86_400_000, 1<<30
	for _, f := range m.Predictor.Partitions {
		key := model.PartitionKey{Topic: f.Topic, Partition: f.Partition}
		s.Topics[f.Topic] = model.Topic{Name: f.Topic, ID: f.ID, Partitions: 1, Settings: map[model.BrokerID]model.Read[model.Settings]{f.Leader: model.ReadAt(set, at)}}
		start, end := max(0, f.Start), max(0, f.Start, f.End)
		end = min(end, 1<<50) + more
		start = min(start, end)
		s.Partitions.Put(key, model.Partition{Key: key, TopicID: f.ID, Leader: f.Leader, LeaderKnown: true, LeaderEpoch: f.Epoch,
			LogStart: model.ReadAt(start, at), End: model.ReadAt(end, at),
			Size:   model.ReadAt(model.SizeRead{Bytes: 100, EndBefore: end, EndAfter: end, LogStart: start, Still: true}, at),
			Oldest: model.ReadAt(model.OffsetAndTimestamp{Offset: start, Timestamp: at.Add(-3_600_000), Found: true}, at)})
	}
	for _, q := range m.Predictor.Pairs {
		g, ok := s.Groups[q.Group]
		if !ok {
			g = model.Group{Name: q.Group, Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer",
				OffsetsRead: model.ReadAt(struct{}{}, at), Offsets: &model.Offsets{}}
			s.Groups[q.Group] = g
		}
		g.Offsets.Put(model.PartitionKey{Topic: q.Topic, Partition: q.Partition}, model.ReadAt(model.Commit{Offset: max(0, q.Position) + more}, at))
	}
	return s
}

func BenchmarkEncode(b *testing.B) {
	m := sample(65_000)
	b.ReportAllocs()
	for b.Loop() {
		if err := statefile.Encode(io.Discard, m); err != nil {
			b.Fatal(err)
		}
	}
}
