package baseline

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/backtest/track"
)

// burrowWindow is the number of commits that Burrow evaluates.
const burrowWindow = 10

// commit is a change of the committed offset seen by a poll.
type commit struct {
	at     model.Instant
	offset model.Offset
	lag    model.Offset
}

// burrow applies Burrow's evaluation rules and pages on any status but OK. Polls cannot see
// repeated commits of one offset, so Burrow's STALL counts as STOP.
func burrow(Terms) Judge {
	var commits []commit
	return func(s track.Seen) Answer {
		if n := len(commits); n == 0 || commits[n-1].offset != s.Committed {
			commits = append(commits, commit{s.At, s.Committed, max(s.End-s.Committed, 0)})
		}
		if len(commits) > burrowWindow {
			commits = slices.Delete(commits, 0, 1)
		}
		return Answer{Page: s.End > s.Committed && (stopped(commits, s.At) || behind(commits))}
	}
}

// stopped reports whether the group had lag at each of the commits, and the time since the last commit exceeds the
// time from the first commit to the last.
func stopped(commits []commit, now model.Instant) bool {
	first, last := commits[0], commits[len(commits)-1]
	return len(commits) > 1 && !everWithoutLag(commits) && now.Sub(last.at) > last.at.Sub(first.at)
}

// behind reports whether there are burrowWindow commits, and their lag was always positive and never fell.
func behind(commits []commit) bool {
	if len(commits) < burrowWindow || everWithoutLag(commits) {
		return false
	}
	for i, c := range commits[1:] {
		if c.lag < commits[i].lag {
			return false
		}
	}
	return true
}

func everWithoutLag(commits []commit) bool {
	return slices.ContainsFunc(commits, func(c commit) bool { return c.lag == 0 })
}
