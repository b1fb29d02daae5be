package judges

// This file is the step from the alerts that an exporter serves to those that reach a person. It has the waits and the holds of
// the Prometheus rules, with the times from which those are rendered, and the inhibit rules of the Alertmanager example.

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"kafka-retention-exporter/alerts"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/model/threshold"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// EvaluationInterval is the time between two evaluations of the rules.
const EvaluationInterval = 30 * sim.Second

var exampleInhibitions = sync.OnceValue(func() Inhibitions {
	rules, err := ParseInhibitions(alerts.ExampleConfig)
	if err != nil {
		panic(err)
	}
	return rules
})

// Labels tell one alert from another in Prometheus and Alertmanager.
type Labels struct {
	Name                                verdict.AlertName
	Severity                            verdict.Severity
	Group, Topic, Owner, Status, Reason string
}

// String names an alert as a transcript does.
func (l Labels) String() string {
	subject := strings.Join(strings.Fields(string(l.Name)+" "+l.Status+" "+l.Reason), " ")
	return l.Group + " on " + l.Topic + ", " + subject + ", " + string(l.Severity)
}

// IsPage reports whether the alert goes to the pager.
func (l Labels) IsPage() bool { return l.Severity == alertconfig.Critical }

func (l Labels) isPageForPrediction() bool { return l.IsPage() && l.Name == verdict.LossPredicted }

func (l Labels) byName() map[string]string {
	return map[string]string{
		"alertname": "KafkaRetention" + string(l.Name), "severity": string(l.Severity), "consumergroup": l.Group, "topic": l.Topic,
		"owner": l.Owner, "status": l.Status, "reason": l.Reason,
	}
}

// wait returns for how long the alert must be served before it fires.
func (l Labels) wait() time.Duration {
	switch {
	case l.Name == verdict.RecordsLost, l.Name == verdict.MaxLagExceeded:
		return 0
	case l.Name == verdict.HalfUsed:
		return threshold.HalfUsedWait
	case l.Name == verdict.ForecastMissing:
		return threshold.MissingWait
	case l.isPageForPrediction():
		return threshold.PageWait
	}
	return threshold.WarningWait
}

// hold returns for how long the alert fires after it was last served.
func (l Labels) hold() model.Millis {
	if l.IsPage() {
		return model.MillisOf(threshold.Hold)
	}
	return model.MillisOf(threshold.Hold) - EvaluationInterval // A warning must not outlast the page that inhibits it.
}

// activeAlert is an alert that waits or fires. It was served from since to servedAt, and without a break if it still waits.
type activeAlert struct {
	since, servedAt model.Instant
	fires           bool
}

// Delivered has the alerts that fire and are not inhibited, from a time until the next change.
type Delivered struct {
	From   model.Instant
	Alerts []Labels
}

// Delivery follows the served alerts of a story. The zero value is ready for use.
type Delivery struct {
	// Changes has an entry for each evaluation that has changed what is delivered.
	Changes []Delivered

	deadlines   map[Labels]model.Instant // of the served alerts
	active      map[Labels]activeAlert
	evaluatedAt model.Instant
}

// Serve takes the alerts of a poll, and evaluates the rules.
func (d *Delivery) Serve(now model.Instant, served []ServedAlert) {
	d.runUntil(now - 1)
	d.deadlines = map[Labels]model.Instant{}
	for _, a := range served {
		for _, reason := range a.Reasons() {
			d.deadlines[Labels{a.Name, a.Severity, a.Group, a.Topic, a.Owner, a.Status, reason}] = a.Deadline.Or(model.Forever)
		}
	}
	d.evaluate(now)
}

// Miss takes the place of Serve while the exporter is down, or has not reached the cluster. The rules then keep those of its
// last warnings and pages that fire with some severity.
func (d *Delivery) Miss(now model.Instant) {
	d.runUntil(now - 1)
	maps.DeleteFunc(d.deadlines, func(served Labels, _ model.Instant) bool {
		for l, a := range d.active {
			if a.fires && l.Name == served.Name && l.Group == served.Group && l.Topic == served.Topic {
				return served.Severity == alertconfig.Info
			}
		}
		return true
	})
	d.evaluate(now)
}

