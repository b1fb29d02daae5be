package verdict

// This file decides when the alerts of a group's topics are served as alerts about the whole group, and which those are.
// several.go has what they say.

import (
	"cmp"
	"encoding/json"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/unread"
)

// ruleDelay is how much later than the exporter Prometheus may see a wait end, with a scrape and an evaluation each minute.
const ruleDelay = model.Millis(60_000)

// IncidentKey names the alerts that are served together. The JSON tags are those of the state file.
type IncidentKey struct {
	Group    string   `json:"g"`
	Owner    string   `json:"o,omitempty"`
	Severity Severity `json:"s"`
	// MissingReason is the reason of a ForecastMissing alert, and empty for all others. Forecasts are briefly missing after
	// each exporter start and leader change, and that must not replace another warning by one about the group.
	MissingReason string `json:"m,omitempty"`
}

// incidentOf returns the key of the incident that an alert with a name and a reason belongs to.
func incidentOf(group, owner string, severity Severity, name AlertName, reason string) IncidentKey {
	key := IncidentKey{Group: group, Owner: owner, Severity: severity}
	if name == ForecastMissing {
		key.MissingReason = reason
	}
	return key
}

func (k IncidentKey) compare(other IncidentKey) int {
	return cmp.Or(cmp.Compare(k.Group, other.Group), cmp.Compare(k.Owner, other.Owner), cmp.Compare(k.Severity, other.Severity),
		cmp.Compare(k.MissingReason, other.MissingReason))
}

// TopicLabel returns the label topic of the incident's alerts with that name. No topic can have such a name. It differs by the
// name, the severity and the owner, because inhibit rules compare the topic and neither of the last two.
func (k IncidentKey) TopicLabel(name AlertName) string {
	label := "(several: " + string(name) + ", " + string(k.Severity)
	if k.Owner != "" {
		label += ", " + k.Owner
	}
	return label + ")"
}

// Incident has the alerts of one severity that a group has for one owner. It lasts until there has been none for as long as
// the rules keep one firing. Only a page has an incident while it is on one topic.
type Incident struct {
	incidentState
	// Alerts has one alert for each name, status and reason. It is empty until the incident has had two topics at once.
	Alerts []Alert
}

// incidentState is what an incident carries from one report to the next. The JSON tags are those of the state file.
type incidentState struct {
	IncidentKey
	// LossesFrom is the time from which losses count in the totals.
	LossesFrom model.Instant `json:"l"`
	// QuietSince is the first report without an alert, or 0 while there is one.
	QuietSince model.Instant `json:"q,omitempty"`
	// IsSeveral is set from the second topic on.
	IsSeveral bool `json:"v,omitempty"`
	// Overlaps are the alerts of the first topic that are still served.
	Overlaps []overlap `json:"f,omitempty"`
	// Prediction is the reason of the last report's LossPredicted, or nil if it had none.
	Prediction *string `json:"p,omitempty"`
	// SaidNotToStart is set once the incident's alerts have said that an offset must move before a start. It stays set while the
	// group runs, because one that is overtaken again and again moves past each gap by itself.
	SaidNotToStart bool `json:"ns,omitempty"`
}

// overlap is an alert of the first topic. It is served beside the group's alert until the rule of that has waited.
type overlap struct {
	Topic  string    `json:"t"`
	Name   AlertName `json:"n"`
	Status string    `json:"st,omitempty"`
	Reason string    `json:"re,omitempty"`
	// Since is since when the group's alert has been served without a break, or 0. A restart is a break.
	Since model.Instant `json:"-"`
}

func (o overlap) id() alertID { return alertID{o.Name, o.Status, o.Reason} }

// Incidents are sorted by the fields of their keys. They are read-only.
type Incidents []Incident

func (all Incidents) find(k IncidentKey) *Incident {
	i, found := slices.BinarySearchFunc(all, k, func(in Incident, k IncidentKey) int { return in.compare(k) })
	if !found {
		return nil
	}
	return &all[i]
}

func (all Incidents) sort() {
	slices.SortFunc(all, func(a, b Incident) int { return a.compare(b.IncidentKey) })
}

// Replace reports whether an alert about the whole group is served in place of an alert of a verdict.
func (all Incidents) Replace(v *Verdict, a *Alert) bool {
	in := all.find(topicAlert{a, v}.key())
	if in == nil || !in.IsSeveral || v.Topic == "" {
		return false
	}
	return !slices.ContainsFunc(in.Overlaps, func(o overlap) bool { return o.Topic == v.Topic && o.id() == a.id() })
}

