package simulation

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/topicconfig"
	"kafka-retention-exporter/verdict/wording"
)

// maxSkew is the most by which a process's clock is off.
const maxSkew = second

// What a checker counts, besides the writes by reason.
const (
	steps            = "steps"
	takeovers        = "takeovers"
	lateRaises       = "raises after a restore"
	lossyRestores    = "restores that lose records"
	waits            = "steps in which only the restore is left"
	renewals         = "waits that a new need has ended"
	comparedPages    = "pages compared with the plain exporter"
	recommits        = "expired offsets committed again"
	partialRecommits = "commits of only some partitions"
	defaultRecommits = "expired offsets committed again by default"
	earlyDeletions   = "offsets deleted long before they were due"
	revivals         = "exception: a deleted group is committed again"
	pagedLosses      = "losses of a protected group after a page"
	earlierValues    = "values of protect that a person sets again"
	seenSkips        = "skips that an instance has seen"
	overwrittenRisk  = "exception: a foreign change is overwritten"
	oldValueRisk     = "exception: an old value is written"
)

// checker holds a run to the invariants. It uses no logic of package protect.
type checker struct {
	w       *world
	counts  map[string]int
	topics  map[*sim.Topic]*history
	applies []*write
	// unpaged is since when a group has paged only without protect.
	unpaged  map[*sim.Consumer]model.Instant
	reported map[string]bool
	watches  map[*sim.Consumer]*watch
	// deletedInUse has the groups that are deleted soon after their last commit, with the time of that commit.
	deletedInUse map[string]model.Instant
	// deletedEarly says whether the last deletion of a consumer's offsets came long before they could be due.
	deletedEarly map[*sim.Consumer]bool
	// revived has the consumers for which protect has undone a deletion.
	revived map[*sim.Consumer]bool
}

// history is what a checker remembers of a topic.
type history struct {
	// overwritten is set once a write has replaced a foreign change, which leaves the original undefined.
	overwritten bool
	// meddled is set once anything but a timely write has changed the config.
	meddled bool
	// wasForced is set from a forced release until the next timely raise.
	wasForced bool
	// start and longest are the beginning and the max_duration of the present extension.
	start   model.Instant
	longest model.Millis
	overdue int // steps since its end
	// promised is the latest end that the record has had, by the start in that record.
	promised map[model.Instant]model.Instant
	// lostAt is when a restore lost records, until that has paged. If mayOnlyWarn is set, a warning suffices.
	lostAt      model.Instant
	mayOnlyWarn bool
	unpaged     int // steps since then
	// plainStart are the log starts without protect at the last foreign change.
	plainStart []model.Offset
	// surprisedAt is when something last happened that no forecast could know.
	surprisedAt model.Instant
}

// write is a config change of one topic.
type write struct {
	by       *process
	topic    *sim.Topic
	settings map[topicconfig.Key]topicconfig.Setting
	reason   protect.Reason
	// read is the version that it was based on, and current the one when it was sent.
	read, current int
	sentAt        model.Instant
	at            model.Millis // when it was applied, since the epoch
	loses         bool
	mustPage      bool
}

// record is the part of a stored record that the invariants mention.
type record struct {
	TopicID model.TopicID `json:"topic_id"`
	Start   model.Instant
	End     model.Instant
	Reason  protect.Reason
	Pending bool
	Wait    *struct{}
	Groups  []struct{ Name string }
	Limits  []struct {
		Key      topicconfig.Key
		Original topicconfig.Setting
	}
}

func recordOf(values map[string][]byte, t *sim.Topic) (r record, found bool) {
	value := values["topic/"+t.Name]
	found = value != nil && json.Unmarshal(value, &r) == nil
	return r, found
}

func newChecker(w *world) checker {
	return checker{
		w: w, counts: map[string]int{}, topics: map[*sim.Topic]*history{}, unpaged: map[*sim.Consumer]model.Instant{},
		reported: map[string]bool{}, watches: map[*sim.Consumer]*watch{}, deletedInUse: map[string]model.Instant{},
		deletedEarly: map[*sim.Consumer]bool{}, revived: map[*sim.Consumer]bool{},
	}
}

