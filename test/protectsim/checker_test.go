package protectsim

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"kafka-retention-exporter/internal/engine/protect"
	"kafka-retention-exporter/internal/engine/protect/policy"
	"kafka-retention-exporter/internal/engine/verdict"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
)

// maxSkew is the most by which a process's clock is off.
const maxSkew = second

// What a checker counts, besides the writes by reason.
const (
	steps           = "steps"
	takeovers       = "takeovers"
	lateRaises      = "raises after a restore"
	lossyRestores   = "restores that lose records"
	comparedPages   = "pages compared with the plain exporter"
	overwrittenRisk = "exception: a foreign change is overwritten"
	oldValueRisk    = "exception: an old value is written"
)

// checker holds a run to the invariants. It uses no logic of package protect.
type checker struct {
	w       *world
	counts  map[string]int
	topics  map[*topic]*history
	applies []*write
	// unpaged is since when a group has paged only without protect.
	unpaged  map[*group]model.Instant
	reported map[string]bool
}

// history is what a checker remembers of a topic.
type history struct {
	// overwritten is set once a write has replaced a foreign change, which leaves the original undefined.
	overwritten bool
	// meddled is set once anything but a timely write has changed the config.
	meddled bool
	// start and longest are the beginning and the max_duration of the present extension.
	start   model.Instant
	longest model.Millis
	overdue int // steps since its end
	// lostAt is when a restore lost records, until that has paged.
	lostAt  model.Instant
	unpaged int // steps since then
	// plainStart are the log starts without protect at the last foreign change.
	plainStart []model.Offset
}

// write is a config change of one topic.
type write struct {
	by       *process
	topic    *topic
	settings map[protect.Key]protect.Setting
	reason   protect.Reason
	// read is the version that it was based on, and current the one when it was sent.
	read, current int
	sentAt        model.Instant
	at            model.Millis // when it was applied, since the epoch
	loses         bool
}

// record is the part of a stored record that the invariants mention.
type record struct {
	TopicID model.TopicID `json:"topic_id"`
	Start   model.Instant
	Reason  protect.Reason
	Pending bool
	Groups  []struct{ Name string }
	Limits  []struct {
		Key      protect.Key
		Original protect.Setting
	}
}

func recordOf(values map[string][]byte, t *topic) (r record, found bool) {
	value := values["topic/"+t.name]
	found = value != nil && json.Unmarshal(value, &r) == nil
	return r, found
}

func newChecker(w *world) checker {
	return checker{w: w, counts: map[string]int{}, topics: map[*topic]*history{}, unpaged: map[*group]model.Instant{}, reported: map[string]bool{}}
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
	c.w.logf("FAILED: %s", message)
	c.w.t.Errorf("at %d ms: %s", c.w.elapsed(), message)
}

// rulesOf returns the rules that apply to some group of a topic.
func (c *checker) rulesOf(p *policy.Policy, t *topic) (rules []*policy.Rule) {
	for _, g := range c.w.groups {
		if rule := ruleOf(p, g); g.topic == t && rule != nil {
			rules = append(rules, rule)
		}
	}
	return rules
}

