package doctor

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
)

// coverageText says how many forecasts the exporter can make, and why it simplifies or lacks the others.
func coverageText(c engine.Coverage) string {
	sentences := []string{possibleForecasts(c)}
	if c.WarmingUp > 0 {
		sentences = append(sentences, fmt.Sprintf("For %d it needs more polls, to measure how fast the group reads.", c.WarmingUp))
	}
	for _, basis := range slices.Sorted(maps.Keys(c.ByBasis)) {
		sentences = append(sentences, fmt.Sprintf("It simplifies %d, because %s (%s).", c.ByBasis[basis], basisClauses.Replace(basis), basis))
	}
	for _, reason := range forecast.Reasons() {
		if n := c.ByReason[reason.String()]; n > 0 {
			sentences = append(sentences, fmt.Sprintf("It cannot make %d (%s): %s", n, reason, engine.ReasonText(reason)))
		}
		if n := c.UnknownGroups[reason.String()]; n > 0 {
			sentences = append(sentences, fmt.Sprintf("It does not know the partitions of %s (%s): %s", human.Count(n, "group"), reason, engine.ReasonText(reason)))
		}
	}
	return strings.Join(sentences, " ")
}

func possibleForecasts(c engine.Coverage) string {
	switch all := c.Full + c.Reduced + c.None; all {
	case 0:
		return "The exporter knows of no group that reads a watched partition."
	case c.Full:
		return fmt.Sprintf("The exporter can make %s, one for each group and partition.", human.Count(all, "full forecast"))
	default:
		return fmt.Sprintf("The exporter can make %d of %s, one for each group and partition.", all-c.None, human.Count(all, "forecast"))
	}
}

// basisClauses explains a key of Coverage.ByBasis, such as "arrival+time_only".
var basisClauses = strings.NewReplacer(
	"arrival", "the records have no timestamps",
	"nominal", "the broker has its own retention code",
	"offsets", "the log size is estimated from offsets",
	"time_only", "the log size is unknown",
	"unconfirmed", "no deletion has confirmed that",
	"+", " and ",
)
