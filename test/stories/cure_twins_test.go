package stories

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// TestCureTwins requires that following any message, or the status page, is never worse than only starting the group. Both
// twins start it at the same moment.
func TestCureTwins(t *testing.T) {
	judgeSeeds(t, quarterOf(200, 8), func(seed uint64) judgement {
		script := newCureScript(seed)
		plain := script.play(nil)
		for plain.err == nil && len(plain.choices()) == 0 {
			script = newCureScript(script.random.Uint64())
			plain = script.play(nil)
		}
		if plain.err != nil {
			return judgement{"no operator", plain.story, plain.err}
		}
		choices := plain.choices()
		followed := choices[script.random.IntN(len(choices))]
		obeyed := script.play(followed)
		story := fmt.Sprintf("%s\n# The operator has followed this, from %s:\n%s", obeyed.story, clock(followed.at), followed.text)
		return judgement{followed.kind(), story, errors.Join(obeyed.err, obeyed.checkAgainst(plain, followed))}
	})
}

// cureScript is a sparse story in which someone starts billing again.
type cureScript struct {
	*sparseScript

	// actsAt is when the operator begins. The group starts a few minutes later.
	actsAt model.Millis
	// policy is the auto.offset.reset with which it then starts.
	policy string
}

func newCureScript(seed uint64) *cureScript {
	s := &cureScript{sparseScript: newFailureScript(seed)}
	s.policy = s.oneOf("earliest", "latest")
	switch s.random.IntN(4) {
	case 0:
		s.describe("overrides [{group: billing, auto_offset_reset: %s}]", s.policy)
	case 1:
		s.describe("overrides [{group: billing, auto_offset_reset: %s, required: true}]", s.policy)
	}
	s.drawRestart()
	s.actsAt = s.moment(s.failsAt+min(s.retention, s.offsetsRetention)/2, s.end)
	s.end = s.actsAt + 10*sim.Minute
	s.commands = slices.DeleteFunc(s.commands, func(c timedCommand) bool { return c.at >= s.actsAt })
	return s
}

// instruction is a message or a status page that has a reset, or says to start the group.
type instruction struct {
	notification

	isPage   bool
	deadline model.Instant
	// unreadFrom has, by partition, the first offset that it calls unread.
	unreadFrom map[int]model.Offset
}

var hasResetOrStart = regexp.MustCompile(`--reset-offsets --(from-file|to-offset|shift-by)|(?i)start its consumers|steps are on its status page`)

func (in *instruction) kind() string {
	source, cure := "a message", "a start"
	if in.isPage {
		source = "a status page"
	}
	if strings.Contains(in.text, "--execute in place of") {
		cure = "a reset"
	}
	return source + " with " + cure
}

// curePlay is one play of a cureScript.
type curePlay struct {
	story string
	err   error
	// messages has each distinct one before the operator began, as it was first shown. page is the status page at that time.
	messages []*instruction
	page     *instruction
	// These have an offset for each partition: what billing had committed after reading, the log start, and where it resumed.
	committed, logStart, resumed []model.Offset
}

// play starts billing, after an operator has followed an instruction if there is one.
func (c *cureScript) play(followed *instruction) *curePlay {
	s, p := newStory(), &curePlay{}
	// The other twins judge the alerts of these stories. That judge takes no change of auto.offset.reset into account.
	s.exporter.figuresUnchecked, s.out.check.fail = true, func(error) {}
	var disagreement error
	s.exporter.polled = append(s.exporter.polled, func(r *engine.Result) {
		if v := verdictOf(r, "billing"); s.Elapsed() >= c.failsAt && s.Elapsed() < c.actsAt {
			p.noteInstructions(s, r, &v)
			if disagreement == nil {
				disagreement = checkResetsAgree(&v)
			}
		}
	})
	s.After(c.actsAt-s.Elapsed(), func() {
		billing := s.Consumer("billing", "orders")
		billing.Latest = c.policy == "latest"
		s.Stop(billing)
		for i := range billing.Topic.Partitions {
			p.committed = append(p.committed, billing.CommittedOffset(i)*min(1, billing.RecordsRead(i)))
		}
		if followed != nil {
			p.follow(s, followed)
		}
		s.After(3*sim.Minute, func() { p.start(s, billing) })
	})
	p.story, p.err = s.play(c.text())
	p.err = errors.Join(p.err, disagreement)
	return p
}

