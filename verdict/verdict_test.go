package verdict_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// summary writes a verdict as "severity risk cause time-left alerts".
func summary(v verdict.Verdict, now model.Instant) string {
	left := "unknown"
	if at, ok := v.Deadline.Get(); at == model.Forever {
		left = "never"
	} else if ok {
		left = strings.TrimSuffix(at.Sub(now).Duration().String(), "0s")
	}
	words := []string{string(v.Severity), string(v.Risk), string(v.Cause), left}
	for _, a := range v.Alerts {
		words = append(words, string(a.Name))
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

func TestVerdicts(t *testing.T) {
	for name, test := range map[string]struct {
		arrange  func(*cluster)
		want     string
		says     []string
		pageSays string // The message has no room for this.
		expiry   bool
	}{
		"healthy":        {arrange: func(*cluster) {}, want: "never"},
		"a distant loss": {arrange: func(c *cluster) { c.stop(2 * day) }, want: "retention no_members 48h0m"},
		"a near loss":    {arrange: func(c *cluster) { c.stop(20 * hour) }, want: "warning retention no_members 20h0m LossPredicted"},
		"a stopped group": {
			arrange: func(c *cluster) { c.stop(3 * hour).Backlog.Used = model.Known(0.98) }, want: "critical retention no_members 3h0m LossPredicted HalfUsed",
			says: []string{"It has stopped, and will lose records of this topic. It has no members.", "retention.ms (7d)", "--entity-name orders --add-config 'retention.ms=1814400000'"},
		},
		"a short retention pages later": {
			arrange: func(c *cluster) { c.stop(2 * hour).Log.Lifetime = model.Known(6 * hour) }, want: "warning retention no_members 2h0m LossPredicted",
		},
		"one offset may be a marker": {
			arrange: func(c *cluster) { c.stop(hour).Backlog.Offsets = offsets(1) }, want: "warning retention no_members 1h0m LossPredicted", says: []string{"transaction marker"},
		},
		"a slow group": {
			arrange: func(c *cluster) { c.lag(c.in(hour)) }, want: "critical retention slow 1h0m LossPredicted",
			says: []string{"Its backlog is on partition 0, where it reads 10 of the 50 records written each second, and retention.ms is 7d."},
		},
		"a fast group with a backlog": {
			arrange: func(c *cluster) { c.lag(c.in(hour)).Pace.RecentRead = model.Known(1234.0) }, want: "critical retention slow 1h0m LossPredicted",
			says: []string{"where it reads 1,200 records each second, and is catching up"},
		},
		"a stalled group": {
			arrange: func(c *cluster) {
				f := c.lag(c.in(hour))
				f.State, f.Status = model.Known(forecast.Stalled), forecast.StatusStopped
			},
			want: "critical retention stalled 1h0m LossPredicted",
		},
		"an open transaction": {
			arrange: func(c *cluster) {
				f := c.lag(c.in(hour))
				f.State, f.Backlog.OpenTransaction = model.Known(forecast.Stalled), true
			},
			want: "critical retention open_transaction 1h0m LossPredicted", says: []string{"last stable offset"},
		},
		"lag above half of the retention": {
			arrange: func(c *cluster) { c.lag(never()).Backlog.Used = model.Known(0.6) }, want: "warning retention_used slow never HalfUsed", says: []string{"over 50% of retention.ms"},
		},
		"a batch job on schedule": {
			arrange: func(c *cluster) {
				f := c.lag(never())
				f.State, f.Backlog.Used = model.Known(forecast.Batch), model.Known(0.6)
			}, want: "never",
		},
		"offsets expire before the records": {
			arrange: func(c *cluster) { c.stop(2 * day).Expiry.At = c.in(3 * hour) }, want: "critical offsets_expire no_members 3h0m LossPredicted", expiry: true,
			says: []string{"whatever the retention", "Start its consumers before the deadline."},
		},
		"offsets expire just before the records": {
			arrange: func(c *cluster) { c.stop(4 * hour).Expiry.At = c.in(3 * hour) }, want: "critical offsets_expire no_members 3h0m LossPredicted", expiry: true,
			pageSays: "also be deleted soon by retention.ms",
			says:     []string{"Start its consumers before the deadline.", "'retention.ms=1814400000'\n2. "},
		},
		"an operator rewound the stopped group": {
			arrange: func(c *cluster) {
				f := c.stop(2 * day)
				f.Expiry.At, f.State, f.Status = c.in(hour), model.Known(forecast.Rewound), forecast.StatusActive
			},
			want: "critical offsets_expire no_members 1h0m LossPredicted", expiry: true,
		},
		"retention reaches expired offsets": {
			arrange: func(c *cluster) { c.expire(c.stop(0)); c.pair().IfStopped.At = c.in(hour) }, want: "critical offsets_expired no_members 1h0m LossPredicted", expiry: true,
			says: []string{"'retention.ms=1814400000'\n2. ", "Do not start or restart it", "recover 'billing'"},
		},
		"an idle offset of a running group expires": {
			arrange: func(c *cluster) { c.pair().Expiry.At = c.in(hour) }, want: "warning offsets_expire 1h0m LossPredicted",
		},
		"offsets expire first, in days": {
			arrange: func(c *cluster) { c.stop(6 * day).Expiry.At = c.in(5 * day) }, want: "offsets_expire no_members 120h0m", expiry: true,
		},
		"offsets expire just after the records": {
			arrange: func(c *cluster) { c.stop(hour).Expiry.At = c.in(2 * hour) }, want: "critical retention no_members 1h0m LossPredicted", expiry: true,
			says: []string{"offsets also expire soon"},
		},
		"offsets are kept for an hour": {
			arrange: func(c *cluster) {
				c.stop(6 * day).Expiry.At = c.in(50 * minute)
				c.report.Groups["billing"] = forecast.GroupOutlook{OffsetsRetention: hour}
			},
			want: "offsets_expire no_members 50m", expiry: true,
		},
		"the group looks unused": {
			arrange: func(c *cluster) { f := c.stop(2 * day); f.Expiry.At, f.Position.LooksUnused = c.in(hour), true },
			want:    "warning offsets_expire no_members 1h0m LossPredicted",
		},
		"offsets expire with nothing unread": {
			arrange: func(c *cluster) {
				f := c.stop(0)
				f.Backlog.Offsets, f.AtItsRate.At, f.Expiry.At = offsets(0), never(), c.in(hour)
			},
			want: "warning offsets_expire no_members 1h0m LossPredicted",
		},
		"an abandoned group's offsets expire": {
			arrange: func(c *cluster) {
				f := c.stop(2 * day)
				f.Status, f.Expiry.At, f.Unconsumed.Deadline = forecast.StatusAbandoned, c.in(hour), f.AtItsRate.At
			},
			want: "warning offsets_expire abandoned 1h0m LossPredicted",
		},
		"the expiry is unknown": {
			arrange: func(c *cluster) { c.stop(2 * day).Expiry.At = model.Maybe[model.Instant]{} }, want: "retention no_members 48h0m",
		},
		"a reading group that only commits": {arrange: func(c *cluster) { c.lag(never()).Expiry.At = c.in(7 * day) }, want: "never"},
		"expired offsets": {
			arrange: func(c *cluster) { c.expire(c.stop(0)); c.expire(&c.report.Pairs[1]) }, want: "critical offsets_expired no_members 72h0m LossPredicted", expiry: true,
			says: []string{"Do not start or restart it", "recover 'billing'"},
		},
		"unread tombstones": {
			arrange: func(c *cluster) {
				f := c.lag(never())
				f.Backlog.TombstonesExpire, f.Log.DeleteRetention = c.in(minute), model.Known(day)
			},
			want: "warning tombstones slow 1m LossPredicted", says: []string{"A higher delete.retention.ms does not keep"},
		},
		"tombstones with time to spare": {
			arrange: func(c *cluster) {
				f := c.lag(never())
				f.Backlog.TombstonesExpire, f.Log.DeleteRetention = c.in(day/5+minute), model.Known(day)
			}, want: "never",
		},
		"tombstones do not hide a loss": {
			arrange: func(c *cluster) {
				f := c.stop(hour)
				f.Backlog.TombstonesExpire, f.Log.DeleteRetention = c.in(minute), model.Known(day)
			},
			want: "critical retention no_members 1h0m LossPredicted",
		},
		"a reset to latest": {
			arrange: func(c *cluster) { c.skip(c.pair(), 707, 5*minute) }, want: "critical skipped_records reset 5m RecordsLost LossPredicted",
			says: []string{"has deleted about 710 offsets", "past about 65,000 records", "retention.ms=1814400000'\n2. ", "recover 'billing' --rewind"},
		},
		"a jump after an expiry": {
			arrange: func(c *cluster) { c.skip(c.pair(), 0, 3*day).Expired = true }, want: "critical skipped_records reset 72h0m RecordsLost LossPredicted",
			says: []string{"After its offsets expired, it jumped past about 65,000 records", "Do not restart it", "--rewind"},
		},
		"a rewound group": {
			arrange: func(c *cluster) { c.skip(c.pair(), 707, 5*minute).Rewound = true }, want: "critical lost never RecordsLost",
		},
		"an operator moved the group": {
			arrange: func(c *cluster) { c.skip(c.pair(), 0, hour); c.pair().Losses.Last = model.Maybe[model.Instant]{} }, want: "skipped_records reset 1h0m",
		},
		"a group that keeps losing": {
			arrange: func(c *cluster) { c.fallBehind(4 * minute).Losses.Last = c.in(-hour) }, want: "critical next_deletion no_members 4m RecordsLost HalfUsed",
			says: []string{"Do not start or restart it", "recover 'billing'"},
		},
		"a losing group's offsets expire first": {
			arrange: func(c *cluster) { f := c.fallBehind(2 * day); f.Losses.Last, f.Expiry.At = c.in(-hour), c.in(hour) },
			want:    "critical offsets_expire no_members 1h0m RecordsLost HalfUsed", expiry: true, says: []string{"has deleted records that it had not read", "Kafka will forget its offsets", "Do not start or restart it", "recover 'billing'"},
		},
		"a distant expiry does not replace an unknown deletion": {
			arrange: func(c *cluster) {
				f := c.fallBehind(0)
				f.Losses.Last, f.Expiry.At = c.in(-hour), c.in(6*day)
				clear(c.report.Partitions)
			},
			want: "critical next_deletion no_members unknown RecordsLost HalfUsed", expiry: true, says: []string{"recover 'billing'"},
		},
		"a losing group loses another partition first": {
			arrange: func(c *cluster) {
				c.fallBehind(2 * day).Losses.Last = c.in(-hour)
				c.report.Pairs[1].Backlog.Offsets, c.report.Pairs[1].AtItsRate.At = offsets(9), c.in(hour)
			},
			want: "critical next_deletion no_members 1h0m RecordsLost HalfUsed",
		},
		"found below the log start": {
			arrange: func(c *cluster) { c.fallBehind(4 * minute) }, want: "critical next_deletion no_members 4m LossPredicted HalfUsed",
		},
		"an old offset on an empty partition": {
			arrange: func(c *cluster) { f := c.fallBehind(4 * minute); f.Backlog.Offsets = offsets(0) }, want: "next_deletion no_members never",
		},
		"an abandoned group loses records": {
			arrange: func(c *cluster) {
				f := c.fallBehind(4 * minute)
				f.Status, f.Losses.Last, f.Unconsumed = forecast.StatusAbandoned, c.in(0), forecast.Unconsumed{Deadline: f.AtItsRate.At, Deleted: true}
			},
			want: "warning next_deletion abandoned 4m NotConsumed", says: []string{"--describe --group 'billing'"},
		},
		"a replica is ahead": {
			arrange: func(c *cluster) { c.lag(never()).Backlog.FailoverExposed = offsets(9) }, want: "warning failover slow unknown FailoverExposed",
		},
		"an unreadable partition": {
			arrange: func(c *cluster) { c.hide(forecast.Unreadable) }, want: "unknown unknown ForecastMissing", says: []string{"reason unreadable"},
		},
		"an unreadable partition beside a loss": {
			arrange: func(c *cluster) {
				c.stop(hour)
				c.report.Pairs[1] = forecast.Pair{Key: c.report.Pairs[1].Key, Quality: forecast.Quality{Reason: model.Known(forecast.Stale)}}
			},
			want: "critical retention no_members 1h0m LossPredicted ForecastMissing",
		},
		"an unreadable group": {
			arrange: func(c *cluster) {
				c.report.Pairs, c.report.UnknownGroups = nil, map[string]forecast.Reason{"billing": forecast.Unreadable}
			},
			want: "unknown unknown ForecastMissing",
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t)
			test.arrange(c)
			v := c.after(0)
			if got := summary(v, c.now); got != test.want || v.Expiry.IsKnown() != test.expiry {
				t.Errorf("got %q with expiry %v, want %q", got, v.Expiry, test.want)
			}
			if (v.Decision == nil) != (v.Risk == verdict.NoRisk) {
				t.Errorf("risk %q has the text %v", v.Risk, wording.Of(v.Decision))
			}
			if what := wording.Of(v.Decision).What; !strings.Contains(what, test.pageSays) {
				t.Errorf("the status page lacks %q: %s", test.pageSays, what)
			}
			for _, part := range test.says {
				text := wording.Of(v.Decision)
				if said := wording.Message(v.Decision, shell.NoLogin) + text.What + text.Steps.MessageSuffix(shell.NoLogin); !strings.Contains(said, part) {
					t.Errorf("the message and its steps lack %q: %s", part, said)
				}
			}
		})
	}
}

