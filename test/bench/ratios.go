package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/test/docs"
	"kafka-retention-exporter/test/helpers/releases"
)

// Up to these ratios, a figure is no higher than the release's, allowing for the noise of one run.
const (
	sameMemory = 1.05
	// smallHeap allows for the room that a small heap has, which saves a garbage collection in each poll.
	smallHeap = 1.1
	sameTime  = 1.1
)

// ratios returns the table that compares the working tree with the release. It is only printed, because its figures mean
// nothing once there is a newer release.
func (r *results) ratios() string {
	rows := r.ratioRows()
	if rows == nil {
		return ""
	}
	return "\n" + docs.Table([]string{"Figure", "Release " + releases.Latest().Number, "Working tree", "Ratio", "At most", "Result"}, rows)
}

// checkLimits returns an error that names each measured figure that has missed its limit.
func (r *results) checkLimits() error {
	var errs []error
	for _, row := range r.ratioRows() {
		if slices.Contains(row, missed) {
			errs = append(errs, fmt.Errorf("missed its limit: %s", row[0]))
		}
	}
	if r.Protect.Plain.Polls > 1 {
		if ratio, _ := r.Protect.ratio(); ratio > protectLimit {
			errs = append(errs, errors.New("missed its limit: broker CPU of protect"))
		}
	}
	return errors.Join(errs...)
}

// limited is a figure with the highest allowed ratio to that of the release.
type limited struct {
	figure
	limit float64
}

// ratioRows compares the working tree with the release, as far as both were measured.
func (r *results) ratioRows() (rows [][]string) {
	add := func(f figure, release, current, limit float64) {
		if release > 0 && current > 0 { // NaN without polls
			ratio := current / release
			rows = append(rows, []string{f.name, f.format(release), f.format(current), fmt.Sprintf("%.3f", ratio), fmt.Sprint(limit), outcome(ratio <= limit)})
		}
	}
	c := &r.Cluster
	for _, l := range []limited{{calmPeak, smallHeap}, {incidentPeak, smallHeap}, {calmCPU, sameTime}, {calmBroker, sameTime}, {incidentBroker, sameTime}, {incidentRules, 1.25}} {
		add(l.figure, l.of(&c.Release), l.of(&c.Summary), l.limit)
	}
	if v := c.Verdicts; v.Compared > 0 {
		all := c.Size.groupTopics()
		rows = append(rows, []string{
			"First verdicts, by poll of the incident", formatByPoll(v.Release), formatByPoll(v.Current),
			fmt.Sprintf("%d of %d later", v.Later, all), "0", outcome(v.Later == 0 && v.Compared == all),
		})
	}
	for i := range r.Shapes {
		measured := &r.Shapes[i]
		for _, l := range []limited{{calmCPU, sameTime}, {incidentCPU, sameTime}, {calmPeak, sameMemory}, {incidentPeak, sameMemory}, {requests, 1}} {
			l.name += ", " + shapes[i].name
			add(l.figure, l.of(&measured.Release), l.of(&measured.Summary), l.limit)
		}
	}
	idle, release, current := ", "+number(float64(r.Idle.Groups))+" idle groups", &r.Idle.Release, &r.Idle.Summary
	add(figure{name: "Exporter peak memory" + idle, unit: "MB"}, release.PeakMB, current.PeakMB, sameMemory)
	add(figure{name: "Exporter CPU per poll and scrape" + idle, unit: "ms"}, release.SettledCPUMs, current.SettledCPUMs, 1.2)
	add(figure{name: "Broker CPU per poll" + idle, unit: "ms"}, release.SettledBrokerMs, current.SettledBrokerMs, 1.2)
	return rows
}

func formatByPoll(counts map[int]int) string {
	var parts []string
	for _, poll := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, fmt.Sprintf("%d at poll %d", counts[poll], poll))
	}
	return strings.Join(parts, ", ")
}

const missed = "missed"

func outcome(met bool) string {
	if met {
		return "met"
	}
	return missed
}
