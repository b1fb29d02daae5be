package unread

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

func TestOnlyTheOperatorOrKafkaSaysThatAGroupNeedNotRead(t *testing.T) {
	type pair = forecast.Pair
	const abandoned, left, noCommit = forecast.StatusAbandoned, forecast.StatusLeft, forecast.StatusNeverCommitted
	required := Group{Requirement: RequiredByOverrides}
	at := func(markers forecast.Markers) pair { return pair{Backlog: forecast.Backlog{Markers: markers}} }
	for name, test := range map[string]struct {
		group  Group
		pair   pair
		reason Reason
		need   Need
	}{
		"stopped":                     {Group{}, pair{Status: forecast.StatusStopped}, InUse, MustRead},
		"exempt":                      {Group{Requirement: ExemptByOverrides}, pair{}, Exempt, NeedNotRead},
		"a visitor":                   {Group{IsVisitor: true}, pair{}, Visitor, MayRead},
		"a required visitor":          {Group{Requirement: RequiredByPolicy, IsVisitor: true}, pair{}, InUse, MustRead},
		"abandoned":                   {Group{}, pair{Status: abandoned}, Abandoned, MayRead},
		"abandoned, but required":     {required, pair{Status: abandoned}, InUse, MustRead},
		"has left":                    {Group{}, pair{Status: left}, Left, MayRead},
		"replaced with a backlog":     {Group{}, pair{Status: abandoned, Unconsumed: forecast.Unconsumed{Replaced: true}}, Replaced, MayRead},
		"replaced while it kept up":   {Group{}, pair{Status: abandoned, Unconsumed: forecast.Unconsumed{KeptUp: true}}, HandedOver, NeedNotRead},
		"expired":                     {Group{}, pair{Position: forecast.Position{Kind: forecast.Expired}}, Expired, MayRead},
		"no commit":                   {Group{}, pair{Status: noCommit}, Uncommitted, MayRead},
		"not assigned":                {Group{}, pair{Status: noCommit, Position: forecast.Position{IsUnassigned: true}}, Unassigned, NeedNotRead},
		"markers that were seen":      {required, at(forecast.SeenMarkers), Markers, NeedNotRead},
		"likely markers":              {Group{}, at(forecast.LikelyMarkers), Markers, NeedNotRead},
		"likely markers, if required": {required, at(forecast.LikelyMarkers), MayBeMarkers, MayRead},
	} {
		if got := test.group.Records(&test.pair).Reason; got != test.reason || got.Need() != test.need {
			t.Errorf("%s: reason %d and need %d, want %d and %d", name, got, got.Need(), test.reason, test.need)
		}
	}
}

func TestTheFirstRecordThatAGroupMayNeed(t *testing.T) {
	const logStart = 100
	for name, test := range map[string]struct {
		position       forecast.Position
		from, mustFrom model.Offset
	}{
		"in the log":           {forecast.Position{Kind: forecast.Committed, Offset: 150}, 150, 150},
		"below the log start":  {forecast.Position{Kind: forecast.Committed, Offset: 50}, logStart, logStart},
		"moved beyond the end": {forecast.Position{Kind: forecast.Committed, Offset: 900, BeforeOvershoot: model.Known[model.Offset](120)}, 120, 120},
		"without a commit":     {forecast.Position{Kind: forecast.Assumed, Offset: 150}, logStart, 150},
	} {
		f := forecast.Pair{Position: test.position}
		f.Log.Start = model.Known[model.Offset](logStart)
		if got := (Group{}).Records(&f); got.From != test.from || got.MustFrom != test.mustFrom {
			t.Errorf("%s: got %+v, want %d and %d", name, got, test.from, test.mustFrom)
		}
	}
}
