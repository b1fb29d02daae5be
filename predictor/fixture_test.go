package predictor_test

import (
	"math"
	"sort"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/reporttest"
)

const (
	second = model.Millis(1000)
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
)

const (
	kib = model.Bytes(1024)
	mib = 1024 * kib
	gib = 1024 * mib
)

// fixture is one partition and its groups. Tests set its fields and then poll; unlike simulation,
// it applies no retention. Times, written t, are relative to epoch.
type fixture struct {
	t             *testing.T
	pred          *predictor.Predictor
	rules         predictor.Rules
	settings      model.Settings
	checkInterval model.Millis
	offsetsCheck  model.Millis
	poll          model.Millis
	id            model.TopicID

	start, end model.Offset
	// first is the first offset that compaction has left.
	first model.Offset
	// maxTimestamp gives the largest timestamp up to an offset, which is what ListOffsets searches.
	maxTimestamp func(model.Offset) model.Instant
	recordSize   model.Bytes // 0 if sizes are denied
	groups       map[string]*fakeGroup
	editSnapshot func(*model.Snapshot) // applied to each snapshot; may be nil

	now    model.Instant
	report *forecast.Report
}

// fakeGroup is a group of a fixture.
type fakeGroup struct {
	state, proto string
	committed    model.Offset
	epoch        int32 // of the commit
	noCommit     bool
	unlisted     bool // absent from ListGroups
	kind         model.GroupKind
	subscribed   map[string]bool
	unfinished   model.Maybe[model.Offset] // share groups only
}

const pollInterval = 30 * second

// newFixture returns an empty log without groups. Records have 100 bytes, and timestamps a second
// apart from t=0.
func newFixture(t *testing.T, s model.Settings) *fixture {
	return newFixtureWithPoll(t, s, pollInterval)
}

func newFixtureWithPoll(t *testing.T, s model.Settings, poll model.Millis) *fixture {
	return &fixture{
		t: t, settings: s, checkInterval: 300 * second, poll: poll, id: model.TopicID{1}, recordSize: 100,
		pred:         predictor.New(predictor.Config{Poll: poll}),
		maxTimestamp: evenTimestamps(0, second), groups: map[string]*fakeGroup{},
	}
}

// evenTimestamps dates offset 0 at t and each further offset gap later.
func evenTimestamps(t, gap model.Millis) func(model.Offset) model.Instant {
	return func(o model.Offset) model.Instant { return epoch.Add(t + gap*model.Millis(o)) }
}

// sameTimestamp dates every record at t.
func sameTimestamp(t model.Millis) func(model.Offset) model.Instant {
	return func(model.Offset) model.Instant { return epoch.Add(t) }
}

// addGroup adds a Stable classic consumer group.
func (s *fixture) addGroup(name string, committed model.Offset) *fakeGroup {
	r := &fakeGroup{state: "Stable", proto: "consumer", committed: committed, kind: model.KindClassic}
	s.groups[name] = r
	return r
}

// maxLookupRounds detects endless lookups. It exceeds what a bisection or one lookup per segment
// needs.
const maxLookupRounds = 200

// pollAt polls at t, serves all timestamp lookups and returns the report.
func (s *fixture) pollAt(t model.Millis) *forecast.Report {
	s.observe(t)
	s.report = s.pred.Report(s.now)
	return s.report
}

// observe polls at t, serves all timestamp lookups and returns the number of lookup rounds.
func (s *fixture) observe(t model.Millis) (rounds int) {
	s.now = epoch.Add(t)
	s.pred.Observe(s.snapshot(), s.rules)
	for ; ; rounds++ {
		lookups := s.pred.Lookups(10)
		if len(lookups) == 0 {
			return rounds
		}
		if rounds == maxLookupRounds {
			s.t.Errorf("at %v the lookups do not terminate", t.Duration())
			return rounds
		}
		var results []model.LookupResult
		for _, q := range lookups {
			results = append(results, s.lookUp(q))
		}
		s.pred.Learn(results)
	}
}

// pollRange polls throughout [from, to] and calls set before each poll.
func (s *fixture) pollRange(from, to model.Millis, set func(t model.Millis)) {
	for t := from; t <= to; t += s.poll {
		set(t)
		s.pollAt(t)
	}
}

func (s *fixture) lookUp(q model.TimestampLookup) model.LookupResult {
	a := model.LookupResult{TimestampLookup: q, Asked: s.now}
	from := s.oldest()
	n := sort.Search(int(s.end-from), func(i int) bool { return s.maxTimestamp(from+model.Offset(i)) >= q.At })
	if o := from + model.Offset(n); o < s.end {
		a.OffsetAndTimestamp = model.OffsetAndTimestamp{Offset: o, Timestamp: s.maxTimestamp(o), Found: true}
	}
	return a
}

