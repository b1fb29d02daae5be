package integration

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/kinds"
	"kafka-retention-exporter/test/helpers/watch"
)

// Each group commits kindCommitted of kindRecords, and then loses what is below kindLogStart.
const (
	kindRecords   = 100
	kindCommitted = 40
	kindLogStart  = 60
)

// kind is a group type. Its group and topic share its name.
type kind struct {
	name     string
	listed   model.GroupKind
	members  bool // the group keeps its members
	assigned bool // the exporter knows their assignment
	read     func(context.Context, *kafkatest.Cluster, kinds.Stand)
}

func allKinds() []kind {
	return []kind{
		{"classic", model.KindClassic, true, true, kinds.Classic},
		{"consumer", model.KindConsumer, true, true, kinds.Consumer},
		{"streams", model.KindStreams, true, true, kinds.Streams},
		{"share", model.KindShare, true, true, kinds.Share},
		{"simple", model.KindClassic, false, false, kinds.Simple},
	}
}

func groupSpec(name string) kinds.Stand {
	return kinds.Stand{Group: name, Topic: name, Position: kindCommitted, Records: kindRecords}
}

// TestEachKindOfGroup deletes records ahead of a stalled group of each type.
func TestEachKindOfGroup(t *testing.T) {
	c := shared(t)
	ctx := c.Context(waitTimeout)
	all, done := allKinds(), c.Name("finished")
	for i := range all {
		k := &all[i]
		k.name = c.Name(k.name)
		createFilled(ctx, c, k.name)
		k.read(ctx, c, groupSpec(k.name))
	}
	createFilled(ctx, c, done)
	kinds.ShareWhole(ctx, c, groupSpec(done))

	w := newWatch(t, c)
	standing := awaitAll(ctx, t, w, all, func(s watch.Sight, k kind) bool {
		f, ok := s.Pair(k.name, k.name)
		g := s.Snapshot.Groups[k.name]
		return ok && f.Position.IsCommitted() && f.IfStopped.Floor.IsKnown() && g.HasMembers() == k.members && (g.Assigned != nil) == k.assigned
	})
	for i, k := range all {
		t.Run(allKinds()[i].name, func(t *testing.T) { checkStalled(t, standing, k) })
	}
	for _, k := range all {
		c.Must(c.DeleteRecords(ctx, k.name, 0, kindLogStart))
	}
	c.Must(c.DeleteRecords(ctx, done, 0, kindLogStart))
	lost := awaitAll(ctx, t, w, all, func(s watch.Sight, k kind) bool {
		f, _ := s.Pair(k.name, k.name)
		return f.State == model.Known(forecast.Lost)
	})
	for i, k := range all {
		t.Run(allKinds()[i].name+" loses", func(t *testing.T) { checkLost(t, lost, k) })
	}
	t.Run("share that has finished", func(t *testing.T) { checkFinished(t, lost, done) })
}

func checkStalled(t *testing.T, s watch.Sight, k kind) {
	f, _ := s.Pair(k.name, k.name)
	if at, _ := f.Position.Committed().Get(); at != kindCommitted {
		t.Errorf("committed offset %d", at)
	}
	if lag, _ := f.Lag().Get(); lag != kindRecords-kindCommitted {
		t.Errorf("lag %d", lag)
	}
	g := s.Snapshot.Groups[k.name]
	if g.Kind != k.listed || k.assigned && !g.Assigned.Has(model.PartitionKey{Topic: k.name}) {
		t.Errorf("group: %+v", g)
	}
	if len(s.Snapshot.Problems) > 0 {
		t.Errorf("problems: %+v", s.Snapshot.Problems)
	}
}

func checkLost(t *testing.T, s watch.Sight, k kind) {
	f, _ := s.Pair(k.name, k.name)
	if at, _ := f.Position.Committed().Get(); at != kindCommitted || f.Losses.Lost != kindLogStart-kindCommitted {
		t.Errorf("committed offset %d, %d lost", at, f.Losses.Lost)
	}
}

// checkFinished checks a share group that has acknowledged everything. The broker may report its
// start offset as 0 indefinitely.
func checkFinished(t *testing.T, s watch.Sight, name string) {
	f, ok := s.Pair(name, name)
	loss, known := f.AtItsRate.At.Get()
	if lag, _ := f.Lag().Get(); !ok || !known || loss != model.Forever || lag != 0 || f.Losses.Lost != 0 {
		t.Errorf("%+v", f)
	}
	start, _ := f.Position.Committed().Get()
	t.Logf("reported share start offset %d, log start %d", start, kindLogStart)
}

// awaitAll polls until the condition holds for every kind.
func awaitAll(ctx context.Context, t *testing.T, w *watch.Watch, all []kind, holds func(watch.Sight, kind) bool) watch.Sight {
	t.Helper()
	var missing []string
	for ctx.Err() == nil {
		s := w.Poll(ctx)
		missing = missing[:0]
		for _, k := range all {
			if !holds(s, k) {
				missing = append(missing, k.name)
			}
		}
		if len(missing) == 0 {
			return s
		}
		time.Sleep(500 * time.Millisecond)
	}
	t.Fatalf("timed out waiting for groups %v", missing)
	return watch.Sight{}
}

func createFilled(ctx context.Context, c *kafkatest.Cluster, topic string) {
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic}))
	timestamps := make([]time.Time, kindRecords)
	for i := range timestamps {
		timestamps[i] = time.Now()
	}
	_, err := c.Produce(ctx, topic, 0, 10, timestamps...)
	c.Must(err)
}

// Every tested group type must be documented.
func TestTableHasARowForEachKind(t *testing.T) {
	text, err := os.ReadFile("../../../docs/reference/platforms.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range allKinds() {
		if !strings.Contains(string(text), "\n| "+k.name+" |") {
			t.Errorf("no row for %s", k.name)
		}
	}
}
