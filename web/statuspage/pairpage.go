package statuspage

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/predictor/logs"
	"kafka-retention-exporter/predictor/losses"
	"kafka-retention-exporter/verdict/topicconfig"
)

// pairPage is the data of pair.html.
type pairPage struct {
	frame
	Found       bool
	Requested   string
	Pair        *pairText
	Verdict     line   // of the group and topic
	Cards       []card // empty without a risk
	Protection  protection
	StateText   string
	Lost        *lossHelp
	Losses      lossTable
	Log         segmentChart
	Projection  projectionChart
	Assumptions []string
	Inputs      []input
	Findings    findingList
}

// ServePair serves the page of the pair named by the parameters group, topic and partition.
func (p *Pages) ServePair(w http.ResponseWriter, req *http.Request) {
	q := req.URL.Query()
	s := p.scene(q)
	v := s.View
	index, topic, ok := s.findPair(q)
	if !ok {
		requested := nameText(q.Get("group")) + " on " + nameText(q.Get("topic")) + ", partition " + nameText(q.Get("partition"))
		p.render(w, req, v.Login(), http.StatusNotFound, "pair.html", pairPage{frame: p.frame(v, "No committed offset", s.team()), Requested: requested})
		return
	}
	f := s.Pair(index)
	text := s.pairText(f, topic)
	page := pairPage{
		frame: p.frame(v, fmt.Sprintf("%s on %s, partition %d", text.Group, text.Topic, text.Partition), s.team()),
		Found: true, Pair: &text, Verdict: s.line(topic), Cards: s.cards([]*row{topic}, 1),
		Lost: newLossHelp(f, v.Snapshot.Groups[f.Key.Group].Kind == model.KindExternal), Inputs: inputsOf(f, v.Report.Pair(index), v),
		Protection: s.protectionOf(f.Key.Group, f.Key.Topic),
	}
	if state, ok := f.State.Get(); ok && !explainsByState(f) {
		page.StateText = "The group " + stateText(state) + "."
	}
	sameTopic := func(name string) bool { return name == f.Key.Topic }
	page.Findings = s.findingList(sameTopic, false, query{filter: s.named("", f.Key.Topic), harmless: true}.url())
	otherPartition := func(r *losses.Record) bool { return r.Partition != f.Key.Partition }
	page.Losses = s.lossTable(slices.DeleteFunc(v.Losses(f.Key.Group, f.Key.Topic), otherPartition), pairLosses)
	reader := byName(f.Key.Group, f.Key.Topic)
	page.JSONURL, page.Losses.AllURL = apiURL("forecasts", reader), apiURL("losses", reader)
	log, known := p.logOf(f, v)
	if known {
		page.Projection = newProjectionChart(f, log, v.Report.At)
	}
	if known && !log.Settings.Nominal {
		page.Log = newSegmentChart(f, log, v.Report.At, topic)
	}
	page.Assumptions = assumptions(f, log, known, v.Report.At)
	p.render(w, req, v.Login(), http.StatusOK, "pair.html", page)
}

// findPair returns the position of a pair in the report, and the row of its group and topic.
func (s scene) findPair(q url.Values) (index int, topic *row, ok bool) {
	partition, err := strconv.ParseInt(q.Get("partition"), 10, 32)
	if err != nil {
		return 0, nil, false
	}
	for _, r := range ofGroup(s.topics, resolveGroup(s.topics, q.Get("group"))) {
		for i := r.From; i < r.To && r.Topic == q.Get("topic"); i++ {
			if s.Report.Key(i).Partition == int32(partition) {
				return i, r, true
			}
		}
	}
	return 0, nil, false
}

// logOf returns the predictor's estimate of the pair's log, or false if there is none or its inputs
// are stale.
func (p *Pages) logOf(f forecast.Pair, v *view.View) (forecast.Log, bool) {
	if !v.Current() || !v.InputsFresh(f) {
		return forecast.Log{}, false
	}
	for _, l := range p.cfg.Logs(f.Key.Topic, v.Report.At) {
		if l.Key != f.Key.PartitionKey {
			continue
		}
		if assumesSurge(f) {
			l.Goes = deletionsInSurge(l, f.Log.ByteRate.Or(0), v.Report.At)
		}
		return l, len(l.Segments) > 0
	}
	return forecast.Log{}, false
}

// input is a named value, such as an input of a forecast.
type input struct{ Name, Value string }

// inputsOf lists the inputs of the forecast f. reported is the same forecast with its stale parts.
func inputsOf(f, reported forecast.Pair, v *view.View) []input {
	in := f.Log
	out := []input{
		{"Committed offset", orUnknown(f.Position.Committed(), human.Int)},
		{"Unread offsets", orUnknown(f.Lag(), human.Int)},
		{"Unread bytes", orUnknown(reported.Backlog.Bytes, human.Bytes)},
		{"Largest timestamp up to the next unread record", formatMaybeTime(f.Backlog.NextTimestamp).Text},
		{"Retention used", orUnknown(f.Backlog.Used, func(u float64) string { return fmt.Sprintf("%.1f%%", u*100) })},
		{"Log start offset", orUnknown(in.Start, human.Int)},
		{"High watermark", orUnknown(in.End, human.Int)},
		{"Log size", orUnknown(in.Size, human.Bytes)},
		{"Segment of the committed offset", segmentText(reported.IfStopped)},
		{"Effective retention.ms", limitText(in.RetentionMs, topicconfig.RetentionText)},
		{"Effective retention.bytes", limitText(in.RetentionBytes, human.Bytes)},
		{"Retention check interval", orUnknown(in.CheckInterval, human.Duration)},
		{"Consumption rate", orUnknown(f.Pace.Rate, formatRate)},
		{"Produce rate", orUnknown(in.ProduceRate, formatRate)},
		{"Produce rate (bytes)", orUnknown(in.ByteRate, func(r float64) string { return human.Bytes(r) + "/s" })},
		{"Group state at the coordinator", cmp.Or(nameText(f.Standing.GroupState), "unknown")},
		{"Leader", orUnknown(in.Leader, func(b model.BrokerID) string { return "broker " + strconv.Itoa(int(b)) })},
		{"Estimated deletion if stopped now", formatMaybeTime(f.Stopped()).Text},
		{"Unread offsets at risk in a failover", orUnknown(f.Backlog.FailoverExposed, human.Int)},
		{"Offsets lost so far", human.Int(f.Losses.Lost)},
		{"Committed offset read at", formatMaybeTime(f.Position.ReadAt).Text},
		{"Oldest other input read at", formatMaybeTime(f.Quality.InputsAt).Text},
	}
	if expire, ok := v.Report.Groups[f.Key.Group]; ok {
		out = append(out, input{"Earliest expiry of committed offsets", formatMaybeTime(expire.OffsetsExpire).Text})
	}
	return out
}

func segmentText(d logs.Deletion) string {
	base, ok := d.SegmentBase.Get()
	next, closed := d.SegmentEnd.Get()
	switch {
	case !ok:
		return "unknown"
	case !closed:
		return "from " + human.Int(base) + ", probably the active segment"
	}
	return "from " + human.Int(base) + " to " + human.Int(next-1)
}
