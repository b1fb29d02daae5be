package statuspage

import (
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict/wording"
)

// frame is the data of the header.
type frame struct {
	MetricsPath string
	JSONURL     string // of the forecasts that the page is about
	// ListURL, TopicsURL and ReportURL keep the owners that the page is about.
	ListURL, TopicsURL, ReportURL string
	Team                          string // names those owners
	Title                         string
	Headline                      string
	Part                          string // empty if the exporter watches the whole cluster
	Good                          bool
	Polled                        displayTime // zero before the first successful poll
	// ClusterName is the value of --cluster.name. It may be empty.
	ClusterID, ClusterName string
	Refresh                int // seconds between refreshes by status.js
}

func (p *Pages) frame(v *view.View, title string, only selector.Selector) frame {
	owners := selector.Selector{Owners: only.Owners}
	f := frame{
		MetricsPath: strings.TrimPrefix(p.cfg.MetricsPath, "/"), Title: title, Good: v.Up(), Headline: headline(v),
		ListURL: selectedURL("./", owners), TopicsURL: selectedURL("topics", owners), ReportURL: selectedURL("report", owners),
		Team:    human.Escape(strings.Join(only.Owners, " or ")),
		Refresh: max(1, int(p.cfg.PollInterval.Seconds())), Part: wording.PartNotice(v.Part), JSONURL: apiURL("forecasts", filter{}),
	}
	if v.Info.Name != "" {
		f.ClusterName = nameText(v.Info.Name)
		f.Title += " · " + f.ClusterName
	}
	if at, ok := v.LastSuccess.At(); ok {
		f.Polled = formatTime(at)
	}
	if v.Snapshot != nil {
		f.ClusterID = nameText(v.Snapshot.ClusterID)
	}
	return f
}

func headline(v *view.View) string {
	obstacle, watchesNothing := v.Obstacle.Get()
	switch {
	case v.Polls == 0:
		return "Waiting for the first poll."
	case !v.Polling():
		return "No poll has finished recently."
	case watchesNothing && obstacle.IsTimeout():
		return "Kafka answers too slowly, so no group is watched. Raise --poll.interval to wait longer."
	case watchesNothing:
		return "The offsets cannot be read (" + obstacle.Cause + "), so no group is watched."
	case !v.Up():
		return "No broker is reachable."
	}
	switch nothing, _ := v.NothingToMonitor(); {
	case nothing != "":
		return "The cluster is reachable, but there is nothing to monitor."
	case missesData(v):
		return "The cluster is reachable, but some data could not be read."
	}
	return "The cluster is reachable."
}

func missesData(v *view.View) bool {
	return len(v.Snapshot.Problems) > 0 || len(v.Snapshot.TopicsHidden) > 0 || len(v.Snapshot.GroupsHidden) > 0
}
