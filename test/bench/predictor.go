package main

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"

	"kafka-retention-exporter/test/docs"
)

// predictorTrial names the trial that runs the predictor's own benchmarks.
const predictorTrial = "predictor"

// predictorCost is the predictor's state size and CPU time per forecast. Sizes include map overhead
// and exclude the snapshot. CPU times include GC and are summed over all cores.
type predictorCost struct {
	PartitionBytes, PairBytes float64
	ForecastNs                float64 // one group per partition, including the per-partition work
	SharedNs                  float64 // 100,000 pairs, 50 per partition
	Load                      float64
	Day                       string
}

// measurePredictor runs the predictor's own tests and benchmarks.
func measurePredictor(ctx context.Context) (s predictorCost, err error) {
	text, err := exec.CommandContext(ctx, "go", "test", "-run", "^TestState", "-bench", "^BenchmarkForecast", "-benchtime", "2s", "-v", "kafka-retention-exporter/predictor").CombinedOutput()
	if err != nil {
		return s, fmt.Errorf("measure the predictor: %w\n%s", err, text)
	}
	if err := s.read(string(text)); err != nil {
		return s, fmt.Errorf("measure the predictor: %w\n%s", err, text)
	}
	s.Load, s.Day = loadAverage(), today()
	return s, nil
}

// read parses the output of go test.
func (s *predictorCost) read(text string) error {
	for _, one := range []struct {
		to      *float64
		pattern string
	}{
		{&s.PartitionBytes, `(\d+) bytes (?:a|per) partition`},
		{&s.PairBytes, `(\d+) bytes (?:a|per) pair`},
		{&s.ForecastNs, `BenchmarkForecast(?:-\d+)?\s.*?([\d.]+) cpu-ns/pair`},
		{&s.SharedNs, `BenchmarkForecastShared(?:-\d+)?\s.*?([\d.]+) cpu-ns/pair`},
	} {
		found := regexp.MustCompile(one.pattern).FindStringSubmatch(text)
		if found == nil {
			return fmt.Errorf("no output matches %s", one.pattern)
		}
		value, err := strconv.ParseFloat(found[1], 64)
		if err != nil {
			return fmt.Errorf("read %s: %w", found[1], err)
		}
		*one.to = value
	}
	return nil
}

func (s *predictorCost) text() string {
	return fmt.Sprintf("Measured on %s at a load average of %.1f.\n\n", s.Day, s.Load) + docs.Table([]string{"Figure", "Measured"}, [][]string{
		{"State per partition", number(s.PartitionBytes) + " bytes"},
		{"State per pair", number(s.PairBytes) + " bytes"},
		{"CPU per forecast, 1 group per partition", number(s.ForecastNs/1000) + " µs"},
		{"CPU per forecast, 50 groups per partition", number(s.SharedNs/1000) + " µs"},
	})
}
