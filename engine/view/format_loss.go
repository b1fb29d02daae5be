package view

import (
	"fmt"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/losses"
)

// Evidence returns "observed" or "inferred".
func Evidence(r *losses.Record) string {
	if r.Inferred {
		return "inferred"
	}
	return "observed"
}

// RewindCommand returns a dry run that moves the group back to the skipped records of one partition, or "" if none
// are left or Kafka does not store the group's offsets.
func RewindCommand(r *losses.Record) string {
	if r.Skipped.Len() == 0 || r.Readable.Len() == 0 || r.External || r.ReadByOverride {
		return ""
	}
	return fmt.Sprintf(`kafka-consumer-groups.sh --bootstrap-server "$BOOTSTRAP" --group %s --topic %s:%d --reset-offsets --to-offset %d --dry-run`,
		human.ShellQuote(r.Group), human.ShellWord(r.Topic), r.Partition, r.Readable.From)
}