func ruleOf(p *policy.Policy, g *group) *policy.Rule {
	for i, rule := range p.Rules {
		if rule.Topic.MatchString(g.topic.name) && rule.Group.MatchString(g.name) {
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
	last := c.w.store.asOf(c.w.now).by
	if last != nil && last != p && slices.ContainsFunc(c.w.topics, func(t *topic) bool { return t.config().extended() }) {
		c.w.logf("%s takes over from %s", p.name, last.name)
		c.counts[takeovers]++
	}
}

// sent checks a write as it leaves a process.
func (c *checker) sent(p *process, t *topic, settings map[protect.Key]protect.Setting) *write {
	c.writes(p, alter)
	wr := &write{by: p, topic: t, settings: settings, current: len(t.versions) - 1, sentAt: c.w.now}
	// Only a read just before the write excuses it from what has changed since.
	read, justRead := p.step.read[t]
	if wr.read = read; !justRead {
		wr.read = wr.current
	}
	intent, _ := recordOf(p.step.committed, t)
	wr.reason = intent.Reason
	stored, isStored := recordOf(c.w.store.asOf(c.w.now).values, t)
	for key := range settings {
		if key != "retention.ms" && key != "retention.bytes" || wr.reason == protect.AtRisk && len(c.rulesOf(p.policy, t)) == 0 {
			c.fail(1, "%s writes %s of %s", p.name, key, t.name)
		}
	}
	if !isStored || wr.reason == "" {
		c.fail(3, "%s writes to %s without a committed record", p.name, t.name)
		return wr
	}
	if c.topics[t].overwritten {
		return wr
	}
	c.checkRecord(wr, stored)
	if wr.reason == protect.AtRisk {
		c.checkRaise(wr)
	} else {
		c.checkRestore(wr, intent)
		c.checkLoss(wr, intent)
	}
	c.checkInput(wr)
	return wr
}

func (c *checker) checkRecord(wr *write, stored record) {
	v := wr.topic.versions[wr.read]
	for key := range wr.settings {
		found := false
		for _, l := range stored.Limits {
			found = found || l.Key == key && sameSource(l.Original, v.setting(v.original, key))
		}
		if !found || stored.TopicID != v.id {
			c.fail(3, "the record of %s lacks the original %s: %+v", wr.topic.name, key, stored)
		}
	}
}

func sameSource(a, b protect.Setting) bool {
	return a == b || a.Source != model.SourceTopic && b.Source != model.SourceTopic
}

func (c *checker) checkRaise(wr *write) {
	v, caps := wr.topic.versions[wr.read], limits{}
	for _, rule := range c.rulesOf(wr.by.policy, wr.topic) {
		caps[ms], caps[size] = max(caps[ms], int64(rule.MaxAge)), max(caps[size], int64(rule.MaxSize))
	}
	for key, s := range wr.settings {
		// The replicas may have shown the default of any version since v.
		above := slices.ContainsFunc(wr.topic.versions[wr.read:], func(shown *version) bool {
			original := shown.setting(v.original, key).Value
			return original >= 0 && s.Value >= original
		})
		if s.Source != model.SourceTopic || !above || s.Value > caps[key] {
			c.fail(2, "%s of %s is set to %v, with the original %d and the cap %d", key, wr.topic.name, s, v.setting(v.original, key).Value, caps[key])
		}
	}
}

func (c *checker) checkRestore(wr *write, intent record) {
	v := wr.topic.versions[wr.read]
	for key, s := range wr.settings {
		switch {
		case intent.TopicID != v.id:
			c.fail(4, "%s is restored after its re-creation", wr.topic.name)
		case !v.ours(key):
			c.fail(4, "%s of %s is restored over another's value", key, wr.topic.name)
		case !sameSource(s, v.setting(v.original, key)):
			c.fail(4, "%s of %s is restored to %v, not %v", key, wr.topic.name, s, v.setting(v.original, key))
		}
	}
}

// checkLoss checks that a restore which loses records has one of the three excuses.
func (c *checker) checkLoss(wr *write, intent record) {
	loser, p := c.loserOf(wr, intent), wr.by
	if wr.loses = loser != nil; !wr.loses {
		return
	}
	shortest := model.Millis(0) // a rule that was removed leaves the stored end
	if rules := c.rulesOf(p.policy, wr.topic); len(rules) > 0 {
		shortest = c.shortestDuration(wr.topic)
	}
	full := slices.ContainsFunc(p.step.dirs, func(d protect.LogDir) bool { return float64(d.Usable) < p.policy.MinFree/2*float64(d.Total) })
	switch {
	case wr.reason == protect.MaxDuration && p.clock() >= intent.Start.Add(shortest):
	case wr.reason == protect.LowDiskSpace && full:
	case wr.reason == protect.Released && p.force:
	default:
		c.fail(5, "%s loses records by a restore for the reason %s", loser.name, wr.reason)
	}
}

// shortestDuration returns the least max_duration that any process has had for a topic.
func (c *checker) shortestDuration(t *topic) model.Millis {
	shortest := model.UnlimitedAge
	for _, p := range c.w.processes {
		for _, rule := range c.rulesOf(p.policy, t) {
			shortest = min(shortest, rule.MaxDuration)
		}
	}
	return shortest
}

// loserOf returns a group whose unread records a retention check deletes only because of a restore, or nil.
func (c *checker) loserOf(wr *write, intent record) *group {
	v := wr.topic.versions[wr.read]
	restored := v.overrides
	for key, s := range wr.settings {
		restored = restored.with(key, s)
	}
	for _, g := range c.w.groups {
		seen := wr.by.step.groups[g]
		protected := slices.ContainsFunc(intent.Groups, func(other struct{ Name string }) bool { return other.Name == g.name })
		if g.topic != wr.topic || !seen && !protected || v.id != wr.topic.config().id {
			continue
		}
		for i, offset := range g.offsets {
			log := g.topic.partitions[i].log
			start := func(overrides limits) model.Offset {
				return model.Decide(log.Segments(), log.Marks(), c.w.settings(v, overrides), c.w.now, model.Release{}).Start
			}
			abandoned := offset < log.Start() && !protected // as the exporter judges a group that it finds there
			if !abandoned && start(restored) > max(offset, start(v.overrides)) {
				return g
			}
		}
	}
	return nil
}

// checkInput checks what a raise or an ordinary release rests on.
func (c *checker) checkInput(wr *write) {
	p, t := wr.by, wr.topic
	raises, missing := wr.reason == protect.AtRisk, p.step.missing
	if !raises && wr.reason != protect.Recovered && (wr.reason != protect.Released || p.force) {
		return
	}
	// A poll may be three intervals or 10 s old at the decision, which may be 5 s old at the write.
	if age := c.w.now.Sub(p.step.began); age > max(3*c.w.poll, 10*second)+5*second {
		c.fail(7, "%s is changed (%s) by a poll that is %d ms old", t.name, wr.reason, age)
	}
	named, read := false, false
	for g, committed := range p.step.groups {
		read = read || g.topic == t && committed
		named = named || g.topic == t && ruleOf(p.policy, g) != nil && (missing.group != g || !committed)
	}
	switch {
	case missing.topic == t && (raises || read):
		c.fail(7, "%s is changed (%s) without its log end", t.name, wr.reason)
	case raises && !named, !raises && (missing.unlisted || p.step.groups[missing.group] && missing.group.topic == t):
		c.fail(7, "%s is changed (%s) without the offsets of a group", t.name, wr.reason)
	}
	for _, part := range t.partitions {
		for _, id := range part.replicas {
			if raises && !slices.ContainsFunc(p.step.dirs, func(d protect.LogDir) bool { return d.Broker == id }) {
				c.fail(7, "%s is raised without the free space of broker %d", t.name, id)
			}
		}
	}
}

// applied notes the exceptions, just before a write takes effect.
func (c *checker) applied(wr *write) {
	t, h := wr.topic, c.topics[wr.topic]
	wr.at, c.applies = c.w.elapsed(), append(c.applies, wr)
	c.counts[string(wr.reason)]++
	since := t.versions[wr.read+1:]
	switch {
	case slices.ContainsFunc(since, func(v *version) bool { return v.foreign && !v.ofDefault }):
		c.w.logf("%s", overwrittenRisk)
		c.counts[overwrittenRisk]++
		h.overwritten = true
	case len(since) > 0 || c.w.now.Sub(wr.sentAt) > latency:
		c.w.logf("%s", oldValueRisk)
		c.counts[oldValueRisk]++
		h.meddled = true
		if len(since) > 0 && wr.reason == protect.AtRisk && !t.config().extended() {
			c.counts[lateRaises]++
		}
	case wr.loses:
		c.counts[lossyRestores]++
		h.lostAt, h.unpaged = c.w.now, 0
	}
}

func (c *checker) configured(t *topic) {
	v, h := t.config(), c.topics[t]
	if h == nil {
		c.topics[t] = &history{plainStart: make([]model.Offset, len(t.partitions))}
		return
	}
	if v.foreign {
		h.meddled, h.lostAt = true, 0
		for i, p := range t.partitions {
			h.plainStart[i] = p.plain.Start()
		}
	}
	if v.extended() && !t.versions[len(t.versions)-2].extended() {
		h.start, h.longest, h.overdue, h.lostAt = c.w.now, 0, 0, 0
	}
}

// published checks the result of a step of protect.
func (c *checker) published(p *process, before *protect.Status) {
	c.counts[steps]++
	for _, problem := range p.status.Problems {
		if before == nil || !slices.Contains(before.Problems, problem) {
			c.w.logf("%s reports %+v", p.name, problem)
		}
		if problem.Reason == protect.ForeignChange && !c.topics[c.w.topic(problem.Topic)].meddled {
			c.fail(0, "%s reports a foreign change of %s, and there was none", p.name, problem.Topic)
		}
	}
	// Another instance's heartbeat lasts for three polls or 5 s.
	last := c.w.store.asOf(c.w.now)
	active := !p.readOnly && !p.step.disturbed && (last.by == p || p.step.began.Sub(last.at) > max(3*c.w.poll, 5*second)+2*maxSkew)
	for _, t := range c.w.topics {
		if h := c.topics[t]; !h.overwritten {
			c.checkDuration(p, t, active)
			c.checkLossPages(p, t, active)
		}
	}
	for _, g := range c.w.groups {
		c.checkPage(p, g)
	}
}

func (c *checker) checkDuration(p *process, t *topic, active bool) {
	h := c.topics[t]
	if !t.config().extended() {
		return
	}
	// The end is stored, so it may be that of any policy so far.
	for _, other := range c.w.processes {
		for _, rule := range c.rulesOf(other.policy, t) {
			h.longest = max(h.longest, rule.MaxDuration)
		}
	}
	if active && p.step.began > h.start.Add(h.longest+2*maxSkew) {
		if h.overdue++; h.overdue > 2 {
			c.fail(6, "%s is still extended after %d ms", t.name, c.w.now.Sub(h.start))
		}
	}
}

func (c *checker) checkLossPages(p *process, t *topic, active bool) {
	h := c.topics[t]
	switch {
	case h.lostAt == 0:
	case slices.ContainsFunc(p.status.Problems, func(q protect.Problem) bool { return q.Topic == t.name && q.Critical }):
		h.lostAt = 0
	case active && p.step.began > h.lostAt:
		if h.unpaged++; h.unpaged > 1 {
			c.fail(5, "the restore of %s lost records and does not page", t.name)
		}
	}
}

// checkPage compares a group's verdict with that of the plain exporter.
func (c *checker) checkPage(p *process, g *group) {
	t, h := g.topic, c.topics[g.topic]
	rule, got := ruleOf(p.policy, g), p.exporter.verdictOf(g)
	knows := slices.ContainsFunc(p.status.Topics, func(s protect.TopicStatus) bool { return s.Topic == t.name && s.End > p.clock() })
	switch {
	case !t.config().extended() || h.overwritten || rule != nil && !rule.Page || !c.wouldPage(p, g):
		delete(c.unpaged, g)
	case got.Severity == alertconfig.Critical:
		delete(c.unpaged, g)
		c.counts[comparedPages]++
		// An alert keeps its message while its forecast is incomplete.
		complete := !p.step.disturbed && p.step.missing == (gaps{})
		for i := got.From; i < got.To; i++ {
			complete = complete && !p.exporter.report.Pair(i).Incomplete
		}
		if knows && complete && got.Risk == verdict.Retention && got.Deadline != model.Known(model.Forever) && !strings.Contains(got.Text.Message(), "protected until") {
			c.w.logf("%s says of %s: %s", p.name, g.name, got.Text.Message())
			c.fail(8, "the page for %s does not say until when it is protected", g.name)
		}
	case p.step.disturbed:
	case c.unpaged[g] == 0:
		c.unpaged[g] = c.w.now
	// The plain exporter sees more deletions, so the two forecasts can be a segment apart.
	case c.w.now.Sub(c.unpaged[g]) > c.w.segment+c.w.check+3*c.w.poll:
		c.fail(8, "%s pages without protect, and with it is %q (%s)", g.name, got.Severity, got.Risk)
	}
}

// wouldPage reports whether the plain exporter pages for records that a group has yet to read.
func (c *checker) wouldPage(p *process, g *group) bool {
	plain := p.plain.verdictOf(g)
	// Without the log end, it pages by an old deadline although the group is catching up.
	outdated := p.step.missing.topic == g.topic && g.members && g.speed > g.topic.rate
	if plain.Severity != alertconfig.Critical || !g.committed() || outdated {
		return false
	}
	behind := false
	for i, offset := range g.offsets {
		if offset < c.topics[g.topic].plainStart[i] {
			return false // a foreign raise would have come too late without protect, and with it did not
		}
		behind = behind || offset < g.topic.partitions[i].plain.Start()
	}
	return behind || plain.Risk == verdict.Retention && plain.Deadline.Or(model.Forever) <= p.clock().Add(c.w.retention/6) && plain.Alerts[0].Name == verdict.LossPredicted
}
