package model_test

import (
	"testing"

	"kafka-retention-exporter/model"
)

func TestParseRelease(t *testing.T) {
	for text, want := range map[string]model.Release{
		"4.4":      {Major: 4, Minor: 4},
		"3.9":      {Major: 3, Minor: 9},
		"3.9.1":    {Major: 3, Minor: 9},
		"2.8-IV1":  {Major: 2, Minor: 8},
		" 4.10.0 ": {Major: 4, Minor: 10},
	} {
		if got, err := model.ParseRelease(text); err != nil || got != want {
			t.Errorf("%q is %v (%v), want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "4", "4.", "v4.1", "x.1", "4.x", "-1.2"} {
		if got, err := model.ParseRelease(text); err == nil {
			t.Errorf("%q is %v, want an error", text, got)
		}
	}
}

func TestReleaseOrder(t *testing.T) {
	r := model.Release{Major: 3, Minor: 9}
	for _, c := range []struct {
		major, minor int
		before       bool
	}{{4, 0, true}, {3, 10, true}, {3, 9, false}, {3, 8, false}, {2, 12, false}} {
		if got := r.Before(c.major, c.minor); got != c.before {
			t.Errorf("3.9 before %d.%d is %t", c.major, c.minor, got)
		}
	}
	if newest.Known() || newest.Before(9, 9) || newest.String() != "unknown" || r.String() != "3.9" {
		t.Error("an unknown release must count as the newest")
	}
}

func TestMinimumSegmentSizeByRelease(t *testing.T) {
	for r, want := range map[model.Release]model.Bytes{{Major: 3, Minor: 9}: 14, release(0): 14, release(1): mib, newest: mib} {
		if got := r.MinTopicSegmentBytes(); got != want {
			t.Errorf("%s: minimum %d, want %d", r, got, want)
		}
	}
}
