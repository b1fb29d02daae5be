package predictor_test

import (
	"fmt"
	"maps"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/test/helpers/nearness"
	"kafka-retention-exporter/test/helpers/reporttest"
)

const (
	oldID = "cache-3f2b8c1e-9d4a-4e7b-a1c6-5b0e7d92f814"
	newID = "cache-b71d04aa-62c3-4f19-8e5d-c09a3e6f2b77"
)

// deployment has groups that keep up with a log of one hour's retention, each from its start to its stop.
type deployment map[string][2]model.Millis

const forever = 100 * day

// run polls from the first hour to the third. before, if not nil, may change each poll.
func (d deployment) run(t *testing.T, before func(s *fixture, at model.Millis)) (s *fixture, paged map[string]bool) {
	s, paged = newFixture(t, settings(hour, -1, 5*minute)), map[string]bool{}
	for at := hour; at <= 3*hour; at += pollInterval {
		s.retain(at, hour)
		for name, life := range d {
			if at < life[0] {
				continue
			}
			g := s.addGroup(name, model.Offset(min(at, life[1])/second))
			if at > life[1] {
				g.state = "Empty"
			}
		}
		if before != nil {
			before(s, at)
		}
		for _, f := range reporttest.Pairs(s.pollAt(at)) {
			paged[f.Key.Group] = paged[f.Key.Group] || nearness.Of(f, s.now) <= nearness.Critical
		}
	}
	return s, paged
}

func TestAReplacedGroupOnlyWarns(t *testing.T) {
	const stop = 80 * minute
	for name, c := range map[string]struct {
		old, next deployment
		before    func(*fixture, model.Millis)
		pages     bool
	}{
		"recreated":      {next: deployment{newID: {stop + minute, forever}}},
		"rolling update": {next: deployment{newID: {stop - 5*minute, forever}}},
		"the exporter restarts at every poll": {
			next: deployment{newID: {stop - 5*minute, forever}}, before: func(s *fixture, at model.Millis) {
				if at > hour {
					s.restart()
				}
			},
		},
		"groups without members": {next: deployment{newID: {stop + minute, forever}}, before: func(s *fixture, _ model.Millis) {
			for _, g := range s.groups {
				g.state, g.proto = "Empty", ""
			}
		}},
		"no successor":                 {pages: true},
		"the other began much later":   {next: deployment{newID: {stop + 20*minute, forever}}, pages: true},
		"the other was always there":   {next: deployment{newID: {0, forever}}, pages: true},
		"the other is another service": {next: deployment{"search" + newID[5:]: {stop, forever}}, pages: true},
		"the other had stopped before": {next: deployment{newID: {stop - 10*minute, stop - 8*minute}}, pages: true},
		"two stop and two begin": {next: deployment{
			"cache-5d4f8c7b9a": {0, stop + minute}, newID: {stop, forever}, "cache-7f9c6d5b48": {stop + minute, forever},
		}},
		"two stop and one begins": {next: deployment{"cache-5d4f8c7b9a": {0, stop}, newID: {stop - 5*minute, forever}}, pages: true},
		"both began together": {
			old: deployment{oldID: {stop - 5*minute, stop}}, next: deployment{newID: {stop - 4*minute, forever}}, pages: true,
		},
		"the other never commits": {next: deployment{newID: {stop, forever}}, pages: true, before: func(s *fixture, _ model.Millis) {
			if g := s.groups[newID]; g != nil {
				g.noCommit, g.subscribed = true, map[string]bool{"t": true}
			}
		}},
		"the other's coordinator was down": {next: deployment{newID: {stop, forever}}, pages: true, before: func(s *fixture, at model.Millis) {
			s.editSnapshot = nil
			if at < stop {
				s.editSnapshot = func(snap *model.Snapshot) { snap.Problems = []model.Problem{{Stage: model.StageGroups}} }
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			all := deployment{oldID: {0, stop}}
			maps.Copy(all, c.old)
			maps.Copy(all, c.next)
			s, paged := all.run(t, c.before)
			f := s.forecast(oldID)
			if paged[oldID] != c.pages || f.Losses.Lost == 0 {
				t.Errorf("paged: %t, want %t; %d lost", paged[oldID], c.pages, f.Losses.Lost)
			}
			if u := nearness.Of(f.Pair, s.now); !c.pages && (f.Status != forecast.StatusAbandoned || u != nearness.Warning) {
				t.Errorf("it is %v and %v, want abandoned and a warning", f.Status, u)
			}
		})
	}
}

func TestOnlyTheLastOfManyDeploymentsPages(t *testing.T) {
	for _, every := range []model.Millis{2 * minute, 10 * minute} {
		all, last := deployment{}, ""
		for at := hour; at < hour+50*minute; at += every {
			last = fmt.Sprint("cache-", int64(epoch.Add(at)))
			all[last] = [2]model.Millis{at, at + every}
		}
		_, paged := all.run(t, nil)
		for name := range all {
			if paged[name] != (name == last) {
				t.Errorf("every %v: paged for %s: %t", every.Duration(), name, paged[name])
			}
		}
	}
}