// fail reports the first failure of each kind. Invariant 0 is any other property. INVARIANT selects one.
func (c *checker) fail(invariant int, format string, args ...any) {
	if only := os.Getenv("INVARIANT"); only != "" && only != strconv.Itoa(invariant) || c.reported[format] {
		return
	}
	c.reported[format] = true
	message := fmt.Sprintf(format, args...)
	if invariant > 0 {
		message = fmt.Sprintf("invariant %d: %s", invariant, message)
	}
	c.w.Logf("FAILED: %s", message)
	c.w.t.Errorf("at %d ms: %s", c.w.Elapsed(), message)
}

// rulesOf returns the rules that apply to some group of a topic.
func (c *checker) rulesOf(p *policy.Policy, t *sim.Topic) (rules []*policy.Rule) {
	for _, g := range c.w.Consumers {
		if rule := ruleOf(p, g); g.Topic == t && rule != nil {
			rules = append(rules, rule)
		}
	}
	return rules
}

func ruleOf(p *policy.Policy, g *sim.Consumer) *policy.Rule {
	for i, rule := range p.Rules {
		if rule.Topic.MatchString(g.Topic.Name) && rule.Group.MatchString(g.Group) {
			return &p.Rules[i]
		}
	}
	return nil
}

func (c *checker) writes(p *process, what call) {
	if p.readOnly {
		c.fail(9, "%s is read-only and calls %s", p.name, what)
	}
}

func (c *checker) acquired(p *process) {
	last := c.w.store.asOf(c.w.Now).by
	if last != nil && last != p && slices.ContainsFunc(c.w.Topics, func(t *sim.Topic) bool { return t.Config().Extended() }) {
		c.w.Logf("%s takes over from %s", p.name, last.name)
		c.counts[takeovers]++
	}
}

// sent checks a write as it leaves a process.
func (c *checker) sent(p *process, t *sim.Topic, settings map[topicconfig.Key]topicconfig.Setting) *write {
	c.writes(p, alter)
	wr := &write{by: p, topic: t, settings: settings, current: len(t.Versions) - 1, sentAt: c.w.Now}
	// Only a read just before the write excuses it from what has changed since.
	read, justRead := p.step.read[t]
	if wr.read = read; !justRead {
		wr.read = wr.current
	}
	intent, _ := recordOf(p.step.committed, t)
	wr.reason = intent.Reason
	stored, isStored := recordOf(c.w.store.asOf(c.w.Now).values, t)
	for key := range settings {
		if key != "retention.ms" && key != "retention.bytes" || wr.reason == protect.AtRisk && len(c.rulesOf(p.policy, t)) == 0 {
			c.fail(1, "%s writes %s of %s", p.name, key, t.Name)
		}
	}
	if !isStored || wr.reason == "" {
		c.fail(3, "%s writes to %s without a committed record", p.name, t.Name)
		return wr
	}
	if c.topics[t].overwritten {
		return wr
	}
	c.checkRecord(wr, stored)
	if h := c.topics[t]; wr.reason == protect.AtRisk {
		c.checkRaise(wr)
		h.wasForced = h.wasForced && wr.read < wr.current
	} else {
		c.checkRestore(wr, intent)
		if undoesLateRaise := h.wasForced && wr.reason == protect.Recovered; !undoesLateRaise {
			c.checkLoss(wr, intent)
		}
		h.wasForced = h.wasForced || wr.reason == protect.Released && p.force
	}
	c.checkInput(wr, intent)
	return wr
}

