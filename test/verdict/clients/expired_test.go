package clients

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
)

// deletedAfterExpiry has the order of Kafka's defaults: the offsets of a stopped group expire, and retention deletes its
// records only later. The range must grow without an alert, and be part of what the consumer misses when it returns.
func deletedAfterExpiry(sc *scene) {
	const segmentRecords = 250
	segments := []time.Time{time.Now().Add(-2 * time.Hour), time.Now().Add(-time.Hour)}
	sc.stopWhileWatched(10, segments[0])
	for _, timestamp := range segments {
		sc.write(segmentRecords, timestamp)
	}
	sc.write(largeBacklog, time.Now())
	sc.awaitExpiry()

	for _, timestamp := range segments {
		harness.Must(sc.t, sc.Kafka.AlterTopic(sc.t.Context(), sc.consumer.Topic, map[string]string{
			"retention.ms": fmt.Sprint(time.Since(timestamp).Milliseconds()),
		}))
		sc.Trace.AwaitDeletion(sc.t, sc.consumer.Topic, sc.firstKept)
		sc.firstKept += segmentRecords
		sc.requireExpiredLoss(span{sc.next, sc.firstKept})
	}
	sc.requireNoAlarmForLoss()

	missed := span{sc.next, sc.end}
	sc.requirePage(sc.restartAndSkip())
	sc.requireOnAccount(missed)
	sc.requireBackfill(span{sc.next, sc.firstKept})
}

// requireExpiredLoss requires a growing range in the API, on the group's page and in check --from.
func (sc *scene) requireExpiredLoss(gone span) {
	if !sc.requireBackfill(gone).Backfill.Growing {
		sc.t.Errorf("the API says that %v cannot grow", gone)
	}
	sc.requireOnPage(gone)

	type expiredLoss struct {
		pair
		span
		Records int64
		Growing bool
	}
	var check struct {
		ExpiredLosses []expiredLoss `json:"expired_losses"`
		Risks         []answers.Risk
	}
	// The exit code is not 0, because the expiry still pages.
	out, exit := exec.CommandContext(sc.t.Context(), sc.binary, "check", "--from="+sc.exporter.Address, "--output=json").Output()
	if err := json.Unmarshal(out, &check); err != nil {
		sc.t.Fatalf("check ended with %v: %v\n%s", exit, err, out)
	}
	want := []expiredLoss{{pair{Group: sc.consumer.Group}, gone, gone.size(), true}}
	isAmongRisks := slices.ContainsFunc(check.Risks, func(r answers.Risk) bool { return r.Backfill > 0 })
	if !slices.Equal(check.ExpiredLosses, want) || isAmongRisks {
		sc.t.Errorf("want %+v only among the expired losses of check, got:\n%s", want, out)
	}
}

// requireNoAlarmForLoss requires that a loss has only been logged at the level Info, because most such groups are retired.
func (sc *scene) requireNoAlarmForLoss() {
	for _, counters := range sc.exporter.History(sc.consumer.Group) {
		if counters.Lost+counters.Skipped > 0 {
			sc.t.Errorf("the group has not returned, but its counters were %+v", counters)
		}
	}
	for _, v := range sc.history() {
		if slices.ContainsFunc(v.Alerts, func(a answers.Alert) bool { return strings.HasSuffix(a.Name, "RecordsLost") }) {
			sc.t.Fatalf("the group has not returned, but the verdict was %v", v)
		}
	}
	log := sc.exporter.Program.Log()
	info := regexp.MustCompile(fmt.Sprintf(`level=INFO .* backfill_from=%d `, sc.next))
	alarm := regexp.MustCompile(`level=(WARN|ERROR) .*lost records`) // The group's history has the loss at the level Info.
	if !info.MatchString(log) || alarm.MatchString(log) {
		sc.t.Errorf("want the range in an Info line, and no warning about lost records:\n%s", log)
	}
}