func TestOverrides(t *testing.T) {
	for overrides, want := range map[string]string{
		"[{group: bill}]": "critical ",
		"[{group: bill.*, page: 1h, owner: payments}]":                           "warning payments",
		"[{topic: orders, used: 0.9}, {group: billing, owner: payments}]":        "critical payments",
		"[{topic: orders, severity: info}]":                                      "info ",
		"[{topic: other, severity: info}, {group: billing, warn: 2h, page: 1h}]": " ",
		"[{group: billing, owner: 'team-{{ $labels.topic | toUpper }}'}]":        "critical team-ORDERS",
	} {
		c := newCluster(t)
		c.configure(overrides)
		c.stop(3 * hour)
		if v := c.after(0); fmt.Sprint(v.Severity, " ", v.Owner) != want {
			t.Errorf("%s gives %q and %q, want %q", overrides, v.Severity, v.Owner, want)
		}
	}
}

// The group has stopped on two topics, and the lag has used some share of the retention.
func TestTheSuggestedRetentionEndsEveryAlert(t *testing.T) {
	for _, retention := range []model.Millis{minute, 50 * minute, 6 * hour, day, 7 * day, 90 * day} {
		for _, used := range []float64{0.51, 0.85, 1, 1.9} {
			for _, limit := range []float64{0.2, 0.5, 0.9} {
				c := newCluster(t)
				c.configure(fmt.Sprintf("[{group: billing, used: %v}]", limit))
				age := model.Millis(used * float64(retention))
				keep := func(retention model.Millis) {
					f := c.stop(max(0, retention-age))
					f.Backlog.Used, f.Log.RetentionMs, f.Log.Lifetime = model.Known(float64(age)/float64(retention)), model.Known(retention), model.Known(retention)
					c.report.Pairs = c.report.Pairs[:1]
				}
				keep(retention)
				c.after(0)
				keep(retention)
				before := c.after(20 * minute)
				if len(before.Alerts) == 0 {
					continue
				}
				_, value, _ := strings.Cut(wording.Of(before.Decision).Command, "retention.ms=")
				var raised model.Millis
				if _, err := fmt.Sscanf(value, "%d'", &raised); err != nil || raised%minute != 0 {
					t.Fatalf("%q is no round value: %v", value, err)
				}
				keep(raised)
				if v := c.after(0); len(v.Alerts) > 0 {
					t.Errorf("%v of %v at a threshold of %v, raised to %v: %s", used, retention, limit, raised, summary(v, c.now))
				}
			}
		}
	}
}

