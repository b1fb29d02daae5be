package doctor

import (
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/model"
)

// limitsOfOlderBrokers warns of what the brokers' responses lack.
func limitsOfOlderBrokers(snap *model.Snapshot) (results []diagnosis.Result) {
	add := func(message, fix string) {
		results = append(results, warning(diagnosis.Platform, diagnosis.NotOffered, message, fix))
	}
	if lacksFreeSpace(snap) && !snap.Platform.Lacks.Has(model.LocalStorage) {
		add("a broker reports no free space, so a full disk is not forecast", "Apache Kafka reports it from 3.3 on.")
	}
	if lacksTopicIDs(snap) {
		add("the brokers report no topic IDs, so a topic that is deleted and created again counts as no loss, and protect raises nothing",
			"Apache Kafka has them if its version and inter.broker.protocol.version are 2.8 or later.")
	}
	return results
}

func lacksFreeSpace(snap *model.Snapshot) bool {
	for _, broker := range snap.Brokers {
		for _, volume := range broker.Dirs {
			if _, known := volume.Usable.Get(); !known {
				return true
			}
		}
	}
	return false
}

func lacksTopicIDs(snap *model.Snapshot) bool {
	for _, topic := range snap.Topics {
		if topic.ID == (model.TopicID{}) {
			return true
		}
	}
	return false
}
