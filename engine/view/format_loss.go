package view

import "kafka-retention-exporter/predictor/losses"

// Evidence returns "observed" or "inferred".
func Evidence(r *losses.Record) string {
	if r.Inferred {
		return "inferred"
	}
	return "observed"
}
