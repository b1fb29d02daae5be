package wording

import (
	"strings"
	"testing"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	day = 24 * 60 * minute
	// stoppedAt is 2027-01-15 01:00 UTC.
	stoppedAt = model.Instant(1_799_974_800_000)

	stopped    = "It has no members, and has made no progress since 2027-01-15 01:00 UTC. "
	doNotStart = "Do not start or restart it until the command below says so. "
	runRecover = `, run this and do what it says: kafka-retention-exporter recover 'billing' --kafka.brokers="$BOOTSTRAP"`
)

var (
	movesAnOffset = plan.StepKinds{Commits: true, Moves: true, Waits: true, OnlyBelowLogStart: true}
	rewinds       = plan.StepKinds{Commits: true, Rewinds: true}
)

// stoppedPage returns the decision for a stopped group that may be retired, and whose topic can be raised.
func stoppedPage() *verdict.Decision {
	raise := topicconfig.Change{Topic: "orders", Set: []topicconfig.Entry{topicconfig.RetentionMs.Entry(int64(6 * day))}}
	return &verdict.Decision{
		Alert: verdict.LossPredicted, Severity: alertconfig.Critical, Risk: verdict.Retention, Cause: verdict.NoMembers, HasDeadline: true,
		Evidence: verdict.Evidence{NoProgressSince: model.Known(stoppedAt)},
		Threat:   verdict.Threat{Deletion: &verdict.Deletion{Limits: topicconfig.Limits{Age: 2 * day, Size: topicconfig.Unlimited}}},
		Plan: verdict.Plan{
			Raise: &plan.Raise{Change: raise, Limits: topicconfig.Limits{Age: 6 * day}}, Group: "billing", Retirement: verdict.RetireByEither,
		},
	}
}

func warn(d *verdict.Decision) { d.Severity, d.Paging = alertconfig.Warning, verdict.PageFollows }

func lose(d *verdict.Decision) {
	d.Alert, d.Risk, d.Threat.Lost, d.Plan.InGroup = verdict.RecordsLost, verdict.Losing, &verdict.LostRecords{Offsets: 4250}, movesAnOffset
}

func skip(d *verdict.Decision) {
	d.Risk, d.Cause, d.Plan.InGroup = verdict.Skipped, verdict.OffsetReset, rewinds
	d.Threat.Jump = &verdict.Jump{Skipped: 620_000, Readable: 620_000, AfterExpiry: true}
}

