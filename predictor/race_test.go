package predictor_test

import (
	"fmt"
	"math"
	"math/rand"
	"os"
	"slices"
	"sort"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/kafkalog"
	"kafka-retention-exporter/test/helpers/reporttest"
	"kafka-retention-exporter/test/helpers/tier"
)

// race simulates a consumer against retention for days, at production scale: polls every 30 s and
// retention checks every five minutes.
type race struct {
	retention, segment, commit model.Millis
	size                       model.Bytes
	length                     model.Millis
	// produce and read give the produce rate and the group's capacity at t, in records per second.
	produce, read func(t model.Millis) float64
	noise         float64      // relative standard deviation of the capacity, redrawn every ten minutes
	firstPoll     model.Millis // time of the first poll

	log             *kafkalog.Log
	batches         []model.OffsetAndTimestamp // base offset and timestamp of each
	now             model.Instant
	committedOffset model.Offset
	consumed        float64
	speed           float64
	pred            *predictor.Predictor
	forecasts       []raceForecast
	checks          []raceCheck
	random          *rand.Rand
	lastCommit      model.Instant
	fraction        float64
}

// raceForecast is the forecast of one poll.
type raceForecast struct {
	at        model.Instant
	committed model.Offset
	end       model.Offset
	forecast.Pair
}

// raceCheck holds the log start and the committed offset after a retention check.
type raceCheck struct {
	at               model.Instant
	start, committed model.Offset
}

const raceTick = 10 * second

// alertMargin is how far beyond its threshold the time left must be for an alert to end.
const alertMargin = 1.3

func (r *race) run(t *testing.T, seed int64) {
	r.random = rand.New(rand.NewSource(seed))
	if r.commit == 0 {
		r.commit = raceTick
	}
	set := settings(r.retention, -1, r.segment)
	if r.size > 0 {
		set = settings(-1, r.size, r.segment)
	}
	r.log, r.now, r.speed = kafkalog.NewLog(set, epoch), epoch, 1
	r.pred = predictor.New(predictor.Config{Poll: pollInterval})
	shift := model.Millis(r.random.Intn(30)) * raceTick
	for ; r.now < epoch.Add(r.length); r.now = r.now.Add(raceTick) {
		since := r.now.Sub(epoch)
		r.arrive(t, since)
		if since%(300*second) == shift {
			r.log.SetHighWatermark(r.log.End())
			r.log.CheckRetention(r.now)
			r.checks = append(r.checks, raceCheck{r.now, r.log.Start(), r.committedOffset})
		}
		r.consume(since)
		if since%pollInterval == 0 && since >= r.firstPoll {
			r.poll(set)
		}
	}
}

func (r *race) arrive(t *testing.T, since model.Millis) {
	r.fraction += r.produce(since) * float64(raceTick) / 1000
	n := model.Offset(r.fraction)
	if n == 0 {
		return
	}
	r.fraction -= float64(n)
	end := r.log.End()
	r.batches = append(r.batches, model.OffsetAndTimestamp{Offset: end, Timestamp: r.now, Found: true})
	err := r.log.Append(r.now, kafkalog.Batch{Base: end, Last: end + n - 1, Size: 1000 * model.Bytes(n), MaxTimestamp: r.now, HasTimestamp: true})
	if err != nil {
		t.Fatal(err)
	}
	r.log.SetHighWatermark(r.log.End())
}

func (r *race) consume(since model.Millis) {
	if since%(10*minute) == 0 {
		r.speed = max(0.05, 1+r.noise*r.random.NormFloat64())
	}
	r.consumed = max(r.consumed, float64(r.log.Start()))
	r.consumed = min(float64(r.log.End()), r.consumed+r.speed*r.read(since)*float64(raceTick)/1000)
	if r.now.Sub(r.lastCommit) >= r.commit && model.Offset(r.consumed) > r.committedOffset {
		r.committedOffset, r.lastCommit = model.Offset(r.consumed), r.now
	}
}

