package score

// Pages scores a player's pages. Times are fractions of the retention. A page is right if a loss follows within twice
// the page threshold.
type Pages struct {
	Losses         int    // The number of losses for which a page was due.
	Recall         Figure // The fraction of those losses that were paged in time.
	Precision      Figure // The fraction of pages that were right.
	Early          Figure // The fraction of pages whose loss followed later than that. The remaining pages were false.
	Lead10, Lead50 Figure // The 10th and 50th percentiles of the time from the first page to the loss.
	Lead90         Figure // The 90th percentile of the time from the first page to the loss.
	Premature      Figure // The fraction of losses that were first paged more than twice the page threshold ahead.
	Flaps          Figure // The repeated pages per episode with a fault.
	// FalseAlarms is the number of wrong pages per 1000 retentions in which the group had no fault, and no unread
	// record was near its deletion.
	FalseAlarms Figure
	// NearMisses is the number of wrong pages per 1000 retentions in which the group had no fault.
	NearMisses Figure
	// OnTime is the number of wrong pages per episode of a punctual batch job.
	OnTime Figure
	// SlackLeft is the 10th percentile of the share of the time from a skipped run to its loss that was left at the
	// first alert.
	SlackLeft Figure
}

func (s *sample) pages(player int) Pages {
	of := func(e *episode) *pageTally {
		if e.pages == nil {
			return &pageTally{}
		}
		return &e.pages[player]
	}
	var p Pages
	for _, e := range s.episodes {
		p.Losses += int(count(of(e).loss))
	}
	p.Recall = s.share(func(e *episode) fraction { return fraction{count(of(e).recalled), count(of(e).loss)} })
	p.Precision = s.share(func(e *episode) fraction {
		return fraction{float64(of(e).right), float64(of(e).right + of(e).wrong)}
	})
	p.Early = s.share(func(e *episode) fraction {
		return fraction{float64(of(e).early), float64(of(e).right + of(e).wrong)}
	})
	leads := s.quantiles(func(e *episode) []float32 {
		if !of(e).recalled {
			return nil
		}
		return []float32{of(e).lead}
	}, 0.1, 0.5, 0.9)
	p.Lead10 = leads[0]
	p.Lead50 = leads[1]
	p.Lead90 = leads[2]
	p.Premature = s.share(func(e *episode) fraction { return fraction{count(of(e).premature), count(of(e).loss)} })
	p.Flaps = s.ratio(func(e *episode) fraction { return fraction{float64(of(e).flaps), count(of(e).fault)} })
	p.FalseAlarms = s.ratio(func(e *episode) fraction {
		return fraction{1000 * float64(of(e).falseAlarms), of(e).healthy}
	})
	p.NearMisses = s.ratio(func(e *episode) fraction {
		return fraction{1000 * float64(of(e).faultFreeWrong), of(e).faultFree}
	})
	p.OnTime = s.ratio(func(e *episode) fraction { return fraction{float64(of(e).onTimePages), count(of(e).onTime)} })
	p.SlackLeft = s.quantiles(func(e *episode) []float32 {
		if !of(e).skipped {
			return nil
		}
		return []float32{of(e).slackLeft}
	}, 0.1)[0]
	return p
}