func (c *checker) checkRecord(wr *write, stored record) {
	v := wr.topic.Versions[wr.read]
	for key := range wr.settings {
		found := false
		for _, l := range stored.Limits {
			found = found || l.Key == key && sameSource(l.Original, v.Setting(v.Original, key))
		}
		if !found || stored.TopicID != v.ID {
			c.fail(3, "the record of %s lacks the original %s: %+v", wr.topic.Name, key, stored)
		}
	}
}

func sameSource(a, b topicconfig.Setting) bool {
	return a == b || a.Source != model.SourceTopic && b.Source != model.SourceTopic
}

func (c *checker) checkRaise(wr *write) {
	v, caps := wr.topic.Versions[wr.read], sim.Overrides{}
	for _, rule := range c.rulesOf(wr.by.policy, wr.topic) {
		caps[ms], caps[size] = max(caps[ms], int64(rule.Caps.Age)), max(caps[size], int64(rule.Caps.Size))
	}
	for key, s := range wr.settings {
		// The replicas may have shown the default of any version since v.
		above := slices.ContainsFunc(wr.topic.Versions[wr.read:], func(shown *sim.Version) bool {
			original := shown.Setting(v.Original, key).Value
			return original >= 0 && s.Value >= original
		})
		if s.Source != model.SourceTopic || !above || s.Value > caps[key] {
			c.fail(2, "%s of %s is set to %v, with the original %d and the cap %d", key, wr.topic.Name, s, v.Setting(v.Original, key).Value, caps[key])
		}
	}
}

func (c *checker) checkRestore(wr *write, intent record) {
	v := wr.topic.Versions[wr.read]
	for key, s := range wr.settings {
		switch {
		case intent.TopicID != v.ID:
			c.fail(4, "%s is restored after its re-creation", wr.topic.Name)
		case !v.Ours(key):
			c.fail(4, "%s of %s is restored over another's value", key, wr.topic.Name)
		case !sameSource(s, v.Setting(v.Original, key)):
			c.fail(4, "%s of %s is restored to %v, not %v", key, wr.topic.Name, s, v.Setting(v.Original, key))
		}
	}
}

// checkLoss checks that a restore which loses records has one of the three excuses.
func (c *checker) checkLoss(wr *write, intent record) {
	loser, mustPage := c.loserOf(wr, intent)
	if wr.loses, wr.mustPage = loser != nil, mustPage; !wr.loses {
		return
	}
	p := wr.by
	shortest := model.Millis(0) // a rule that was removed leaves the stored end
	if rules := c.rulesOf(p.policy, wr.topic); len(rules) > 0 {
		shortest = c.shortestDuration(wr.topic)
	}
	full := slices.ContainsFunc(p.step.dirs, func(d protect.LogDir) bool { return float64(d.Usable) < p.policy.MinFree/2*float64(d.Total) })
	switch {
	case wr.reason == protect.MaxDuration && p.clock() >= max(intent.Start.Add(shortest), c.topics[wr.topic].promised[intent.Start]):
	case wr.reason == protect.LowDiskSpace && full:
	case wr.reason == protect.Released && p.force:
	default:
		c.fail(5, "%s loses records by a restore for the reason %s", loser.Group, wr.reason)
		if c.isProtected(loser, p.policy, intent) {
			c.fail(10, "the protection of %s ends for the reason %s", loser.Group, wr.reason)
		}
	}
}

// shortestDuration returns the least max_duration that any process has had for a topic.
func (c *checker) shortestDuration(t *sim.Topic) model.Millis {
	shortest := model.UnlimitedAge
	for _, p := range c.w.processes {
		for _, rule := range c.rulesOf(p.policy, t) {
			shortest = min(shortest, rule.MaxDuration)
		}
	}
	return shortest
}