// Save returns the records of the state file for the incidents.
func (all Incidents) Save() (records []json.RawMessage) {
	records = slices.Grow(records, len(all))
	for i := range all {
		if record, err := json.Marshal(all[i].incidentState); err == nil {
			records = append(records, record)
		}
	}
	return records
}

// RestoreIncidents loads the records that [Incidents.Save] returned before a restart. It must be called before the first
// Evaluate, and skips a record that it cannot understand.
func (j *Judge) RestoreIncidents(records []json.RawMessage) {
	j.incidents = nil
	for _, record := range records {
		var in Incident
		if json.Unmarshal(record, &in.incidentState) == nil {
			j.incidents = append(j.incidents, in)
		}
	}
	j.incidents.sort()
	j.incidents = slices.CompactFunc(j.incidents, func(a, b Incident) bool { return a.IncidentKey == b.IncidentKey })
}

// Incidents returns the incidents of the latest call of Evaluate or RestoreIncidents.
func (j *Judge) Incidents() Incidents { return j.incidents }

// topicAlert is an alert with the verdict that has it.
type topicAlert struct {
	*Alert
	verdict *Verdict
}

func (t topicAlert) key() IncidentKey {
	return incidentOf(t.verdict.Group, t.verdict.Owner, t.Severity, t.Name, t.Reason)
}

// topicAlerts are sorted by topic within each incident.
type topicAlerts []topicAlert

func (ts topicAlerts) where(test func(topicAlert) bool) topicAlerts {
	return slices.DeleteFunc(slices.Clone(ts), func(t topicAlert) bool { return !test(t) })
}

func (ts topicAlerts) topics() (names []string) {
	for _, t := range ts {
		names = append(names, t.verdict.Topic)
	}
	return slices.Compact(names)
}

// alertsOnTopics returns the alerts of some verdicts, sorted by incident. A verdict without a topic is about its whole group already.
func alertsOnTopics(verdicts []Verdict) (all topicAlerts) {
	for i := range verdicts {
		v := &verdicts[i]
		for j := 0; j < len(v.Alerts) && v.Topic != ""; j++ {
			all = append(all, topicAlert{&v.Alerts[j], v})
		}
	}
	slices.SortStableFunc(all, func(a, b topicAlert) int { return a.key().compare(b.key()) })
	return all
}

// incidentFolder makes the incidents of one report from its finished verdicts.
type incidentFolder struct {
	now       model.Instant
	snapshot  *model.Snapshot
	readers   unread.Requirements
	address   string
	onSidecar bool
	shared    shared
	// currentLosses has, by group, the losses that matter to a verdict, and countedLosses those of any age that can count in a total.
	currentLosses map[string]losses.OfGroup
	countedLosses func() map[string]losses.OfGroup
}

func newIncidentFolder(e *evaluation) *incidentFolder {
	return &incidentFolder{
		now: e.now, snapshot: e.snapshot, readers: e.readers, address: e.in.Address, onSidecar: e.in.Part.LeadersOf.IsKnown(),
		shared: e.shared, currentLosses: e.groupLosses, countedLosses: e.countedLosses,
	}
}

// follow returns the incidents of some verdicts. previous and last are the incidents and the verdicts of the report before.
func (f *incidentFolder) follow(previous Incidents, last, verdicts []Verdict) (incidents Incidents) {
	incidents = slices.Grow(incidents, len(previous))
	for rest := alertsOnTopics(verdicts); len(rest) > 0; {
		key, count := rest[0].key(), 1
		for count < len(rest) && rest[count].key() == key {
			count++
		}
		members := rest[:count]
		rest = rest[count:]

		hasSeveralTopics := members[0].verdict != members[count-1].verdict
		before := previous.find(key)
		if before == nil && !hasSeveralTopics && key.Severity != alertconfig.Critical {
			continue
		}
		in := Incident{IncidentKey: key, LossesFrom: f.now}
		if before != nil {
			in = *before
		}
		in.QuietSince, in.LossesFrom = 0, min(in.LossesFrom, f.lossesFrom(members))
		if hasSeveralTopics && !in.IsSeveral {
			in.Overlaps = overlapsOf(members, last)
		}
		if hasSeveralTopics || in.IsSeveral {
			f.fold(&in, members)
		}
		incidents = append(incidents, in)
	}

	open := incidents
	for _, in := range previous {
		if open.find(in.IncidentKey) != nil {
			continue
		}
		in.Alerts, in.Prediction, in.QuietSince = nil, nil, cmp.Or(in.QuietSince, f.now)
		in.advanceOverlaps(f.now)
		if mayStillFire := f.now.Sub(in.QuietSince) < model.MillisOf(threshold.Hold)+ruleDelay; mayStillFire {
			incidents = append(incidents, in)
		}
	}
	incidents.sort()
	return incidents
}

