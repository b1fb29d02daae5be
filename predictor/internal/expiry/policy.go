package expiry

import "kafka-retention-exporter/model"

// policy describes how the cluster's group coordinators expire committed offsets.
type policy struct {
	retention     model.Millis // This is the brokers' shortest offsets.retention.minutes, or 0 if unknown.
	checkInterval model.Millis // This is the brokers' longest offsets.retention.check.interval.ms.
	byCommitTime  bool         // A broker predates Kafka 2.1 (KIP-211), so offsets expire even if a group has members.
}

// policyOf derives the rules for the expiry of committed offsets from the brokers' settings and Kafka releases.
func policyOf(s *model.Snapshot) (p policy) {
	for _, broker := range s.Brokers {
		if settings, _ := broker.Settings.Get(); settings.OffsetsRetention > 0 {
			if p.retention == 0 || settings.OffsetsRetention < p.retention {
				p.retention = settings.OffsetsRetention
			}
			p.checkInterval = max(p.checkInterval, settings.OffsetsCheck)
		}
		if release := broker.Release(); release.Known() && release.Before(2, 1) {
			p.byCommitTime = true
		}
	}
	return p
}

// removalDelay returns for how long an offset may still exist after it is due.
func (p policy) removalDelay() model.Millis { return missedChecks*p.checkInterval + clockSkew }

// expires returns the earliest time at which one of a group's offsets may expire, or model.Forever while none can. An
// offset expires offsets.retention.minutes after its commit or after the group became empty, depending on the group.
// The result is unknown if polls did not observe that event. lastMembersAt is when the group last had members.
func (p policy) expires(g *model.Group, lastMembersAt model.Maybe[model.Instant], commits []Commit) model.Maybe[model.Instant] {
	classic := g.Kind == model.KindClassic
	neverJoined := classic && g.ProtocolType == ""
	if p.byCommitTime || neverJoined {
		return p.firstExpiry(commits, nil, Commit.observedTime)
	}
	if g.HasMembers() {
		return p.expiresWithMembers(g, commits)
	}
	if classic { // The retention period of an empty classic group starts when its last member leaves.
		if len(commits) == 0 {
			return model.MaybeOf(lastMembersAt.Or(0).Add(p.retention), lastMembersAt.IsKnown())
		}
		return p.firstExpiry(commits, nil, func(Commit) model.Maybe[model.Instant] { return lastMembersAt })
	}
	// The offsets of an empty consumer or streams group expire by commit time, but not before its last member left.
	at, ok := p.firstExpiry(commits, nil, Commit.observedTime).Get()
	return model.MaybeOf(max(at, lastMembersAt.Or(at)), ok)
}

// expiresWithMembers returns the earliest expiry in a group that has members. Only its offsets on topics that no
// member subscribes to can expire, or that will soon have none again.
func (p policy) expiresWithMembers(g *model.Group, commits []Commit) model.Maybe[model.Instant] {
	if len(commits) == 1 && commits[0].MembersKeepLeaving {
		return p.firstExpiry(commits, nil, Commit.observedTime)
	}
	stableConsumers := g.ProtocolType == "consumer" && g.State == "Stable"
	if g.Kind == model.KindClassic && !stableConsumers {
		// The coordinator knows the subscriptions of a classic group only while it is a stable group of consumers.
		// Otherwise it expires none of the offsets of a group with members.
		return model.Known(model.Forever)
	}
	if g.Subscribed == nil {
		return model.Maybe[model.Instant]{} // The topics that the members subscribe to are not known yet.
	}
	return p.firstExpiry(commits, g.Subscribed, Commit.observedTime)
}

// firstExpiry returns the earliest expiry among the commits that are not on keptTopics. periodStart returns the start
// of a commit's retention period. The result is unknown if any of these expiries is unknown, as it may be the first.
func (p policy) firstExpiry(
	commits []Commit, keptTopics map[string]bool, periodStart func(Commit) model.Maybe[model.Instant],
) model.Maybe[model.Instant] {
	first := model.Forever
	for _, c := range commits {
		if keptTopics[c.topic] {
			continue
		}
		start, startKnown := periodStart(c).Get()
		if !startKnown && !c.expires.IsKnown() {
			return model.Maybe[model.Instant]{}
		}
		first = min(first, c.expires.Or(start.Add(p.retention)))
	}
	return model.Known(first)
}
