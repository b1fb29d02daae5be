package slow

import (
	"context"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/cli/doctor"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

func TestDoctorNamesTheSlowRequest(t *testing.T) {
	for name, c := range map[string]struct {
		delay delay
		want  []string
	}{
		"fast":              {everything(0), []string{"Ready: 0 failures, 0 warnings"}},
		"every answer":      {everything(2 * time.Second), []string{"Ready", "broker 0: it answers slowly", "took 2s"}},
		"OffsetFetch":       {only(kmsg.OffsetFetch, 8*time.Second), []string{"Ready", "broker 0: it answers slowly: OffsetFetch took 8s"}},
		"ListGroups":        {only(kmsg.ListGroups, 8*time.Second), []string{"Ready", "broker 0: it answers slowly: ListGroups took 8s"}},
		"lookups":           {lookups(8 * time.Second), []string{"Ready", "broker 0: it answers slowly: ListOffsets took 8s"}},
		"lookups that hang": {lookups(never), []string{"Ready", "on broker 0: ListOffsets was not answered in time"}},
		"no offsets":        {only(kmsg.OffsetFetch, time.Minute), []string{"Needs attention", "on broker 0: OffsetFetch was not answered in time", "--poll.interval"}},
		"no groups":         {only(kmsg.ListGroups, time.Minute), []string{"Needs attention", "on broker 0: ListGroups was not answered in time"}},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 1, func(w *world) {
				w.addConsumer("billing", byTime, 0).perStep = 5
				w.runUntil(10 * time.Minute)
				w.setDelay(c.delay)
				report, err := doctor.Run(w.t.Context(), doctor.Config{
					Cluster: w.config.CollectorConfig(), ClockTolerance: w.config.ClockTolerance,
					LookupHost: func(context.Context, string) ([]string, error) { return []string{"127.0.0.1"}, nil },
				})
				w.must(err)
				var text strings.Builder
				w.must(report.Table(&text))
				for _, want := range c.want {
					if !strings.Contains(text.String(), want) {
						t.Errorf("want %q in:\n%s", want, &text)
					}
				}
			})
		})
	}
}

func (w *world) look(topics ...string) *command.Cluster {
	cluster, err := command.Look(w.t.Context(), w.config.CollectorConfig(), w.config.ClockTolerance, topics)
	w.must(err)
	w.t.Cleanup(cluster.Close)
	return cluster
}

func TestCommandsReportFailedLookups(t *testing.T) {
	const week = "week"
	for late, wantExit := range map[time.Duration]int{8 * time.Second: answers.ExitSafe, never: answers.ExitUnsure} {
		inWorld(t, 1, func(w *world) {
			w.addTopic(week, 0, nil)
			w.addConsumer("billing", week, 0).perStep = 5
			w.runUntil(10 * time.Minute)
			w.setDelay(lookups(late))
			cluster := w.look(week)
			sixDays := query.AskSet(week, advice.LimitChange("retention.ms", 6*24*time.Hour.Milliseconds()))
			answer, err := cluster.WhatIf(w.t.Context(), sixDays)
			w.must(err)
			var text strings.Builder
			w.must(answer.Table(&text))
			namesLookups := strings.Contains(text.String(), "ListOffsets was not answered in time")
			if answer.Exit != wantExit || strings.Contains(text.String(), "empties") || namesLookups != (late == never) {
				t.Errorf("with lookups that take %v, whatif exits with %d:\n%s", late, answer.Exit, &text)
			}
			check, err := cluster.Check(w.t.Context(), time.Hour)
			w.must(err)
			if hasProblems := len(check.Problems) > 0; hasProblems != (late == never) {
				t.Errorf("with lookups that take %v, check has the problems %q", late, check.Problems)
			}
		})
	}
}

func TestDeletionDuringASearchRepeatsNoLookup(t *testing.T) {
	inWorld(t, 1, func(w *world) {
		w.addConsumer("billing", byTime, 0).perStep = 1
		w.runUntil(30 * time.Minute)
		asked, deleted := map[int64]int{}, false
		w.setDelay(func(_ int, request kmsg.Request) time.Duration {
			if !isLookup(request) {
				return 0
			}
			asked[request.(*kmsg.ListOffsetsRequest).Topics[0].Partitions[0].Timestamp]++
			if len(asked) == 3 && !deleted {
				deleted = true
				w.must(w.cluster.DeleteRecords(w.t.Context(), byTime, 0, w.ends[byTime]/2))
			}
			return 50 * time.Millisecond
		})
		began := time.Now()
		w.look()
		// Each of the command's polls may send a lookup twice.
		if most := slices.Max(slices.Collect(maps.Values(asked))); !deleted || most > 6 || time.Since(began) > 15*time.Second {
			t.Errorf("one lookup is sent %d times, and the command takes %v", most, time.Since(began))
		}
	})
}
