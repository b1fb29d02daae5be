// Package names lists the exporter's metric names for tests.
package names

import "kafka-retention-exporter/metrics"

// Served returns every metric name, including the _bucket, _sum and _count series of histograms.
func Served() []string {
	var all []string
	for _, f := range metrics.Families() {
		all = append(all, series(f.Name, f.Type == "histogram")...)
	}
	return all
}

func series(metric string, histogram bool) []string {
	if !histogram {
		return []string{metric}
	}
	return []string{metric, metric + "_bucket", metric + "_sum", metric + "_count"}
}
