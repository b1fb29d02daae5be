package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

// scrape is a response from /metrics.
type scrape struct {
	text      string
	gzipBytes int
	samples   map[string]map[string]float64 // by metric name, then by labels as written
}

// scrapeOf requests the format that Prometheus does, so that an exporter encodes no second one.
func scrapeOf(ctx context.Context, s *server) (scrape, error) {
	gzipped, err := s.get(ctx, "/metrics", http.Header{
		"Accept":          {"application/openmetrics-text;version=1.0.0,text/plain;version=0.0.4;q=0.5"},
		"Accept-Encoding": {"gzip"},
	})
	if err != nil {
		return scrape{}, err
	}
	reader, err := gzip.NewReader(bytes.NewReader(gzipped))
	if err != nil {
		return scrape{}, fmt.Errorf("decompress scrape: %w", err)
	}
	text, err := io.ReadAll(reader)
	if err != nil {
		return scrape{}, fmt.Errorf("decompress scrape: %w", err)
	}
	parsed, err := parseScrape(string(text))
	parsed.gzipBytes = len(gzipped)
	return parsed, err
}

func parseScrape(text string) (scrape, error) {
	s := scrape{text: text, samples: map[string]map[string]float64{}}
	for line := range strings.SplitSeq(text, "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		space := strings.LastIndexByte(line, ' ')
		value, err := strconv.ParseFloat(line[space+1:], 64)
		if err != nil || space < 0 {
			return s, fmt.Errorf("parse scrape: invalid line %q", line)
		}
		name, labels, _ := strings.Cut(strings.TrimSuffix(line[:space], "}"), "{")
		if s.samples[name] == nil {
			s.samples[name] = map[string]float64{}
		}
		s.samples[name][labels] = value
	}
	return s, nil
}

func (s scrape) sum(metric string) (total float64) {
	for _, value := range s.samples[metric] {
		total += value
	}
	return total
}

func (s scrape) series() (n int) {
	for _, series := range s.samples {
		n += len(series)
	}
	return n
}

func pollsOf(s scrape) float64 { return s.sum("kafka_retention_polls_total") }

// missingFrom counts, by metric, the series of s that other lacks.
func (s scrape) missingFrom(other scrape) map[string]int {
	missing := map[string]int{}
	for name, series := range s.samples {
		describesExporter := name == "kafka_retention_build_info" || name == "kafka_retention_exporter_info"
		if describesExporter && len(other.samples[name]) > 0 {
			continue // its labels name the version or the address
		}
		for labels := range series {
			if _, ok := other.samples[name][labels]; !ok {
				missing[name]++
			}
		}
	}
	return missing
}
