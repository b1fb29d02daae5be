package slow

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/exporter/app"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/test/helpers/tier"
)

func TestProtectedGroupPagesIfSlownessPreventsItsRaise(t *testing.T) {
	for name, c := range map[string]struct {
		delay    delay
		isRaised bool
	}{
		"fast":      {everything(0), true},
		"the state": {only(kmsg.Produce, time.Minute), false},
		"all":       {everything(2 * time.Second), false},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 1, func(w *world) {
				billing := w.addConsumer("billing", byTime, 0)
				w.must(w.cluster.CreateTopic(w.t.Context(), "state", 1, map[string]string{"cleanup.policy": "compact"}))
				rules, err := policy.Decode([]byte(`{state_topic: state, dry_run: false, rules: [{topic: by-time, group: billing, max_retention_ms: 30d, max_duration: 7d, page: false}]}`))
				w.must(err)
				protect, err := app.NewProtecting(w.config, w.logger, rules)
				w.must(err)
				w.start(protect)
				w.runUntil(10 * time.Minute)
				w.setDelay(c.delay)
				billing.perStep = 0
				w.runUntil(90 * time.Minute)
				if keepsAll := billing.lostAt == 0; keepsAll != c.isRaised {
					t.Errorf("it loses records at %v", billing.lostAt)
				}
				if !c.isRaised {
					w.wantPageInTime(billing)
				}
			})
		})
	}
}

func TestEveryPollReadsAHundredShareGroups(t *testing.T) {
	tier.Run(t)
	const groups = 100
	inWorld(t, 1, func(w *world) {
		for i := range groups {
			w.join(w.t.Context(), kgo.ShareGroup(fmt.Sprint("share-", i)))
		}
		w.runUntil(time.Minute)
		w.setDelay(everything(80 * time.Millisecond))
		w.startExporter()
		w.runUntil(2 * time.Minute)
		w.onStep = func() {
			page := w.scrape()
			if read := strings.Count(string(page), "\nkafka_retention_group_committed_offset{"); read != groups {
				t.Fatalf("at %v, %d groups have an offset", time.Since(w.began), read)
			}
		}
		w.runUntil(6 * time.Minute)
		if failures, _ := w.scrape().value("poll_failures_total", `stage="offsets"`); failures > 0 {
			t.Errorf("%v polls have missed offsets:\n%s", failures, w.log.String())
		}
	})
}