// runUntil makes the evaluations between two polls.
func (d *Delivery) runUntil(now model.Instant) {
	for len(d.active) > 0 && now.Sub(d.evaluatedAt) >= EvaluationInterval {
		d.evaluate(d.evaluatedAt.Add(EvaluationInterval))
	}
}

func (d *Delivery) evaluate(now model.Instant) {
	next, hasChanged := map[Labels]activeAlert{}, false
	for l, deadline := range d.deadlines {
		a := d.active[l]
		a.since, a.servedAt = cmp.Or(a.since, now), now
		if !a.fires && (now.Sub(a.since).Duration() >= l.wait() || d.skipsWait(l, deadline, now)) {
			a.fires, hasChanged = true, true
		}
		next[l] = a
	}
	for l, a := range d.active {
		if _, isServed := next[l]; isServed || !a.fires {
			continue
		}
		if now.Sub(a.servedAt) <= l.hold() {
			next[l] = a
		} else {
			hasChanged = true
		}
	}
	d.active, d.evaluatedAt = next, now
	if !hasChanged {
		return
	}
	if delivered := d.uninhibited(); !slices.Equal(delivered, d.At(now)) {
		d.Changes = append(d.Changes, Delivered{now, delivered})
	}
}

// skipsWait reports whether a page fires at once. It does if little time is left, or if it has only got another topic or reason.
func (d *Delivery) skipsWait(page Labels, deadline, now model.Instant) bool {
	if !page.isPageForPrediction() {
		return false
	}
	for l, a := range d.active {
		isSameRule := l.isPageForPrediction() && l.Group == page.Group && l.Owner == page.Owner
		hasWaited := l.Topic == page.Topic && now.Sub(a.since).Duration() >= threshold.PageWait
		if isSameRule && (a.fires || hasWaited) {
			return true
		}
	}
	return deadline < now.Add(model.MillisOf(threshold.UrgentWithin))
}

// uninhibited returns the firing alerts that Alertmanager lets through, in a fixed order.
func (d *Delivery) uninhibited() (delivered []Labels) {
	firing := map[Labels]map[string]string{}
	for l, a := range d.active {
		if a.fires {
			firing[l] = l.byName()
		}
	}
	sources := slices.Collect(maps.Values(firing))
	for l, target := range firing {
		inhibits := func(source map[string]string) bool { return exampleInhibitions().Inhibit(source, target) }
		if !slices.ContainsFunc(sources, inhibits) {
			delivered = append(delivered, l)
		}
	}
	slices.SortFunc(delivered, func(a, b Labels) int { return strings.Compare(a.String()+a.Owner, b.String()+b.Owner) })
	return delivered
}

// At returns the alerts that were being delivered at a time.
func (d *Delivery) At(at model.Instant) []Labels {
	for _, change := range slices.Backward(d.Changes) {
		if change.From <= at {
			return change.Alerts
		}
	}
	return nil
}

// Starts returns each time at which an alert of some kind was delivered while no other of that kind was.
func (d *Delivery) Starts(isOfKind func(Labels) bool) (times []model.Instant) {
	wasOpen := false
	for _, change := range d.Changes {
		isOpen := slices.ContainsFunc(change.Alerts, isOfKind)
		if isOpen && !wasOpen {
			times = append(times, change.From)
		}
		wasOpen = isOpen
	}
	return times
}

// OpenFor returns for how much of a period an alert of some kind was being delivered.
func (d *Delivery) OpenFor(isOfKind func(Labels) bool, from, to model.Instant) (total model.Millis) {
	for _, change := range slices.Backward(d.Changes) {
		if slices.ContainsFunc(change.Alerts, isOfKind) {
			total += max(0, to.Sub(max(from, change.From)))
		}
		to = min(to, change.From)
	}
	return total
}

// PageOf returns the kind of the alerts that page for a group.
func PageOf(group string) func(Labels) bool {
	return func(l Labels) bool { return l.Group == group && l.IsPage() }
}