func (p *curePlay) noteInstructions(s *story, r *engine.Result, v *verdict.Verdict) {
	for _, a := range v.Alerts {
		text := wording.Message(a.Decision, wording.NoLogin)
		if !slices.ContainsFunc(p.messages, func(old *instruction) bool { return old.text == text }) {
			p.messages = append(p.messages, &instruction{newNotification(s, text), false, a.Deadline.Or(model.Forever), unreadFrom(r, v, a.Decision)})
		}
	}
	text := wording.Of(v.Decision).OnStatusPage()
	p.page = &instruction{newNotification(s, text.Advice+text.Steps().MessageSuffix()), true, model.Forever, unreadFrom(r, v, v.Decision)}
}

// choices returns what the operator may follow. That is nothing once the group counts as retired, and its page has no advice.
func (p *curePlay) choices() []*instruction {
	if p.page.text == "" {
		return nil
	}
	all := append(slices.Clone(p.messages), p.page)
	return slices.DeleteFunc(all, func(in *instruction) bool { return !hasResetOrStart.MatchString(in.text) })
}

// unreadFrom returns, by partition, the first offset that a decision calls unread. Only NotConsumed is about the records that the
// group is not expected to read.
func unreadFrom(r *engine.Result, v *verdict.Verdict, d *verdict.Decision) map[int]model.Offset {
	from := map[int]model.Offset{}
	for i := v.From; i < v.To && d != nil; i++ {
		f := r.Report.Pair(i)
		unread := max(f.Lag.Or(0), f.ExpiredUnread.Or(0))
		if d.Alert == verdict.NotConsumed && slices.Contains(d.Evidence.Partitions, f.Key.Partition) {
			unread = max(unread, f.Unconsumed.Offsets.Or(0))
		}
		if unread > 0 {
			from[int(f.Key.Partition)] = f.Inputs.End.Or(0) - unread
		}
	}
	return from
}

// checkResetsAgree requires that the resets of a group lead to the same offset on each partition that they share.
func checkResetsAgree(v *verdict.Verdict) error {
	seen := map[model.PartitionKey]model.Offset{}
	for _, a := range v.Alerts {
		reset := a.Decision.Plan.Reset
		for partition, offset := range reset.Offsets {
			if other, shared := seen[partition]; shared && other != offset && !reset.IsRewind {
				return fmt.Errorf("one reset leads to offset %d of partition %d, and another to %d", other, partition.Partition, offset)
			}
			if !reset.IsRewind {
				seen[partition] = offset
			}
		}
	}
	return nil
}

// follow takes the steps of an instruction, or those of the status page if it says so.
func (p *curePlay) follow(s *story, in *instruction) {
	isLate := strings.Contains(in.text, "If the deadline has passed") && s.Now >= in.deadline
	if isLate || strings.Contains(in.text, "steps are on its status page") {
		in = p.page
	}
	o := operator{story: s, obeyed: &in.notification, phone: phone{present: &p.page.notification}, rewinds: 1}
	for _, step := range o.stepsOf(in.text) {
		if step.Command != mend && o.applies(step) {
			o.take(step)
		}
		if hasFailed := o.phone.last != nil; hasFailed && in != p.page {
			p.follow(s, p.page)
			return
		}
	}
}

// start makes billing read all that it can at once, and notes where it has resumed.
func (p *curePlay) start(s *story, billing *sim.Consumer) {
	var readBefore []model.Offset
	for i := range billing.Topic.Partitions {
		readBefore = append(readBefore, billing.RecordsRead(i))
	}
	clear(billing.Paused)
	s.Read(billing, 1e6)
	s.After(s.Tick, func() {
		for i, partition := range billing.Topic.Partitions {
			p.logStart = append(p.logStart, partition.Log.Start())
			p.resumed = append(p.resumed, billing.Offsets[i]-(billing.RecordsRead(i)-readBefore[i]))
		}
	})
}

func (p *curePlay) checkAgainst(plain *curePlay, followed *instruction) (err error) {
	for i, resumed := range p.resumed {
		unread, isNamed := followed.unreadFrom[i]
		switch {
		case resumed > max(plain.resumed[i], p.committed[i]):
			err = errors.Join(err, fmt.Errorf("partition %d resumes at %d, but after a plain start at %d", i, resumed, plain.resumed[i]))
		case isNamed && resumed > max(unread, p.logStart[i]):
			err = errors.Join(err, fmt.Errorf("partition %d resumes at %d, but was called unread from %d", i, resumed, unread))
		case resumed < p.committed[i]:
			err = errors.Join(err, fmt.Errorf("partition %d resumes at %d, but was read and committed up to %d", i, resumed, p.committed[i]))
		}
	}
	return err
}
