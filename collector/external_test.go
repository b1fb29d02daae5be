package collector_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/model"
)

// checkpoint is a file with a job's offset on partition 0 of orders.
type checkpoint struct {
	t    *testing.T
	path string
}

func newCheckpoint(t *testing.T) checkpoint {
	return checkpoint{t, filepath.Join(t.TempDir(), "checkpoint.json")}
}

func (c checkpoint) write(at model.Instant, offset int64) {
	c.t.Helper()
	text := fmt.Sprintf(`{"at": %q, "positions": [{"topic": "orders", "partition": 0, "offset": %d}, {"topic": "unwatched", "partition": 0, "offset": 1}]}`, at, offset)
	if err := os.WriteFile(c.path, []byte(text), 0o600); err != nil {
		c.t.Fatal(err)
	}
}

func (c checkpoint) clear() {
	c.t.Helper()
	if err := os.WriteFile(c.path, []byte(`{"positions": []}`), 0o600); err != nil {
		c.t.Fatal(err)
	}
}

// addTo adds the file to config as an external offset source.
func (c checkpoint) addTo(config collector.Config, name string) collector.Config {
	config.Positions = []positions.Source{{Name: name, File: c.path, MaxAge: time.Second}}
	return config
}

func TestExternalOffsets(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	file := newCheckpoint(t)
	file.write(900, 7)
	now := clock()
	c := newCollector(t, file.addTo(f.config(), "job"))

	s := pollOK(t, c, now)
	g := s.Groups["job"]
	if g.Kind != model.KindExternal || g.Told != model.Known(model.Instant(900)) || g.Lapses != model.Known(model.Instant(1900)) || g.HasMembers() {
		t.Errorf("group %+v", g)
	}
	if g.Offsets.Len() != 1 || s.GroupsSeen != 0 {
		t.Errorf("offsets %v, %d groups seen", g.Offsets, s.GroupsSeen)
	}
	want(t, "offset", g.Offsets.Get(key("orders", 0)), model.Commit{Offset: 7, LeaderEpoch: -1})
	fresh(t, "offset", s, offsetOf(g, key("orders", 0)))

	file.write(950, 9)
	s = pollOK(t, c, now)
	want(t, "offset", s.Groups["job"].Offsets.Get(key("orders", 0)), model.Commit{Offset: 9, LeaderEpoch: -1})

	if err := os.Remove(file.path); err != nil {
		t.Fatal(err)
	}
	s = poll(t, c, now)
	carried(t, "offset of a file that is gone", s, offsetOf(s.Groups["job"], key("orders", 0)))
	if p := problem(t, s, model.StageOffsets, "position_source"); p.Group != "job" {
		t.Errorf("problem %+v", p)
	}
}

func TestStaleExternalOffsets(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	file := newCheckpoint(t)
	file.write(-5_000, 7)
	s := poll(t, newCollector(t, file.addTo(f.config(), "job")), clock())
	problem(t, s, model.StageOffsets, "position_source_stale")
	g := s.Groups["job"]
	carried(t, "offset", s, offsetOf(g, key("orders", 0)))
	if !g.Lapsed(s.Started) {
		t.Errorf("group %+v is not stale at %v", g, s.Started)
	}
}

// A source that becomes empty keeps its last offsets, so that they are still forecast.
func TestEverySourceWithoutOffsetsIsNamed(t *testing.T) {
	f := newFake(t)
	f.topic("orders", nil, 0)
	emptied, empty := newCheckpoint(t), newCheckpoint(t)
	emptied.write(900, 7)
	empty.clear()
	config := emptied.addTo(f.config(), "emptied")
	config.Positions = append(config.Positions, empty.addTo(config, "new").Positions...)
	c, now := newCollector(t, config), clock()
	poll(t, c, now)

	emptied.clear()
	s := poll(t, c, now)
	const text = "emptied: read positions: the source has no offsets; new: read positions: the source has no offsets"
	if p := problem(t, s, model.StageOffsets, "position_source"); p.Detail != text || p.Count != 2 {
		t.Errorf("problem %+v", p)
	}
	carried(t, "offset", s, offsetOf(s.Groups["emptied"], key("orders", 0)))
}

// A consumer group keeps its name until it is deleted, even if it is filtered out.
func TestExternalSourceNameConflict(t *testing.T) {
	for name, exclude := range map[string]string{"watched": "^$", "filtered out": "^job$"} {
		t.Run(name, func(t *testing.T) {
			f := newFake(t)
			f.topic("orders", nil, 0)
			file := newCheckpoint(t)
			file.write(900, 7)
			config := file.addTo(f.config(), "job")
			config.GroupExclude = pattern(exclude)
			c, now := newCollector(t, config), clock()
			pollOK(t, c, now)

			f.commit("job", "orders", 0, 0)
			s := poll(t, c, now)
			if p := problem(t, s, model.StageOffsets, "position_name_taken"); p.Group != "job" {
				t.Errorf("problem %+v", p)
			}
			if g, there := s.Groups["job"]; there != (exclude == "^$") || g.Kind == model.KindExternal {
				t.Errorf("group %+v, there %t", g, there)
			}
			if _, err := f.admin.DeleteGroup(t.Context(), "job"); err != nil {
				t.Fatal(err)
			}
			for range 4 { // confirming the deletion takes two lists
				s = poll(t, c, now)
			}
			if g := s.Groups["job"]; g.Kind != model.KindExternal {
				t.Errorf("group after the conflict ended: %+v", g)
			}
		})
	}
}
