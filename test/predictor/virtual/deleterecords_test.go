package virtual

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kafka-retention-exporter/model"
)

// withStoppedGroup leaves a group far behind on an idle log with a week of retention, and runs test 20 s after
// a retention check. Unless seenRunning, the group has stopped before the exporter starts.
func withStoppedGroup(t *testing.T, seenRunning bool, test func(*resetFixture)) {
	synctest.Test(t, func(t *testing.T) {
		s, begin := newResetFixture(t, "604800000", 5*time.Minute), time.Now()
		defer s.cluster.Close()
		if seenRunning {
			defer s.startExporter()()
		}
		s.consume(5*time.Minute, 1)
		if !seenRunning {
			defer s.startExporter()()
		}
		time.Sleep(time.Until(begin.Add(10*time.Minute + 20*time.Second)))
		test(s)
	})
}

func TestDeleteRecordsAheadOfAStoppedGroupIsCountedBeforeItResets(t *testing.T) {
	const start, end = 3000, 6000
	for _, seenRunning := range []bool{false, true} {
		for _, resumed := range []model.Offset{start + 100, end} {
			t.Run(fmt.Sprintf("seen running %t, resumes at %d", seenRunning, resumed), func(t *testing.T) {
				withStoppedGroup(t, seenRunning, func(s *resetFixture) {
					s.must(s.cluster.DeleteRecords(s.t.Context(), orders.Topic, 0, start))
					want := fmt.Sprintf(`lost_records_total{consumergroup="bill's",partition="0",topic="orders"} %d`, start-s.committed)
					if time.Sleep(31 * time.Second); !strings.Contains(s.get("/metrics"), want) {
						s.t.Errorf("after one poll the metrics lack %s", want)
					}
					s.must(s.cluster.Commit(s.t.Context(), "bill's", orders.Topic, 0, resumed))
					if time.Sleep(11 * time.Minute); !strings.Contains(s.get("/metrics"), want) {
						s.t.Errorf("after the reset the metrics lack %s", want)
					}
				})
			})
		}
	}
}

func TestAJobThatReadsAndThenPurgesLosesNothing(t *testing.T) {
	withStoppedGroup(t, true, func(s *resetFixture) {
		s.must(s.cluster.Commit(s.t.Context(), "bill's", orders.Topic, 0, 6000))
		s.must(s.cluster.DeleteRecords(s.t.Context(), orders.Topic, 0, 6000))
		time.Sleep(11 * time.Minute)
		if got := s.get("/api/v1/losses"); !strings.Contains(got, `"losses":[]`) {
			s.t.Errorf("got %s, want no losses", got)
		}
	})
}

// The segments stay on disk until the next retention check.
func TestDeleteRecordsAtASegmentBaseIsExplainedByTheSize(t *testing.T) {
	withStoppedGroup(t, false, func(s *resetFixture) {
		segments, err := s.cluster.Segments(s.t.Context(), orders)
		s.must(err)
		s.must(s.cluster.DeleteRecords(s.t.Context(), orders.Topic, 0, segments[1].Base))
		time.Sleep(11 * time.Minute)
		page := s.get("/metrics")
		if !strings.Contains(page, `{cause="unexplained"} 0`) || strings.Contains(page, `{cause="records_deleted"} 0`) {
			s.t.Errorf("want only records_deleted, got %s", regexp.MustCompile(`violations_total\{.*`).FindAllString(page, -1))
		}
	})
}