// overlapsOf returns the alerts that the last report had on its first topic, if their rules wait. It has had more than one
// topic only if an older release wrote the state file.
func overlapsOf(members topicAlerts, last []Verdict) (overlaps []overlap) {
	for _, m := range members {
		v := find(last, m.verdict.Key())
		if v == nil || ruleWait(m.Alert) == 0 {
			continue
		}
		id := m.id()
		old := alerts(v.Alerts).withID(id)
		wasServed := cmp.Or(old.Severity, old.state.Severity) == m.Severity // A restored alert has only the second.
		isListed := slices.ContainsFunc(overlaps, func(o overlap) bool { return o.id() == id })
		if wasServed && !isListed {
			overlaps = append(overlaps, overlap{Topic: m.verdict.Topic, Name: id.name, Status: id.status, Reason: id.reason})
		}
	}
	return overlaps
}

// advanceOverlaps ends each overlap for which the group's alert has lasted as long as its rule waits.
func (in *Incident) advanceOverlaps(now model.Instant) {
	var remaining []overlap
	for _, o := range in.Overlaps {
		i := alerts(in.Alerts).index(o.id())
		if i < 0 {
			o.Since = 0
		} else {
			o.Since = cmp.Or(o.Since, now)
		}
		if i < 0 || now.Sub(o.Since) <= model.MillisOf(ruleWait(&in.Alerts[i]))+ruleDelay {
			remaining = append(remaining, o)
		}
	}
	in.Overlaps = remaining
}

// fold replaces the alerts of an incident by those for its present members.
func (f *incidentFolder) fold(in *Incident, members topicAlerts) {
	var folded alerts
	add := func(name AlertName, status, reason string) {
		isListed := slices.ContainsFunc(folded, func(a Alert) bool { return a.Name == name && a.Status == status && a.Reason == reason })
		if !isListed {
			folded = append(folded, Alert{Name: name, Severity: in.Severity, Status: status, Reason: reason})
		}
	}
	for _, m := range members {
		for _, reason := range m.Reasons() {
			add(m.Name, m.Status, reason)
		}
	}
	mustMove := slices.ContainsFunc(members, func(m topicAlert) bool { return m.Decision.Plan.InGroup.Moves })
	if reason, predicts := in.predictionBesideLoss(members, mustMove); predicts {
		add(LossPredicted, "", reason)
	}
	slices.SortFunc(folded, compareAlerts)

	totals := f.totalsOf(in)
	in.Prediction = nil
	for i := range folded {
		a := &folded[i]
		f.describeGroup(a, members, &totals, alerts(in.Alerts).withID(a.id()).Decision)
		if a.id() == (alertID{name: LossPredicted}) {
			in.Prediction = new(a.Reason) // The reasons for a reset come last.
		}
	}
	in.Alerts = f.shared.copyOf(folded)
	in.IsSeveral = true
	awaitsStart := func(m topicAlert) bool { return m.hasStopped() || m.Decision.Plan.MayBeStopped }
	if mustMove || slices.ContainsFunc(members, awaitsStart) {
		in.SaidNotToStart = mustMove
	}
	in.advanceOverlaps(f.now)
}

// predictionBesideLoss returns the reason of a LossPredicted page that no topic has, because each topic's prediction has become
// part of its RecordsLost. The page stays while more will be lost, or the next topic at risk would start it anew. Its reason tells
// the person on call when the group must no longer be started, which RecordsLost does only when it begins.
func (in *Incident) predictionBesideLoss(members topicAlerts, mustMove bool) (reason string, predicts bool) {
	hasLoss, losesMore := false, false
	for _, m := range members {
		if m.id() == (alertID{name: LossPredicted}) {
			return "", false
		}
		if m.Name == RecordsLost {
			deletionIsNear := m.state.Risk != Skipped && m.Decision.Plan.advises > plan.UndoLowering
			hasLoss, losesMore = true, losesMore || deletionIsNear || m.state.Risk == Losing
		}
	}
	if !hasLoss || !in.IsSeveral || in.Severity != alertconfig.Critical {
		return "", false
	}
	if mustMove {
		reason = needsResetReason
	}
	if in.Prediction != nil {
		return cmp.Or(*in.Prediction, reason), losesMore || mustMove
	}
	return reason, mustMove && !in.SaidNotToStart
}
