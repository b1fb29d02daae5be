package advice

import "kafka-retention-exporter/internal/human"

// readOrNot ends the comment of a command that deletes records which the present config keeps. That
// comment must name the records.
const readOrNot = ", read or not: run whatif first"

const alterTopic = `kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type topics --entity-name `

// setConfigCommand returns the command that sets topic configs.
func setConfigCommand(topic, settings string) string {
	return alterTopic + human.ShellWord(topic) + " --add-config '" + settings + "'"
}

// deleteConfigCommand returns the command that removes topic configs.
func deleteConfigCommand(topic, names string) string {
	return alterTopic + human.ShellWord(topic) + " --delete-config " + names
}
