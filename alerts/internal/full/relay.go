package full

import "kafka-retention-exporter/alerts/internal/promql"

// A relay is a recorded series with the time left and the label message of one of the exporter's verdict alerts.

// messageText is the relayed message of an alert, or empty. It is in __name__, outside the alert's identity.
const messageText = "{{ $labels.__name__ }}"

// relayRecord merges verdict alerts. The rules have their own severity and owner.
func relayRecord(verdicts string) string {
	return "clamp_min(" + promql.Merged("min", verdicts, "alert", "severity", "owner") + " - time(), 0)"
}

// withRelay adds the relay to the rule's own condition, which may be empty. A pending or firing alert keeps its labels
// and takes the relay's message, so it neither resolves nor waits again. Without one, the alert has no partition.
func (t exprContext) withRelay(own string) string {
	const anyPartition = "ignoring (partition, risk, message) "
	one := func(relay string) string { return "bottomk without (message) (1, " + relay + ")" }
	continued := func(matchers, relay string) string {
		return "0 * group without (" + alertLabels + ") (" + t.series(matchers) + ")\n  + " + anyPartition + "group_left (message) " + one(relay)
	}
	expr := continued("", t.relay) + "\nor " + anyPartition + one(t.relay)
	if own != "" {
		expr += "\nor ignoring (message) " + block(own)
	}
	if t.Portable {
		expr += "\nor ignoring (message) " + continued(firing, t.last(t.relay, t.keepFiring))
	}
	return expr
}

// messageToName moves the label message to messageText. It comes last, because most operators drop the name.
func messageToName(expr string) string {
	return "label_join(label_join(" + block(expr) + `, "__name__", "", "message"), "message", "")`
}

// unlessRelayed excludes the pairs of an extended topic that a relay covers. Their own series are by the raised retention.
func unlessRelayed(relay string) string {
	return unless("ignoring (partition, message) (" + relay + " and ignoring (consumergroup, message) " + topicExtended + ")")
}