func (r *race) poll(set model.Settings) {
	start, end := r.log.Start(), r.log.End()
	snap := &model.Snapshot{
		Started: r.now, At: r.now, Reached: true,
		Brokers: map[model.BrokerID]model.Broker{1: {ID: 1, Up: true,
			Settings: model.ReadAt(model.BrokerSettings{CheckInterval: 300 * second, OffsetsRetention: 7 * day}, r.now)}},
		Topics: map[string]model.Topic{"t": {Name: "t", Partitions: 1, ID: model.TopicID{1},
			Settings: map[model.BrokerID]model.Read[model.Settings]{1: model.ReadAt(set, r.now)}}},
		Partitions: model.PartitionsOf(model.Partition{Key: key, TopicID: model.TopicID{1}, Leader: 1, LeaderKnown: true,
			LogStart: model.ReadAt(start, r.now), End: model.ReadAt(end, r.now),
			Size:   model.ReadAt(model.SizeRead{Bytes: r.log.Size(), EndBefore: end, EndAfter: end, LogStart: start, Still: true}, r.now),
			Oldest: r.oldest(),
		}),
		Groups: map[string]model.Group{"g": {Name: "g", Kind: model.KindClassic, State: "Stable", ProtocolType: "consumer",
			OffsetsRead: model.ReadAt(struct{}{}, r.now),
			Offsets:     model.OffsetsOf(map[model.PartitionKey]model.Read[model.Commit]{key: model.ReadAt(model.Commit{Offset: r.committedOffset}, r.now)})}},
	}
	r.pred.Observe(snap, predictor.Rules{})
	rounds := 3
	if len(r.forecasts) == 0 {
		rounds = 200
	}
	for range rounds {
		lookups := r.pred.Lookups(10)
		if len(lookups) == 0 {
			break
		}
		var results []model.LookupResult
		for _, q := range lookups {
			results = append(results, r.lookUp(q))
		}
		r.pred.Learn(results)
	}
	for _, f := range reporttest.Pairs(r.pred.Report(r.now)) {
		r.forecasts = append(r.forecasts, raceForecast{r.now, r.committedOffset, end, f})
	}
}

func (r *race) oldest() model.Read[model.OffsetAndTimestamp] {
	i := sort.Search(len(r.batches), func(i int) bool { return r.batches[i].Offset >= r.log.Start() })
	if i == len(r.batches) {
		return model.Read[model.OffsetAndTimestamp]{}
	}
	return model.ReadAt(r.batches[i], r.now)
}

func (r *race) lookUp(q model.TimestampLookup) model.LookupResult {
	a := model.LookupResult{TimestampLookup: q, Asked: r.now}
	first := sort.Search(len(r.batches), func(i int) bool { return r.batches[i].Offset >= r.log.Start() })
	i := first + sort.Search(len(r.batches)-first, func(i int) bool { return r.batches[first+i].Timestamp >= q.At })
	if i < len(r.batches) {
		a.OffsetAndTimestamp = r.batches[i]
	}
	return a
}

// loss returns the first time after at when the log start passed the committed offset, or false if
// it never did.
func (r *race) loss(at model.Instant) (model.Instant, bool) {
	i := sort.Search(len(r.checks), func(i int) bool { return r.checks[i].at > at })
	for ; i < len(r.checks); i++ {
		if r.checks[i].start > r.checks[i].committed {
			return r.checks[i].at, true
		}
	}
	return 0, false
}

// score summarizes the forecasts of a race.
type score struct {
	errors          [4][]float64 // relative errors, by time left: up to 0.1, 0.3, 1 and more retention periods
	missing         [4]int       // polls that forecast no loss although one followed
	unknown         map[forecast.Reason]int
	alarms          int // safe polls that forecast a loss within two retention periods
	safe            int // polls that no loss followed
	states          map[forecast.State]int
	flips           int // state changes
	flaps           int // times a loss forecast appeared
	pages           int
	falsePages      int // pages with no loss within twice the horizon
	covered, scored int
}