func TestRewindCoversTheWholeGroup(t *testing.T) {
	c := newCluster(t)
	c.report.Pairs = append(c.report.Pairs, caughtUp("refunds", 3))
	for i := range c.report.Pairs {
		c.skip(&c.report.Pairs[i], 1, 3*day)
	}
	c.report.Losses[1].Rewound = true
	const want = `printf '%s\n' orders,0,2000 refunds,3,2000 >reset.csv && ` +
		`kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group 'billing' --reset-offsets --from-file reset.csv --dry-run`
	if got := wording.RewindCommand(c.plan()); got != want {
		t.Error(got)
	}
	if len(c.last) != 2 || slices.ContainsFunc(c.last, func(v verdict.Verdict) bool { return !v.Decision.Plan.InGroup.Rewinds }) {
		t.Errorf("%+v", c.last)
	}
}

func TestALongCommandStaysOutOfTheMessage(t *testing.T) {
	c := newCluster(t)
	c.report.Pairs = nil
	for partition := range int32(200) {
		c.report.Pairs = append(c.report.Pairs, caughtUp("orders", partition))
		c.skip(&c.report.Pairs[partition], 1, hour)
	}
	command := wording.RewindCommand(c.plan())
	message := wording.Message(c.last[0].Decision, shell.NoLogin)
	if len(message) > 1000 || strings.Contains(message, "printf") || !strings.Contains(command, "orders,199,2000") {
		t.Error(message)
	}
}

func TestTheMostUrgentComesFirst(t *testing.T) {
	at := func(d model.Millis) model.Maybe[model.Instant] { return model.Known(start.Add(d)) }
	want := []verdict.Verdict{
		{Severity: critical, Deadline: at(hour)}, {Severity: critical, Deadline: never()}, {Severity: warning, Deadline: at(minute)},
		{Severity: alertconfig.Info}, {Deadline: at(day)}, {}, {Deadline: never()},
	}
	for i := range len(want) - 1 {
		if verdict.Compare(&want[i], &want[i+1]) >= 0 {
			t.Errorf("%+v is not before %+v", want[i], want[i+1])
		}
	}
}
