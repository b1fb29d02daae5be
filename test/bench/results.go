package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"runtime"
	"strings"
	"time"

	"kafka-retention-exporter/test/docs"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
)

const resultsFile = "test/bench/results.json"

// results holds the last figures of each trial.
type results struct {
	Cluster   comparison                          `json:",omitzero"`
	KeepUp    [len(keepUpScenes)]keepUpComparison `json:",omitzero"`
	Shapes    [len(shapes)]shapeComparison        `json:",omitzero"`
	Idle      idleComparison                      `json:",omitzero"`
	Protect   protectComparison                   `json:",omitzero"`
	Predictor predictorCost                       `json:",omitzero"`
}

// merge replaces the figures of the trials that newer has.
func (r *results) merge(newer results) {
	if newer.Cluster.Day != "" {
		r.Cluster = newer.Cluster
	}
	for i := range newer.KeepUp {
		if newer.KeepUp[i].Day != "" {
			r.KeepUp[i] = newer.KeepUp[i]
		}
	}
	for i := range newer.Shapes {
		if newer.Shapes[i].Day != "" {
			r.Shapes[i] = newer.Shapes[i]
		}
	}
	if newer.Idle.Day != "" {
		r.Idle = newer.Idle
	}
	if newer.Protect.Day != "" {
		r.Protect = newer.Protect
	}
	if newer.Predictor.Day != "" {
		r.Predictor = newer.Predictor
	}
}

// readResults loads the results of earlier runs, if any.
func readResults() (all results, err error) {
	text, err := os.ReadFile(resultsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return results{}, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	return all, err
}

func (r *results) save(file string) error {
	text, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(file, append(text, '\n'), 0o644)
}

// publish merges new figures into resultsFile, and renders the generated sections of the docs from it.
func publish(measured results) error {
	r, err := readResults()
	if err != nil {
		return err
	}
	r.merge(measured)
	if err := r.save(resultsFile); err != nil {
		return err
	}
	for _, s := range r.sections() {
		page, err := os.ReadFile(s.file)
		if err != nil {
			return err
		}
		updated, err := docs.Replace(string(page), s.name, s.text)
		if err != nil {
			return fmt.Errorf("%s: %w", s.file, err)
		}
		if err := os.WriteFile(s.file, []byte(updated), 0o644); err != nil {
			return err
		}
	}
	return nil
}

func today() string { return time.Now().UTC().Format(time.DateOnly) }

// machine describes the hardware and software versions.
func machine() string {
	cpu := "an unknown processor"
	if text, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		for line := range strings.Lines(string(text)) {
			if name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == "model name" {
				cpu = strings.TrimSpace(value)
				break
			}
		}
	}
	release, err := os.ReadFile("/proc/sys/kernel/osrelease")
	if err != nil {
		release = []byte("unknown")
	}
	return fmt.Sprintf("%d cores of %s, Linux %s, %s, Apache Kafka %s", runtime.NumCPU(), cpu,
		strings.TrimSpace(string(release)), runtime.Version(), kafkatest.DefaultVersion)
}