func (s *fixture) snapshot() *model.Snapshot {
	snap := &model.Snapshot{
		Started: s.now, At: s.now, Reached: true,
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true,
			Settings: model.ReadAt(model.BrokerSettings{CheckInterval: s.checkInterval, OffsetsRetention: 7 * day, OffsetsCheck: s.offsetsCheck}, s.now)}},
		Topics: map[string]model.Topic{"t": {Name: "t", Partitions: 1, ID: s.id,
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(s.settings, s.now)}}},
		Partitions: model.PartitionsOf(s.partition()),
		Groups:     map[string]model.Group{},
	}
	for name, r := range s.groups {
		if r.unlisted {
			continue
		}
		g := model.Group{Name: name, Kind: r.kind, State: r.state, ProtocolType: r.proto, Subscribed: r.subscribed,
			OffsetsRead: model.ReadAt(struct{}{}, s.now), Offsets: &model.Offsets{}}
		if !r.noCommit {
			g.Offsets.Put(key, model.ReadAt(model.Commit{Offset: r.committed, LeaderEpoch: r.epoch, Unfinished: r.unfinished}, s.now))
		}
		snap.Groups[name] = g
	}
	if s.editSnapshot != nil {
		s.editSnapshot(snap)
	}
	return snap
}

func (s *fixture) partition() model.Partition {
	p := model.Partition{Key: key, TopicID: s.id, Leader: 1, LeaderKnown: true,
		LogStart: model.ReadAt(s.start, s.now), End: model.ReadAt(s.end, s.now)}
	if s.recordSize > 0 {
		size := model.SizeRead{Bytes: s.recordSize * model.Bytes(s.end-s.start), EndBefore: s.end, EndAfter: s.end, LogStart: s.start, Still: true}
		p.Size = model.ReadAt(size, s.now)
	}
	if o := s.oldest(); o < s.end {
		p.Oldest = model.ReadAt(model.OffsetAndTimestamp{Offset: o, Timestamp: s.maxTimestamp(o), Found: true}, s.now)
	}
	return p
}

// oldest returns the offset of the first remaining record.
func (s *fixture) oldest() model.Offset { return max(s.start, s.first) }

// forecast returns the group's forecast from the last report.
func (s *fixture) forecast(group string) checkedForecast {
	s.t.Helper()
	for _, f := range reporttest.Pairs(s.report) {
		if f.Key.Group == group {
			return checkedForecast{s.t, f}
		}
	}
	s.t.Fatalf("at %v there is no forecast for %s", s.now, group)
	return checkedForecast{}
}

// checkedForecast is a forecast with assertion methods.
type checkedForecast struct {
	t *testing.T
	forecast.Pair
}

// wantBetween checks that got is in [epoch+from, epoch+to].
func (f checkedForecast) wantBetween(what string, got model.Maybe[model.Instant], from, to model.Millis) {
	f.t.Helper()
	at, ok := got.Get()
	switch {
	case !ok:
		f.t.Errorf("%s is unknown, want %v to %v (%+v)", what, from.Duration(), to.Duration(), f.Quality.Reason)
	case at < epoch.Add(from) || at > epoch.Add(to):
		f.t.Errorf("%s at t=%v, want %v to %v", what, at.Sub(epoch).Duration(), from.Duration(), to.Duration())
	}
}

func (f checkedForecast) wantNever(what string, got model.Maybe[model.Instant]) {
	f.t.Helper()
	if at, ok := got.Get(); !ok || at != model.Forever {
		f.t.Errorf("%s is %v (known %v), want never", what, at, ok)
	}
}

func (f checkedForecast) wantLagAndLost(lag model.Offset, lost int64) {
	f.t.Helper()
	if got, ok := f.Lag().Get(); !ok || got != lag {
		f.t.Errorf("lag is %v (known %v), want %v", got, ok, lag)
	}
	if f.Losses.Lost != lost {
		f.t.Errorf("%d offsets counted as lost, want %d", f.Losses.Lost, lost)
	}
}

// wantUsed checks the used ratio to within 1 %.
func (f checkedForecast) wantUsed(want float64) {
	f.t.Helper()
	if got, ok := f.Backlog.Used.Get(); !ok || math.Abs(got-want) > 0.01*want {
		f.t.Errorf("used ratio is %v (known %v), want %v", got, ok, want)
	}
}

func (f checkedForecast) wantState(want forecast.State) {
	f.t.Helper()
	if got, ok := f.State.Get(); !ok || got != want {
		f.t.Errorf("state is %v (known %v), want %v", got, ok, want)
	}
}

func (f checkedForecast) wantNotLost() {
	f.t.Helper()
	if got, _ := f.State.Get(); got == forecast.Lost {
		f.t.Error("state is lost")
	}
}

// wantUnknown checks that the loss time is unknown for the given reason.
func (f checkedForecast) wantUnknown(want forecast.Reason) {
	f.t.Helper()
	if got, ok := f.Quality.Reason.Get(); !ok || got != want {
		f.t.Errorf("reason is %v (known %v), want %v", got, ok, want)
	}
	if f.AtItsRate.At.IsKnown() || f.AtItsRate.Earliest.IsKnown() || f.AtItsRate.Latest.IsKnown() {
		f.t.Errorf("loss %v, earliest %v, latest %v, want all unknown", f.AtItsRate.At, f.AtItsRate.Earliest, f.AtItsRate.Latest)
	}
}