func (r *race) score() score {
	sc := score{states: map[forecast.State]int{}, unknown: map[forecast.Reason]int{}}
	var before forecast.State
	appeared, paging := false, false
	until := r.now
	for _, l := range r.forecasts {
		if first, ever := r.loss(epoch); ever && l.at > first {
			break // later polls belong to the same loss
		}
		state, _ := l.State.Get()
		sc.states[state]++
		if before != 0 && state != before {
			sc.flips++
		}
		before = state
		if state == forecast.Lost {
			appeared, paging = false, false
			continue
		}
		predicted, ok := l.AtItsRate.At.Get()
		if !ok {
			why, _ := l.Quality.Reason.Get()
			sc.unknown[why]++
			continue
		}
		near := predicted != model.Forever && predicted.Sub(l.at) < 2*r.retention
		if near && !appeared {
			sc.flaps++
		}
		// As for an alert, an estimate that wavers around the limit has not gone away.
		appeared = near || appeared && predicted != model.Forever && float64(predicted.Sub(l.at)) < alertMargin*float64(2*r.retention)
		actual, lost := r.loss(l.at)
		page := predicted != model.Forever && predicted.Sub(l.at) < r.retention/6
		if page && !paging {
			sc.pages++
			if !lost || actual.Sub(l.at) > r.retention/3 {
				sc.falsePages++
			}
		}
		paging = page
		if !lost {
			if until.Sub(l.at) > 2*r.retention {
				sc.safe++
				if near {
					sc.alarms++
				}
			}
			continue
		}
		left := actual.Sub(l.at)
		bin := slices.IndexFunc([]float64{0.1, 0.3, 1, math.Inf(1)}, func(edge float64) bool { return float64(left) <= edge*float64(r.retention) })
		if predicted == model.Forever {
			sc.missing[bin]++
			sc.errors[bin] = append(sc.errors[bin], 9.99)
		} else {
			sc.errors[bin] = append(sc.errors[bin], math.Abs(float64(predicted.Sub(actual)))/float64(left))
		}
		early, _ := l.AtItsRate.Earliest.Get()
		late, _ := l.AtItsRate.Latest.Get()
		sc.scored++
		if early <= actual && actual <= late {
			sc.covered++
		}
	}
	return sc
}

func quantile(v []float64, q float64) float64 {
	if len(v) == 0 {
		return math.NaN()
	}
	s := slices.Sorted(slices.Values(v))
	return s[int(q*float64(len(s)-1))]
}

func (s score) String() string {
	out := ""
	for i, name := range []string{"near", "mid", "far", "beyond"} {
		if len(s.errors[i]) > 0 {
			out += fmt.Sprintf("%s %.3f/%.3f (inf %d of %d)  ", name, quantile(s.errors[i], 0.5), quantile(s.errors[i], 0.9), s.missing[i], len(s.errors[i]))
		}
	}
	return out + fmt.Sprintf("unknown %v, false %d of %d, pages %d (%d false), flips %d, flaps %d, cover %d/%d, %v", s.unknown, s.alarms, s.safe, s.pages, s.falsePages, s.flips, s.flaps, s.covered, s.scored, s.states)
}

func constant(v float64) func(model.Millis) float64 { return func(model.Millis) float64 { return v } }

// daily returns a rate with a daily cycle around mean.
func daily(mean, swing float64) func(model.Millis) float64 {
	return func(t model.Millis) float64 {
		return mean * (1 - swing*math.Cos(2*math.Pi*float64(t%day)/float64(day)))
	}
}

// switchAt returns a rate that follows a before t and b from then on.
func switchAt(t model.Millis, a, b func(model.Millis) float64) func(model.Millis) float64 {
	return func(now model.Millis) float64 {
		if now < t {
			return a(now)
		}
		return b(now)
	}
}

// limits is the worst acceptable score.
type limits struct {
	far               float64 // p90 of the relative error, 0.3 to 1 retention periods before the loss
	flaps, falsePages int
}

