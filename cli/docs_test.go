package cli

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/metrics"
	"kafka-retention-exporter/test/docs"
)

var update = flag.Bool("update", false, "write the generated tables into docs/")

// TestManualTables compares the documented metrics and flags with the program's.
func TestManualTables(t *testing.T) {
	for path, tables := range map[string]map[string]string{
		"docs/reference/metrics.md":       {"metrics": metricTable()},
		"docs/reference/configuration.md": {"flags": flagTable()},
	} {
		t.Run(path, func(t *testing.T) { checkTables(t, repoRoot+path, tables) })
	}
}

func checkTables(t *testing.T, path string, tables map[string]string) {
	have, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	want := string(have)
	for name, table := range tables {
		if want, err = docs.Replace(want, name, table); err != nil {
			t.Fatal(err)
		}
	}
	if want == string(have) {
		return
	}
	if !*update {
		t.Fatalf("the tables in %s are out of date: run make docs", path)
	}
	if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
		t.Fatal(err)
	}
}

func metricTable() string {
	var rows [][]string
	for _, f := range metrics.Families() {
		rows = append(rows, []string{"`" + f.Name + "`", f.Type, codeList(f.Labels), detail(f), firstSentence(f.Help)})
	}
	return docs.Table([]string{"metric", "type", "labels", "at detail", "meaning"}, rows)
}

// firstSentence keeps the table to one line for each metric. A scrape has the whole help text.
func firstSentence(text string) string {
	if first, _, found := strings.Cut(text, ". "); found {
		return first + "."
	}
	return text
}

// detail lists the values of --metrics.detail that serve a metric.
func detail(f metrics.Family) string {
	var serving []string
	for _, name := range []string{"full", "standard", "summary"} {
		if d, _ := exporter.ParseDetail(name); d.Serves(f.Name) {
			serving = append(serving, name)
		}
	}
	if len(serving) == 3 {
		return "all"
	}
	return strings.Join(serving, ", ")
}

func flagTable() string {
	var rows [][]string
	for _, f := range newCommandLine(io.Discard).app.Model().Flags {
		if f.Hidden || strings.HasPrefix(f.Name, "help") {
			continue
		}
		rows = append(rows, []string{"`--" + f.Name + "`", codeList(f.Default), f.Help})
	}
	return docs.Table([]string{"flag", "default", "meaning"}, rows)
}

func codeList(words []string) string {
	var out []string
	for _, w := range words {
		if w != "" {
			out = append(out, "`"+w+"`")
		}
	}
	return strings.Join(out, ", ")
}

func TestDocumentedExternalOffsetsAreValid(t *testing.T) {
	text, err := os.ReadFile(repoRoot + "docs/reference/external-offsets.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, shown := strings.Cut(string(text), "```yaml\npositions:")
	if !shown {
		t.Fatal("the page has no positions example")
	}
	example, _, _ = strings.Cut(example, "```")
	path := filepath.Join(t.TempDir(), "config.yml")
	if err := os.WriteFile(path, []byte("positions:"+example), 0o600); err != nil {
		t.Fatal(err)
	}
	s, _, err := load([]string{"--config.file=" + path, "--kafka.brokers=a:1"}, emptyEnv, os.Stderr)
	if err != nil || len(s.positions) < 2 {
		t.Fatalf("%+v, %v", s, err)
	}
	if _, err := s.appConfig(os.LookupEnv); err != nil {
		t.Error(err)
	}
}
