package findings

import (
	"fmt"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// fileDifference returns the mismatch between broker id's files, if this poll read them, and the
// leader's response.
func fileDifference(p *advice.Partition, id model.BrokerID, w clusterView) (d model.Difference, ok bool) {
	local, ok := w.Local.FreshSince(w.Started)
	if !ok || local.ID != id || local.Replicas[p.Key] == nil {
		return d, false
	}
	return local.Replicas[p.Key].Differs.Get()
}

// followerStart returns a follower's log start, from its response or from its files.
func followerStart(p *advice.Partition, id model.BrokerID, w clusterView) (start model.Offset, ok bool) {
	start, ok = p.FollowerLogStart[id].Get()
	if d, found := fileDifference(p, id, w); found && d.Of == model.DifferingStart {
		return max(start, model.Offset(d.Files)), true
	}
	return start, ok
}

// filesDisagree finds a leader whose files under --log.dirs do not match its responses. Either the
// flag is wrong or files were removed from under the running broker.
func filesDisagree(t *advice.Topic, w clusterView) (Finding, bool) {
	for _, p := range t.Watched {
		d, ok := fileDifference(p, p.Leader, w)
		if !ok || !p.LeaderKnown {
			continue
		}
		f := Finding{
			Kind:        FilesDisagree,
			Evidence:    fmt.Sprintf("partition %d: the files of broker %d have %s, but the broker reports %s", p.Key.Partition, p.Leader, human.Bytes(model.Bytes(d.Files)), human.Bytes(model.Bytes(d.Told))),
			Consequence: "The files are ignored. Forecasts for this partition use only the Kafka API.",
			Cure:        Fixes(topicconfig.Flag("--log.dirs", fmt.Sprintf("exporter flag: list all the log.dirs of broker %d", p.Leader))),
		}
		if d.Of == model.DifferingStart {
			f.Evidence = fmt.Sprintf("partition %d: the files of broker %d begin at offset %d, but the broker reports %d", p.Key.Partition, p.Leader, d.Files, d.Told)
		}
		return f, true
	}
	return Finding{}, false
}
