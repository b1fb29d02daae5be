package statuspage

import "kafka-retention-exporter/verdict/wording"

// linkTo returns the link that follows a note, or nil if there is none. groupPage is the URL of the page of the group that the
// note is about, or "" on that page itself.
func linkTo(groupPage string, to wording.Link) *link {
	switch to {
	case wording.ToGroupPage:
		if groupPage != "" {
			return &link{"Open the group's page", groupPage}
		}
	case wording.ToLosses:
		return &link{"See the losses", groupPage + "#losses-title"}
	case wording.ToUnusedOffsets:
		return &link{"See the unused offsets", groupPage + "#unused-title"}
	case wording.ToLossRunbook: // It has the steps for both a skip and a job with its own checkpoint.
		return &link{"Open the runbook", "runbooks/KafkaRetentionRecordsLost#fix"}
	case wording.ToForecastRunbook:
		return &link{"Open the runbook", "runbooks/KafkaRetentionForecastMissing"}
	case wording.NoLink:
	}
	return nil
}

// linkedStep is the data of the template "step".
type linkedStep struct {
	wording.Step
	Link *link
}

func linkedSteps(groupPage string, steps wording.Steps) (out []linkedStep) {
	for _, step := range steps {
		out = append(out, linkedStep{step, linkTo(groupPage, step.Before.Link)})
	}
	return out
}