func TestTheTextOfEachKindOfNotification(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*verdict.Decision)
		want   string
	}{
		"stopped": {
			func(*verdict.Decision) {},
			stopped + "Start its consumers before the deadline. After the deadline, or to buy time with a longer retention" + runRecover,
		},
		"a warning": {
			func(d *verdict.Decision) { warn(d); d.Risk, d.Threat.UsedThreshold = verdict.RetentionUsed, 0.5 },
			stopped + "Its lag has used over 50% of retention.ms (2d). Start its consumers, or it will page. " +
				"After the deadline, follow its status page first. If nobody needs the group, retire it there.",
		},
		"a warning of a required group": {
			func(d *verdict.Decision) { warn(d); d.Plan.Retirement = verdict.NotRetired },
			stopped + "Start its consumers, or it will page. After the deadline, follow its status page first.",
		},
		"a warning that no page will follow": {
			func(d *verdict.Decision) { d.Severity, d.Paging = alertconfig.Warning, verdict.NoPageByOverrides },
			stopped + "Start its consumers before the deadline. If nobody needs the group, retire it instead. " +
				"After the deadline, or to buy time with a longer retention" + runRecover,
		},
		"the deadline has come": {
			func(d *verdict.Decision) { d.IsDue = true },
			"It has no members, and retention.ms (2d) may delete its unread records at any time. Before you start it" + runRecover,
		},
		"slow": {
			func(d *verdict.Decision) {
				d.Cause, d.Evidence.Rates = verdict.Slow, verdict.Rates{Read: 15, Written: 22}
			},
			"It reads 15 of the 22 records written each second, and retention.ms is 2d. Speed up its consumers. " +
				"To buy time with a longer retention" + runRecover,
		},
		"a lowered retention": {
			func(d *verdict.Decision) {
				d.Cause, d.Evidence = verdict.Slow, verdict.Evidence{Rates: verdict.Rates{Read: 30, CatchUp: 3 * day}}
				d.Threat.Lowered = []plan.Lowering{{Key: topicconfig.RetentionMs, From: int64(30 * day), To: int64(2 * day), At: stoppedAt}}
				d.Plan.Raise.UndoesLowering = true
			},
			"retention.ms was lowered from 30d to 2d at 2027-01-15 01:00 UTC. " +
				"The group reads 30 records each second, and is catching up, which takes about 3 days. To undo that change" + runRecover,
		},
		"below the log start": {
			lose,
			doNotStart + "Kafka has deleted 4,250 offsets that it had not read. The group has no members. To stop the loss" + runRecover,
		},
		"reading again": {
			func(d *verdict.Decision) {
				lose(d)
				d.Risk, d.Plan = verdict.Lost, verdict.Plan{MayBeStopped: true, InGroup: plan.StepKinds{IsMoving: true}}
			},
			"Kafka has deleted 4,250 offsets that it had not read. The group now reads on. Backfill those offsets, which its status page lists.",
		},
		"two counts": {
			func(d *verdict.Decision) { lose(d); d.Threat.Lost.Backfill = 5000 },
			doNotStart + "Kafka has deleted 4,250 offsets that it had not read, or up to 5,000 if you count those that it may have skipped. " +
				"The group has no members. To stop the loss" + runRecover,
		},
		"an expiry": {
			func(d *verdict.Decision) { warn(d); d.Risk, d.Threat.Deletion = verdict.OffsetsExpire, nil },
			stopped + "Kafka will forget its offsets, whatever the retention, so it may skip records. " +
				"Start its consumers, or it will page. After the deadline, follow its status page first.",
		},
		"a skip": {
			skip,
			"Do not restart it until the command below says so. After its offsets expired, it jumped past about 620,000 records that Kafka still has. " +
				"Unless auto.offset.reset is earliest" + strings.Replace(runRecover, " --kafka", " --rewind --kafka", 1),
		},
	} {
		d := stoppedPage()
		c.change(d)
		if got := Message(d, shell.NoLogin); got != headline(d)+" "+c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestANotificationKeepsWhatMakesItSafeAndTrue(t *testing.T) {
	for want, change := range map[string]func(*verdict.Decision){
		CheckpointNote:                  func(d *verdict.Decision) { lose(d); d.Evidence.NeverJoined = true },
		"failOnDataLoss=false":          func(d *verdict.Decision) { lose(d); d.Evidence.SparkFails = true },
		"at each sidecar":               func(d *verdict.Decision) { d.Plan.InGroup.OnSidecars = true },
		"The last raise was undone":     func(d *verdict.Decision) { d.Plan.Raise.UndoneAt = stoppedAt },
		"protect will raise":            func(d *verdict.Decision) { d.Plan.ProtectRaises = true },
		"protect will leave the topic":  func(d *verdict.Decision) { d.Threat.Extended = true },
		"protected until 2027-01-15":    func(d *verdict.Decision) { d.Threat.ProtectedUntil = model.Known(stoppedAt) },
		"billing-2 has taken over":      func(d *verdict.Decision) { d.Evidence.Successor = "billing-2" },
		"Do not move leaders":           func(d *verdict.Decision) { d.Risk = verdict.Failover },
		"expire first, even with":       func(d *verdict.Decision) { d.Threat.Expiry.Order = verdict.ExpiresFirst },
		"If this traffic lasts":         func(d *verdict.Decision) { d.Threat.Deletion.Premise = verdict.IfSurgeLasts },
		"If it reads no more":           func(d *verdict.Decision) { d.Threat.Deletion.Premise = verdict.IfStopped },
		"since the exporter first saw":  func(d *verdict.Decision) { d.Evidence.SinceFirstSeen = true },
		"Leave out --rewind":            func(d *verdict.Decision) { skip(d); d.Plan.InGroup.Waits = true },
		"earliest, follow the runbook.": func(d *verdict.Decision) { skip(d); d.Plan.InGroup = plan.StepKinds{} },
		"Before you start it, run this ": func(d *verdict.Decision) {
			d.Plan.InGroup = plan.StepKinds{Commits: true, Waits: true, OnlyForLeft: true}
		},
	} {
		d := stoppedPage()
		change(d)
		if got := Message(d, shell.NoLogin); !strings.Contains(got, want) {
			t.Errorf("want %q in: %s", want, got)
		}
	}
}

func TestAMessageThatIsTooLongLeadsToTheStatusPage(t *testing.T) {
	const scope = " This concerns 2 topics. The group has at most that long, because retention.bytes may delete sooner from a log of unknown size. "
	for want, change := range map[string]func(*verdict.Decision){
		"Open its status page, which has the cause and the steps.":            func(*verdict.Decision) {},
		verdict.WaitForStatusPage + " That page has the cause and the steps.": lose,
	} {
		d := stoppedPage()
		change(d)
		d.Several, d.AtMost, d.Plan.Group = &verdict.Several{Topics: []string{"a", "b"}, Urgent: "a"}, true, strings.Repeat("g", MaxMessage/2+100)
		if got := Message(d, shell.NeedsLogin); got != headline(d)+scope+want {
			t.Errorf("want the headline, the scope and %q, but got: %s", want, got)
		}
	}
}

// TestLongNamesCostNoSentence tries each cause with the cautions that can stand beside it.
func TestLongNamesCostNoSentence(t *testing.T) {
	for _, cause := range Causes() {
		for _, change := range []func(*verdict.Decision){func(*verdict.Decision) {}, lose, skip} {
			d := stoppedPage()
			change(d)
			d.Cause, d.Evidence.Partitions, d.Evidence.NeverJoined, d.AtMost = cause, []int32{0}, true, true
			d.Plan.Group, d.Address = strings.Repeat("g", 40), "https://retention.example.com/"
			d.Plan.InGroup.OnSidecars, d.Plan.Raise.UndoneAt = true, stoppedAt
			if message := Message(d, shell.NeedsLogin); !strings.Contains(message, d.Plan.Group) {
				t.Errorf("%s lacks its command: %s", cause, message)
			}
		}
	}
}

func TestTheStepsHaveTheValuesThatANotificationLacks(t *testing.T) {
	d := stoppedPage()
	lose(d)
	text := Of(d)
	if message := Message(d, shell.NoLogin); !strings.Contains(message, text.Advice+" "+text.Why) {
		t.Errorf("the message lacks the sentences of %+v: %s", text.Text, message)
	}
	steps := text.Steps.Listed()
	if len(steps) != 3 || !strings.Contains(steps[0].Command.String(), "retention.ms=518400000") || !strings.Contains(steps[2].Before.Text, "Backfill") {
		t.Errorf("want the raise, recover and the backfill, but got %+v", steps)
	}
}
