package stories

import (
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// followApp plays a story of the group app on the topic orders, and calls check at each poll from a time on.
func followApp(t *testing.T, text string, from model.Millis, check func(*player.Story, *engine.Result, *verdict.Verdict)) {
	t.Parallel()
	s, polls := player.New(), 0
	s.Exporter.FiguresUnchecked = true // The time left of a group that keeps skipping is not the subject here.
	s.Exporter.Polled = append(s.Exporter.Polled, func(r *engine.Result) {
		if s.Elapsed() >= from && !t.Failed() {
			polls++
			check(s, r, &r.Verdicts[0])
		}
	})
	if _, err := s.Play(strings.ReplaceAll(text, "; ", "\n")); err != nil || polls == 0 {
		t.Fatalf("%d polls: %v", polls, err)
	}
}

func TestTrend(t *testing.T) {
	tier.Run(t)
	const app = "topic orders partitions=2; group app orders; overrides [{group: app, max_lag: 15m}]; "
	const overtaken = "topic orders retention.ms=1h segment.ms=10m; group app orders"
	const inTurns = "topic orders partitions=4; group app orders; 1h stop app; 2h turns app 2m; "
	type trends = []verdict.Trend
	falling, catching, none := trends{verdict.FallingBehind}, trends{verdict.CatchingUp}, trends{verdict.NoTrend}
	for name, c := range map[string]struct {
		story   string
		from    model.Millis
		allowed trends
	}{
		"it keeps up":                      {app + "1h end", 0, none},
		"it stops":                         {app + "1h stop app; 2h end", 63 * sim.Minute, falling},
		"it hangs":                         {app + "1h read app 0; 2h end", 65 * sim.Minute, falling},
		"it reads half":                    {app + "1h read app 0.5; 3h end", 70 * sim.Minute, falling},
		"it holds its lag":                 {app + "1h stop app; 2h read app 1; 3h end", 125 * sim.Minute, none},
		"it restarts and reads twice":      {app + "1h stop app; 2h read app 2; 2h55m end", 122 * sim.Minute, catching},
		"it slows down and is cured":       {app + "1h read app 0.5; 3h read app 2; 3h50m end", 190 * sim.Minute, catching},
		"a burst drains":                   {app + "50m read app 6; 1h produce orders 0 12000; 1h38m end", 63 * sim.Minute, catching},
		"a burst of five minutes ends":     {app + "50m read app 6; 1h topic orders rate=30; 1h5m topic orders rate=1; 1h25m end", 67 * sim.Minute, slices.Concat(catching, none)},
		"a burst of half an hour ends":     {app + "50m read app 3; 1h topic orders rate=6; 1h30m topic orders rate=1; 2h10m end", 92 * sim.Minute, slices.Concat(catching, none)},
		"a burst ends and it gains slowly": {app + "50m read app 1.5; 1h topic orders rate=20; 1h3m topic orders rate=1; 2h end", 65 * sim.Minute, slices.Concat(catching, none)},
		"it catches up in turns":           {inTurns + "2h read app 3; 2h25m end", 122 * sim.Minute, slices.Concat(catching, none)},
		"one partition gets no turn":       {app + "1h stop app; 5h read app 4; 5h5m pause app 1; 6h end", 330 * sim.Minute, falling},
		"it falls behind in turns":         {inTurns + "2h read app 0.5; 3h end", 135 * sim.Minute, falling},
		"it commits rarely":                {app + "0s commit app 5m; 1h stop app; 3h read app 2; 4h30m end", 195 * sim.Minute, catching},
		"one partition stands still":       {app + "1h stop app; 3h read app 1.2; 3h30m pause app 1; 4h end", 220 * sim.Minute, falling},
		"it reads half and loses records":  {overtaken + "; 1h read app 0.5; 6h end", 70 * sim.Minute, falling},
		"it reads half and skips":          {overtaken + " latest; 1h read app 0.5; 6h end", 70 * sim.Minute, slices.Concat(falling, none)},
		"a job is punctual":                {app + "0s batch app 10m; 3h end", 41 * sim.Minute, none},
		"a job is overdue":                 {app + "0s batch app 10m; 1h55m stop app; 3h end", 130 * sim.Minute, falling},
	} {
		t.Run(name, func(t *testing.T) {
			followApp(t, c.story, c.from, func(s *player.Story, _ *engine.Result, v *verdict.Verdict) {
				trend, why := verdict.LagOf(v).Trend, wording.Of(v.Decision).Why
				if !slices.Contains(c.allowed, trend) || strings.Contains(why, "catching up") && trend != verdict.CatchingUp {
					t.Errorf("at %s the trend is %q, want %q. %s", judges.Clock(s.Elapsed()), trend, c.allowed, why)
				}
			})
		})
	}
}

func TestLagInTime(t *testing.T) {
	for name, text := range map[string]string{
		"a month's retention":  "topic orders retention.ms=30d; group app orders; 1h read app 0.5; 2h stop app; 3h read app 3; 5h end",
		"a slow topic":         "topic orders rate=0.1; group app orders; 1h read app 0.05; 2h read app 0; 3h end",
		"four producers pause": "topic orders transactional=4; group app orders lazy; 1h topic orders rate=0; 2h produce orders 0 4; 3h end",
		"an added partition":   "topic orders; group app orders; 1h topic orders partitions=2; 2h notice app; 3h end",
	} {
		t.Run(name, func(t *testing.T) {
			followApp(t, text, sim.Minute, func(s *player.Story, _ *engine.Result, v *verdict.Verdict) {
				got, known := verdict.LagOf(v).BehindBy().Get()
				want := judges.LongestWait(s.Cluster, s.Consumers[0])
				if !known || max(got-want, want-got) > 2*s.Poll+want/20 {
					t.Errorf("at %s the lag is %+v, want %s", judges.Clock(s.Elapsed()), verdict.LagOf(v), judges.Clock(want))
				}
			})
		})
	}
}

func TestLagIsPartialIfNoPollSawThePartitionAppear(t *testing.T) {
	const text = "topic orders; group app orders; 0s topic orders partitions=2; 1h exporter start; 2h end"
	followApp(t, text, 0, func(s *player.Story, _ *engine.Result, v *verdict.Verdict) {
		watchedFor := s.Elapsed() - sim.Hour // The records that have arrived since then give a lower bound.
		if lag := verdict.LagOf(v); !lag.Partial || lag.BehindBy().Or(0) > watchedFor {
			t.Errorf("at %s the lag is %+v", judges.Clock(s.Elapsed()), lag)
		}
	})
}

func TestTheReportSaysThatAPartialLagIsALowerBound(t *testing.T) {
	transcript, err := player.New().Play("topic orders\ngroup app orders\n0s topic orders partitions=2\n1h exporter start\n2h report\n2h end\n")
	if err != nil || !strings.Contains(transcript, " is at least 59m behind") {
		t.Errorf("%v:\n%s", err, transcript)
	}
}

func TestResetOrAddedPartitionIsNoPeakInARate(t *testing.T) {
	const text = "topic orders; group app orders; 0s read app 2; 1h replay app; 1h1m read app 2; 2h shift app 100000; 2h1m read app 2; " +
		"3h topic orders partitions=2; 3h5m notice app; 4h end"
	followApp(t, text, sim.Minute, func(s *player.Story, r *engine.Result, _ *verdict.Verdict) {
		for _, f := range r.Report.All() {
			outlook, _ := r.Report.Outlook(f.Key.PartitionKey)
			if read, written := verdict.ReadRate(r.Report, f).Or(0), outlook.WriteRate.Or(1); read < 0 || read > 2.2 || written < 0.9 || written > 1.1 {
				t.Errorf("at %s, %v reads %v of %v records a second", judges.Clock(s.Elapsed()), f.Key, read, written)
			}
		}
	})
}

func TestVisitorCannotPageFromTheStart(t *testing.T) {
	followApp(t, "topic orders; 1h group app orders latest; 1h2m stop app; 2h end", 63*sim.Minute, func(s *player.Story, _ *engine.Result, v *verdict.Verdict) {
		if len(v.Alerts) > 0 || verdict.MayPage(v) {
			t.Errorf("at %s it has %d alerts, and may page: %t", judges.Clock(s.Elapsed()), len(v.Alerts), verdict.MayPage(v))
		}
	})
}
