package full

import (
	"time"

	"kafka-retention-exporter/alerts/internal/promql"
	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/internal/engine/verdict/threshold"
)

// lossRules cover actual and predicted losses.
func lossRules() []rule {
	const stopped = pairText + " has stopped consuming. " + lossInText
	return []rule{
		recordsLost(),
		{
			alert: "KafkaRetentionLossCertain", severity: alertconfig.Critical, input: pairTimeToLatestLoss, expr: lossIsNear,
			wait: 2 * time.Minute, keepFiring: 15 * time.Minute,
			summary:     "Consumer group is about to lose records to retention, even by the optimistic estimate.",
			description: predictedText + lossWithinText + plainDeletionText,
			detailed:    forecastFacts() + predictedText + lossWithinText + deletionText,
		},
		lossPredicted(alertconfig.Critical, 2*time.Minute),
		lossPredicted(alertconfig.Warning, 10*time.Minute),
		{
			alert: "KafkaRetentionGroupStopped", severity: alertconfig.Warning, input: pairStoppedTimeToLoss, expr: lossIsNear,
			wait: 10 * time.Minute, keepFiring: 15 * time.Minute,
			summary:     "Consumer group has stopped, and retention will soon delete its unread records.",
			description: stopped + plainDeletionText,
			detailed:    forecastFacts() + stopped + deletionText,
		},
		halfUsed(),
	}
}

// lossIsNear is the condition on a time to loss. A lag of 1 warns but does not page.
func lossIsNear(t exprContext) string {
	expr := block(t.withinHorizon()) + unless(pairLost) + unlessUnused + unlessRelayed(protectedLoss)
	if t.severity == alertconfig.Critical {
		expr += unless(pairLagIsOne)
	}
	return expr
}

// lossPredicted uses one name for both severities, so that they share a runbook and the critical
// alert inhibits the warning.
func lossPredicted(s alertconfig.Severity, wait time.Duration) rule {
	verdictInput, verdictText, relay := tombstoneDeadline, tombstonesText, protectedLoss
	if s == alertconfig.Critical {
		verdictInput, verdictText, relay = expiryDeadline, expiryText, protectedPage
	}
	unlessVerdict := func(text string) string {
		return ifRelayed(pairText+relayedText, "{{ if $labels.risk }}"+verdictText+"{{ else }}"+text+"{{ end }}")
	}
	return rule{
		alert: "KafkaRetentionLossPredicted", severity: s, escalates: s == alertconfig.Critical, input: pairTimeToLoss, nearInput: pairNearLoss,
		verdictInput: verdictInput, relay: relay,
		expr: func(t exprContext) string { return anyOf(lossIsNear(t), verdictIsNear(t)) },
		wait: wait, keepFiring: 15 * time.Minute,
		summary:     "Consumer group is predicted to lose records to retention.",
		description: unlessVerdict(predictedText + lossInText + plainDeletionText),
		detailed:    unlessVerdict(forecastFacts() + predictedText + lossInText + deletionText),
	}
}

// verdictIsNear is the condition on verdictInput. Both the exporter's threshold and the rule's must be crossed.
func verdictIsNear(t exprContext) string {
	t.input = t.verdictInput
	limit, _ := t.horizon()
	if t.Portable {
		return anyOf(t.below(limit), t.whileInputIsAbsent())
	}
	return t.below(limit)
}

// halfUsed has a short description, because a cluster-wide incident raises it for every pair at once.
func halfUsed() rule {
	return rule{
		alert: "KafkaRetentionHalfUsed", severity: alertconfig.Warning, input: pairUsed, inputLooksBack: true, relay: protectedUsed,
		// The margin also applies while pending, or a ratio that oscillates around the threshold
		// would never fire. Batch groups on schedule are expected to lag.
		expr: func(t exprContext) string {
			over := t.input + " > " + t.limit(usedThreshold())
			expr := anyOf(over, over+usedMargin+t.andActive(""))
			if t.Portable { // a raise can lower the ratio an evaluation before the relay is recorded
				expr = anyOf(expr, "max_over_time("+t.input+promql.Range(t.Window(promql.ScrapeGap))+") > "+t.limit(usedThreshold())+t.andActive(firing))
			}
			return block(expr) + unless(pairBatch) + unlessUnused + unlessRelayed(t.relay)
		},
		wait: 5 * time.Minute, keepFiring: 5 * time.Minute,
		summary:     "Consumer group lag has used much of the topic's retention.",
		description: pairText + ifRelayed(relayedText, usedText+" The exporter's status page shows the time left."+speedUpText),
		detailed:    pairText + ifRelayed(relayedText, usedTimeLeftText+speedUpText),
	}
}

// recordsLost fires when the exporter counts a loss, and for as long as the committed offset stays
// below the log start. It uses the loss timestamp because the counter appears to rise whenever its
// series returns: after a replica, sidecar or shard was down, or the granularity changed.
func recordsLost() rule {
	return rule{
		alert: "KafkaRetentionRecordsLost", severity: alertconfig.Critical, input: pairLostCount,
		expr: func(t exprContext) string {
			within := func(d time.Duration) string { return pairLastLost + " > time() - " + promql.Seconds(t.Window(d)) }
			// Covers a loss that happened while Prometheus was down.
			still := pairLost + "\n  and " + within(threshold.UnresolvedLoss)
			// An exporter that takes over the pair, or restarts without state, has counted no loss.
			stays := pairLost + t.andFiredWithin(24*time.Hour)
			// It also considers the group abandoned, so only new pages exclude retired pairs.
			inUse := unless(pairRetired)
			return t.input + unless(pairUnsubscribed) + "\nand " + block(anyOf(within(threshold.RecentLoss)+inUse, still+inUse, stays))
		},
		keepFiring:  15 * time.Minute,
		summary:     "Retention has deleted records that the consumer group had not read.",
		description: plainLostText,
		detailed:    lostText(),
	}
}