// loserOf returns a group whose unread records a retention check deletes only because of a restore, or nil. It prefers one
// whose loss must page.
func (c *checker) loserOf(wr *write, intent record) (loser *sim.Consumer, mustPage bool) {
	v := wr.topic.Versions[wr.read]
	restored := v.Overrides
	for key, s := range wr.settings {
		restored = restored.With(key, s)
	}
	for _, g := range c.w.Consumers {
		seen := wr.by.step.groups[g]
		protected := c.isProtected(g, wr.by.policy, intent)
		if g.Topic != wr.topic || !seen && !c.isRecorded(g, intent) || v.ID != wr.topic.Config().ID {
			continue
		}
		for i, offset := range g.Offsets {
			log := g.Topic.Partitions[i].Log
			start := func(overrides sim.Overrides) model.Offset {
				return model.Decide(log.Segments(), log.Marks(), c.w.Settings(g.Topic, v, overrides), c.w.Now, model.Release{}).Start
			}
			if c.watchOf(g).skipped {
				offset = g.FirstUnread(i)
			}
			if start(restored) <= max(offset, start(v.Overrides)) {
				continue
			}
			if protected || !c.mayLookRetired(g) && hasPosition(g, i) {
				return g, true
			}
			loser = g
		}
	}
	return loser, false
}

// checkInput checks what a raise or an ordinary release rests on.
func (c *checker) checkInput(wr *write, intent record) {
	p, t := wr.by, wr.topic
	raises, missing := wr.reason == protect.AtRisk, p.step.missing
	if !raises && wr.reason != protect.Recovered && (wr.reason != protect.Released || p.force) {
		return
	}
	// A poll may be three intervals or 10 s old at the decision, which may be 5 s old at the write.
	if age := c.w.Now.Sub(p.step.began); age > max(3*c.w.Poll, 10*second)+5*second {
		c.fail(7, "%s is changed (%s) by a poll that is %d ms old", t.Name, wr.reason, age)
	}
	named, read, unread := false, false, false
	for g, committed := range p.step.groups {
		read = read || g.Topic == t && committed
		unread = unread || g.Topic == t && committed && missing.Group == g.Group && (c.isProtected(g, p.policy, intent) || !c.mayLookRetired(g))
		named = named || g.Topic == t && ruleOf(p.policy, g) != nil && (missing.Group != g.Group || !committed)
	}
	for _, g := range c.w.Consumers { // a deletion that no instance has seen looks like an expiry
		_, existed := p.step.groups[g]
		named = named || g.Topic == t && !existed && c.isRecorded(g, intent)
	}
	switch {
	case missing.Topic == t && (raises || read):
		c.fail(7, "%s is changed (%s) without its log end", t.Name, wr.reason)
	case raises && !named, !raises && (missing.Unlisted || unread):
		c.fail(7, "%s is changed (%s) without the offsets of a group", t.Name, wr.reason)
	}
	for _, part := range t.Partitions {
		for _, id := range part.Replicas {
			if raises && !slices.ContainsFunc(p.step.dirs, func(d protect.LogDir) bool { return d.Broker == id }) {
				c.fail(7, "%s is raised without the free space of broker %d", t.Name, id)
			}
		}
	}
}

// applied notes the exceptions, just before a write takes effect.
func (c *checker) applied(wr *write) {
	t, h := wr.topic, c.topics[wr.topic]
	wr.at, c.applies = c.w.Elapsed(), append(c.applies, wr)
	c.counts[string(wr.reason)]++
	since := t.Versions[wr.read+1:]
	switch {
	case slices.ContainsFunc(since, func(v *sim.Version) bool { return v.Foreign && !v.OfDefault }):
		c.w.Logf("%s", overwrittenRisk)
		c.counts[overwrittenRisk]++
		h.overwritten = true
	case len(since) > 0 || c.w.Now.Sub(wr.sentAt) > latency:
		c.w.Logf("%s", oldValueRisk)
		c.counts[oldValueRisk]++
		h.meddled = true
		if len(since) > 0 && wr.reason == protect.AtRisk && !t.Config().Extended() {
			c.counts[lateRaises]++
		}
	case wr.loses:
		c.counts[lossyRestores]++
		h.lostAt, h.mayOnlyWarn, h.unpaged = c.w.Now, !wr.mustPage, 0
	}
	if wr.reason == protect.LowDiskSpace || wr.by.force || len(since) > 0 || c.w.Now.Sub(wr.sentAt) > latency {
		h.surprisedAt = c.w.Now
	}
}

