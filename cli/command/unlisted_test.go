package command_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

// A one-shot command has no earlier poll from which it could know these groups.
func TestFailedListGroupsMakesResultsUnsure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newStaleCluster(t)
		b.caughtUp.Store(true)
		b.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListGroups}, Nodes: []int32{1}, Err: kerr.CoordinatorLoadInProgress, Count: -1})
		polled, err := command.Look(t.Context(), b.config, time.Second, []string{"orders"})
		if err != nil {
			t.Fatal(err)
		}
		defer polled.Close()
		if out, err := polled.Check(t.Context(), time.Hour); err != nil || out.Exit != answers.ExitUnsure {
			t.Errorf("check: %v, %+v", err, out)
		}
		changes, err := query.ParseChanges([]string{"retention.ms=1000"})
		if err != nil {
			t.Fatal(err)
		}
		if out, err := polled.WhatIf(t.Context(), query.AskSet("orders", changes...)); err != nil || out.Exit != answers.ExitUnsure {
			t.Errorf("whatif: %v, %+v", err, out)
		}
	})
}
