package main

import (
	"context"
	"io"
	"strings"
	"testing"
)

func TestAMissedLimitFailsTheRun(t *testing.T) {
	idle := func(peakMB float64) results {
		return results{Idle: idleComparison{Release: idleCost{PeakMB: 100}, Summary: idleCost{PeakMB: peakMB}}}
	}
	protect := func(extraMs float64) results {
		return results{Protect: protectComparison{
			Plain: phaseCost{Polls: 2, BrokerMs: 200}, Protect: phaseCost{Polls: 2, BrokerMs: 200 + 2*extraMs}, ExtraMs: []float64{extraMs, extraMs},
		}}
	}
	for name, c := range map[string]struct {
		measured results
		want     string
	}{
		"memory within its limit":  {idle(104), ""},
		"memory above its limit":   {idle(106), "missed its limit: Exporter peak memory"},
		"protect within its limit": {protect(9), ""},
		"protect above its limit":  {protect(11), "missed its limit: broker CPU of protect"},
	} {
		measure := func(_ context.Context, _ workspace, r *results) error {
			*r = c.measured
			return nil
		}
		err := measureAll(t.Context(), []trial{{name, measure}}, workspace{kept: t.TempDir(), out: io.Discard}, false)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want %q", name, err, c.want)
		}
	}
}