func (c *checker) configured(t *sim.Topic) {
	v, h := t.Config(), c.topics[t]
	if h == nil {
		c.topics[t] = &history{plainStart: make([]model.Offset, len(t.Partitions)), promised: map[model.Instant]model.Instant{}}
		return
	}
	if v.Foreign {
		h.meddled, h.lostAt, h.surprisedAt = true, 0, c.w.Now
		for i, p := range t.Partitions {
			h.plainStart[i] = p.Plain.Start()
		}
	}
	if v.Extended() && !t.Versions[len(t.Versions)-2].Extended() {
		h.start, h.longest, h.overdue, h.lostAt = c.w.Now, 0, 0, 0
	}
	for g, w := range c.watches {
		if g.Topic == t && (!v.Extended() || v.Foreign && !v.OfDefault) {
			w.recorded, w.skipped = false, false
		}
	}
}

// published checks the result of a step of protect.
func (c *checker) published(p *process, before *protect.Status) {
	c.counts[steps]++
	for _, problem := range p.status.Problems {
		if before == nil || !slices.Contains(before.Problems, problem) {
			c.w.Logf("%s reports %+v", p.name, problem)
		}
		if problem.Reason == protect.ForeignChange && !c.topics[c.w.Topic(problem.Topic)].meddled {
			c.fail(0, "%s reports a foreign change of %s, and there was none", p.name, problem.Topic)
		}
	}
	// Another instance's heartbeat lasts for three polls or 5 s.
	last := c.w.store.asOf(c.w.Now)
	active := !p.readOnly && !p.step.disturbed && (last.by == p || p.step.began.Sub(last.at) > max(3*c.w.Poll, 5*second)+2*maxSkew)
	for _, t := range c.w.Topics {
		if h := c.topics[t]; !h.overwritten {
			c.checkDuration(p, t, active)
			c.checkLossPages(p, t, active)
		}
	}
	for _, g := range c.w.Consumers {
		c.checkPage(p, g)
		c.checkProtection(p, g, active)
	}
}

func (c *checker) checkDuration(p *process, t *sim.Topic, active bool) {
	h := c.topics[t]
	if !t.Config().Extended() {
		return
	}
	stored, _ := recordOf(c.w.store.asOf(c.w.Now).values, t)
	h.promised[stored.Start] = max(h.promised[stored.Start], stored.End)
	if stored.Wait != nil {
		c.counts[waits]++
	}
	if stored.Start > h.start && c.hasWaited(t, h.start) {
		c.counts[renewals]++
		h.start, h.overdue = stored.Start, 0
	}
	// The end is stored, so it may be that of any policy so far.
	for _, other := range c.w.processes {
		for _, rule := range c.rulesOf(other.policy, t) {
			h.longest = max(h.longest, rule.MaxDuration)
		}
	}
	if active && p.step.began > h.start.Add(h.longest+2*maxSkew) {
		if h.overdue++; h.overdue > 2 {
			c.fail(6, "%s is still extended after %d ms", t.Name, c.w.Now.Sub(h.start))
		}
	}
}

// hasWaited reports whether a topic's record has had a wait since some time.
func (c *checker) hasWaited(t *sim.Topic, since model.Instant) bool {
	return slices.ContainsFunc(c.w.store.history, func(past content) bool {
		if past.at <= since {
			return false
		}
		stored, _ := recordOf(past.values, t)
		return stored.Wait != nil
	})
}

func (c *checker) checkLossPages(p *process, t *sim.Topic, active bool) {
	h := c.topics[t]
	reportsLoss := func(q protect.Problem) bool {
		return q.Topic == t.Name && (q.Critical || h.mayOnlyWarn && q.Reason == protect.Ended)
	}
	switch {
	case h.lostAt == 0:
	case slices.ContainsFunc(p.status.Problems, reportsLoss):
		h.lostAt = 0
	case active && p.step.began > h.lostAt:
		if h.unpaged++; h.unpaged > 1 {
			c.fail(5, "the restore of %s lost records and does not page", t.Name)
		}
	}
}

