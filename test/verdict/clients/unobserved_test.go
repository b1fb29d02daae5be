package clients

import (
	"testing"
	"time"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/harness"
)

// addLosingAndHealthy starts slow groups and a healthy one for each consumer library.
func (r *longRun) addLosingAndHealthy(l *harness.Topic) []harness.Group {
	groups := r.AddLosing(l, harness.PlainClients)
	for _, c := range harness.PlainClients {
		groups = append(groups, r.Add(harness.Healthy, r.TailReader(l, c, "healthy")))
	}
	return groups
}

// addDeleteRecords deletes unread records, between two polls, of a topic where no deletion is expected.
func (r *longRun) addDeleteRecords() {
	l := r.startTopic("deleted", harness.ByTime, harness.KeepAll, 0)
	r.addLosingAndHealthy(l)
	r.scenarios["DeleteRecords"] = func(t *testing.T) {
		r.exporter.AwaitPolls(t, 7)
		harness.Must(t, r.Kafka.DeleteRecords(t.Context(), l.Name, 0, l.End.Load()/2))
	}
}

// addRestart kills two more exporters before a deletion and starts them again, with their state files, when
// all groups have reset.
func (r *longRun) addRestart() {
	l := r.startTopic("restart", harness.ByTime, retention, 0)
	groups := r.addLosingAndHealthy(l)
	rules := map[*harness.Exporter]*prometheus{}
	for name, flags := range map[string][]string{"restarted": nil, "restarted-full": {endtoend.FullDetail}} {
		e := r.StartExporter(name, append(flags, "--topic.include=^restart$", "--state.file="+r.Path(name+".state"))...)
		rules[e] = startPrometheus(e, shippedRules, evaluateEvery)
	}
	r.scenarios["restart across a reset"] = func(t *testing.T) {
		harness.SleepUntil(r.expectedDeletion(l, l.SegmentEnd(t, 0)).Add(-15 * time.Second))
		for e := range rules {
			e.Kill()
		}
		r.Trace.AwaitDeletion(t, l.Name, 0)
		l.SetRetention(t, harness.KeepAll)
		r.AwaitRecovery(t, groups)
		checks := harness.Scenarios{}
		for e, p := range rules {
			e.Start()
			checks[e.Name] = func(t *testing.T) {
				e.AwaitPolls(t, 2)
				r.verify(t, e, p.fired(t), groups, harness.WaitTimeout)
			}
		}
		checks.Run(t)
	}
}