// Each group's capacity varies by 20 % every ten minutes.
func TestConsumersRacingRetention(t *testing.T) {
	tier.Run(t)
	full := constant(1e6)
	for _, c := range []struct {
		name   string
		long   bool // full tier only
		race   race
		limits limits
	}{
		{"healthy", false, race{produce: daily(10, 0.7), read: full, length: 3 * day}, limits{flaps: 0}},
		{"healthy, commits every 10 min", false, race{produce: daily(10, 0.7), read: full, length: 3 * day, commit: 10 * minute}, limits{flaps: 1}},
		{"stops", false, race{produce: daily(10, 0.7), read: switchAt(2*day, full, constant(0)), length: 4 * day}, limits{far: 0.12, flaps: 1}},
		{"reads 95 percent", true, race{produce: constant(10), read: switchAt(2*day, full, constant(9.5)), length: 12 * day}, limits{flaps: 23}},
		{"reads 80 percent", true, race{produce: constant(10), read: switchAt(2*day, full, constant(8)), length: 8 * day}, limits{far: 0.6, flaps: 20}},
		{"reads 80 percent, day and night", true, race{produce: daily(10, 0.7), read: switchAt(2*day, full, constant(8)), length: 8 * day}, limits{far: 0.05, flaps: 20}},
		// Half an hour of reading in a day decides which deletion overtakes the group, and deletions
		// are 2 h apart.
		{"reads half", false, race{produce: daily(10, 0.7), read: switchAt(2*day, full, constant(5)), length: 4 * day}, limits{far: 0.25, flaps: 3}},
		{"reads half, commits every 10 min", true, race{produce: daily(10, 0.7), read: switchAt(2*day, full, constant(5)), length: 4 * day, commit: 10 * minute}, limits{far: 0.25, flaps: 2}},
		{"reads half, commits every hour", true, race{produce: daily(10, 0.7), read: switchAt(2*day, full, constant(5)), length: 4 * day, commit: hour}, limits{far: 0.3, flaps: 2}},
		{"barely keeps up", false, race{produce: daily(10, 0.7), read: constant(10.5), length: 4 * day}, limits{flaps: 1}},
		{"barely keeps up, retention of 6 h", true, race{retention: 6 * hour, produce: daily(10, 0.7), read: constant(10.5), length: 5 * day}, limits{flaps: 14}},
		{"stops for 16 h, then catches up", true, race{produce: daily(10, 0.7), read: switchAt(3*day, full, switchAt(3*day+16*hour, constant(0), constant(25))), length: 8 * day}, limits{flaps: 1}},
		{"stops for 22 h, then catches up slowly", true, race{produce: daily(10, 0.3), read: switchAt(3*day, full, switchAt(3*day+22*hour, constant(0), constant(13))), length: 8 * day}, limits{flaps: 4, falsePages: 1}},
		{"reads 80 percent, by size", true, race{size: 1000 * 864_000, produce: daily(10, 0.7), read: switchAt(2*day, full, constant(8)), length: 8 * day}, limits{far: 1, flaps: 20, falsePages: 8}},
		{"first polled after five days", false, race{produce: constant(10), read: switchAt(2*day, full, constant(8)), length: 6 * day, firstPoll: 5 * day}, limits{far: 0.5, flaps: 8}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.long && os.Getenv("KRE_FULL") == "" {
				t.Skip("full tier only: set KRE_FULL=1")
			}
			r := c.race
			if r.retention == 0 {
				r.retention = day
			}
			r.noise, r.segment = 0.2, 2*hour
			r.run(t, 1)
			s := r.score()
			t.Log(s)
			if far := s.errors[2]; len(far) > 0 && quantile(far, 0.9) > c.limits.far {
				t.Errorf("p90 error is %.3f of the time left, want %.3f", quantile(far, 0.9), c.limits.far)
			}
			if s.flaps > c.limits.flaps || s.falsePages > c.limits.falsePages {
				t.Errorf("a loss forecast appeared %d times, %d pages were false, want no more than %d and %d", s.flaps, s.falsePages, c.limits.flaps, c.limits.falsePages)
			}
		})
	}
}