// checkPage compares a group's verdict with that of the plain exporter.
func (c *checker) checkPage(p *process, g *sim.Consumer) {
	t, h := g.Topic, c.topics[g.Topic]
	rule, got := ruleOf(p.policy, g), p.exporter.verdictOf(g)
	knows := slices.ContainsFunc(p.status.Topics, func(s protect.TopicStatus) bool { return s.Topic == t.Name && s.End > p.clock() })
	switch {
	case !t.Config().Extended() || h.overwritten || rule != nil && !rule.Page || !c.wouldPage(p, g):
		delete(c.unpaged, g)
	case got.Severity == alertconfig.Critical:
		delete(c.unpaged, g)
		c.counts[comparedPages]++
		// An alert keeps its message while its forecast is incomplete.
		complete := !p.step.disturbed && p.step.missing == (sim.Gaps{})
		for i := got.From; i < got.To; i++ {
			f := p.exporter.Last().Report.Pair(i)
			undated := f.Position.HasExpired() && !f.IfStopped.At.IsKnown()
			complete = complete && !f.Quality.Incomplete && !undated
		}
		if knows && complete && !c.hasUsedUpRaise(g) && got.Risk == verdict.Retention && got.Deadline != model.Known(model.Forever) && !strings.Contains(wording.Message(got.Decision, shell.NoLogin), "protected until") {
			c.w.Logf("%s says of %s: %s", p.name, g.Group, wording.Message(got.Decision, shell.NoLogin))
			c.fail(8, "the page for %s does not say until when it is protected", g.Group)
		}
	case p.step.disturbed:
	case c.unpaged[g] == 0:
		c.unpaged[g] = c.w.Now
	// The plain exporter sees more deletions, so the two forecasts can be a segment apart.
	case c.w.Now.Sub(c.unpaged[g]) > c.w.Segment+c.w.Check+3*c.w.Poll:
		c.fail(8, "%s pages without protect, and with it is %q (%s)", g.Group, got.Severity, got.Risk)
	}
}

// hasUsedUpRaise reports whether a group lags by nearly all of the raised retention, so that no protection is left to promise.
func (c *checker) hasUsedUpRaise(g *sim.Consumer) bool {
	for i := range g.Offsets {
		part := g.Topic.Partitions[i]
		original, raised := topicconfig.LimitsOf(part.Plain.Settings()), topicconfig.LimitsOf(part.Log.Settings())
		age, size := c.w.RetentionUsed(g, i) // These are shares of the original limits.
		if max(age*float64(original.Age)/float64(raised.Age), size*float64(original.Size)/float64(raised.Size)) >= 0.9 {
			return true
		}
	}
	return false
}

// wouldPage reports whether the plain exporter pages for records that a group has yet to read.
func (c *checker) wouldPage(p *process, g *sim.Consumer) bool {
	plain := p.plain.verdictOf(g)
	// Without the log end, it pages by an old deadline although the group is catching up.
	outdated := p.step.missing.Topic == g.Topic && g.Running && g.Speed > g.Topic.Rate
	if plain.Severity != alertconfig.Critical || !g.Committed() || outdated {
		return false
	}
	behind := false
	for i, offset := range g.Offsets {
		if offset < c.topics[g.Topic].plainStart[i] {
			return false // a foreign raise would have come too late without protect, and with it did not
		}
		behind = behind || offset < g.Topic.Partitions[i].Plain.Start()
	}
	return behind || plain.Risk == verdict.Retention && plain.Deadline.Or(model.Forever) <= p.clock().Add(c.w.Retention/6) && plain.Alerts[0].Name == verdict.LossPredicted
}
