package advice

import (
	"fmt"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// formatDuration formats d in a single readable unit.
func formatDuration(d model.Millis) string {
	s := float64(d) / 1000
	switch {
	case d >= model.UnlimitedAge:
		return "100 years or more"
	case d < 1000:
		return fmt.Sprintf("%d ms", d)
	case s < 120:
		return fmt.Sprintf("%.4g s", s)
	case s < 2*3600:
		return fmt.Sprintf("%.4g min", s/60)
	case s < 48*3600:
		return fmt.Sprintf("%.4g h", s/3600)
	case s < 9999*86400:
		return fmt.Sprintf("%.4g days", s/86400)
	}
	return fmt.Sprintf("%.4g years", s/86400/365)
}

// readOrNot ends the comment of a command that deletes records which the present config keeps. That
// comment must name the records.
const readOrNot = ", read or not: run whatif first"

// setConfigCommand returns the command that sets topic configs.
func setConfigCommand(topic, settings string) string {
	return "kafka-configs.sh --bootstrap-server \"$BOOTSTRAP\" --alter --entity-type topics --entity-name " + human.ShellWord(topic) + " --add-config '" + settings + "'"
}

// deleteConfigCommand returns the command that removes topic configs.
func deleteConfigCommand(topic, names string) string {
	return "kafka-configs.sh --bootstrap-server \"$BOOTSTRAP\" --alter --entity-type topics --entity-name " + human.ShellWord(topic) + " --delete-config " + names
}
