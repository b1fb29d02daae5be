package main

// firstVerdicts holds, by the labels of a group and topic in the summary, the poll of the incident
// after which it first had a used ratio above one half and a floor.
type firstVerdicts map[string]int

func (f firstVerdicts) observe(s scrape, poll int) {
	for labels, used := range s.samples[usedRatio] {
		_, timed := s.samples[floor][labels]
		if timed && used > 0.5 && f[labels] == 0 {
			f[labels] = poll
		}
	}
}

// verdictDelay compares the first verdicts of the working tree with those of the release.
type verdictDelay struct {
	Compared, Later  int         // groups and topics; a verdict that never came is later
	Release, Current map[int]int // first verdicts by poll
}

func compareVerdicts(release, current firstVerdicts) verdictDelay {
	d := verdictDelay{Compared: len(release), Release: release.byPoll(), Current: current.byPoll()}
	for labels, poll := range release {
		if current[labels] == 0 || current[labels] > poll {
			d.Later++
		}
	}
	return d
}

func (f firstVerdicts) byPoll() map[int]int {
	counts := map[int]int{}
	for _, poll := range f {
		counts[poll]++
	}
	return counts
}
