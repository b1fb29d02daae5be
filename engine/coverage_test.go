package engine

import (
	"reflect"
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/test/helpers/reporttest"
)

func TestEachPairCountsOnce(t *testing.T) {
	result := Result{Snapshot: &model.Snapshot{
		Platform: model.Platform{Name: "WarpStream", Lacks: model.LogSizes},
		Brokers:  map[model.BrokerID]model.Broker{1: {Up: true}, 2: {}},
		Groups:   map[string]model.Group{"billing": {}}, GroupsNamed: []string{"billing", "typo"},
	}, Report: reporttest.Draft{
		Pairs: []forecast.Pair{
			{}, {Quality: forecast.Quality{Reason: model.Known(forecast.NotEnoughHistory)}}, {Log: logs.Facts{Basis: logs.TimeOnly | logs.Arrival}},
			{
				Log: logs.Facts{Basis: logs.TimeOnly}, Quality: forecast.Quality{Reason: model.Known(forecast.NoCommit)},
			},
		},
		UnknownGroups: map[string]forecast.Reason{"secret": forecast.Unreadable},
	}.Pack()}
	got, want := result.Coverage(), Coverage{
		Platform: "WarpStream", Lacks: []string{"log sizes"}, Brokers: 2, BrokersUp: 1, Groups: 1,
		Full: 2, WarmingUp: 1, Reduced: 1, None: 1, ByBasis: Counts{"arrival+time_only": 1}, ByReason: Counts{"no_commit": 1},
		UnknownGroups: Counts{"unreadable": 1}, NamedNotFound: []string{"typo"},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}
