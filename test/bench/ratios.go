package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/test/docs"
	"kafka-retention-exporter/test/internal/releases"
)

// Up to these ratios, a figure is no higher than the release's, allowing for the noise of one run.
const (
	sameMemory = 1.05
	sameTime   = 1.1
)

// ratios compares the working tree with the release, both with summary, as far as both were measured.
// The table is only printed: its figures mean nothing once there is a newer release.
func (r *results) ratios() string {
	var rows [][]string
	add := func(f figure, release, current, limit float64) {
		if release > 0 && current > 0 { // NaN without polls
			ratio := current / release
			rows = append(rows, []string{f.name, f.format(release), f.format(current), fmt.Sprintf("%.3f", ratio), fmt.Sprint(limit), outcome(ratio <= limit)})
		}
	}
	c := &r.Cluster
	for _, l := range []struct {
		figure
		limit float64
	}{{calmPeak, sameMemory}, {incidentPeak, sameMemory}, {calmCPU, sameTime}, {calmBroker, sameTime}, {incidentBroker, sameTime}, {incidentCompact, 1.25}} {
		add(l.figure, l.of(&c.Release), l.of(&c.Summary), l.limit)
	}
	if v := c.Verdicts; v.Compared > 0 {
		all := c.Size.groupTopics()
		rows = append(rows, []string{
			"First verdicts, by poll of the incident", formatByPoll(v.Release), formatByPoll(v.Current),
			fmt.Sprintf("%d of %d later", v.Later, all), "0", outcome(v.Later == 0 && v.Compared == all),
		})
	}
	idle, release, current := ", "+number(float64(r.Idle.Groups))+" idle groups", &r.Idle.Release, &r.Idle.Summary
	add(figure{name: "Exporter peak memory" + idle, unit: "MB"}, release.PeakMB, current.PeakMB, sameMemory)
	add(figure{name: "Exporter CPU per poll and scrape" + idle, unit: "ms"}, release.SettledCPUMs, current.SettledCPUMs, 1.2)
	add(figure{name: "Broker CPU per poll" + idle, unit: "ms"}, release.SettledBrokerMs, current.SettledBrokerMs, 1.2)
	if rows == nil {
		return ""
	}
	return "\n" + docs.Table([]string{"With `summary`", "Release " + releases.Latest().Number, "Working tree", "Ratio", "At most", "Result"}, rows)
}

func formatByPoll(counts map[int]int) string {
	var parts []string
	for _, poll := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d at poll %d", counts[poll], poll))
	}
	return strings.Join(parts, ", ")
}

func outcome(met bool) string {
	if met {
		return "met"
	}
	return "missed"
}
