package engine

import (
	"fmt"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
)

// Restores returns the ways back from the raises that were made for a group on some topics, sorted by topic. An empty group or
// selection stands for all. Any error but ErrNoPoll means that the exporter does not watch the group or one of the topics.
func (r *Result) Restores(group string, topics model.Selection, acceptLoss []string) (restores []raised.Restore, _ error) {
	if r.Report == nil {
		return nil, ErrNoPoll
	}
	for _, topic := range topics {
		if _, isWatched := r.Snapshot.Topics[topic]; !isWatched {
			return nil, fmt.Errorf("the exporter watches no topic %s", human.ShellQuote(human.Escape(topic)))
		}
	}
	all := slices.Concat(r.Raises, r.KeptRaises)
	slices.SortFunc(all, func(a, b raised.Raise) int { return strings.Compare(a.Topic, b.Topic) })
	if group != "" {
		read, err := r.Planner().TopicsOf(group)
		all = slices.DeleteFunc(all, func(raise raised.Raise) bool { return !raise.IsFor(group, slices.Contains(read, raise.Topic)) })
		if err != nil && len(all) == 0 {
			return nil, fmt.Errorf("the topics of the group %s are unknown: %w", human.ShellQuote(human.Escape(group)), err)
		}
	}
	budget := disks.NewBudget(r.Snapshot)
	for _, raise := range all {
		if topics.Matches(raise.Topic) {
			restores = append(restores, raise.Restore(r.Snapshot, r.Report, budget, acceptLoss))
		}
	}
	return restores, nil
}
