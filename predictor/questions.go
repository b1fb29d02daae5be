package predictor

import (
	"slices"

	"kafka-retention-exporter/model"
)

// Questions are the record times that would narrow the forecasts most, at most one a partition
// and at most max: a broker refuses a partition twice in one request. None are left once every
// bracket is as narrow as it needs to be. Call Learn with the answers, then ask again.
func (p *Predictor) Questions(max int) []model.TimeQuestion {
	if p.snapshot == nil {
		return nil
	}
	p.round++
	p.rank()
	p.aim()
	var out []model.TimeQuestion
	first := 0 // of those in out, in the order of the partitions
	for i := range p.ranked {
		part := p.ranked[(p.turn+i)%len(p.ranked)]
		if part.rank == 0 {
			first = len(out)
		}
		if len(out) == max {
			p.turn = part.rank // so that its turn comes, however many are before it
			break
		}
		if len(part.targets) == 0 && !part.deletes() {
			continue
		}
		if q, ok := part.question(part.targets, p.snapshot.Started, p.round); ok {
			out = append(out, model.TimeQuestion{Key: part.key, At: q})
		}
	}
	return slices.Concat(out[first:], out[:first])
}

// aim notes the positions that matter at each partition, once a poll: of groups that have something
// unread. On partitions that nobody reads there are none.
func (p *Predictor) aim() {
	if p.aimed {
		return
	}
	p.aimed = true
	for _, part := range p.partitions {
		part.targets = part.targets[:0]
	}
	for key, q := range p.pairs {
		part := p.partitions[key.PartitionKey]
		position, ok := q.position.Get()
		if part == nil || !ok || q.absent {
			continue
		}
		start, _ := part.start.Get()
		part.targets = append(part.targets, max(start, q.slowest(position, part)))
		if next := q.noRecordsBelow(position); next > max(start, position) {
			part.targets = append(part.targets, next)
		}
	}
	for _, part := range p.partitions {
		part.reach(&p.plan.survey)
	}
}

// reach notes how far the segments of the targets certainly reach: the floors stand on the newest stamps
// there.
func (p *partition) reach(walk *survey) {
	p.reaches = p.reaches[:0]
	if len(p.targets) == 0 || !p.surveys() || p.local != nil {
		return
	}
	walk.begin(p)
	for _, o := range p.targets {
		if upTo, ok := walk.within(o); ok && upTo > o+1 {
			p.reaches = append(p.reaches, upTo-1)
		}
	}
}

// deletes tells whether a limit acts on something that is there.
func (p *partition) deletes() bool {
	set, known := p.settings.Get()
	start, _ := p.start.Get()
	end, _ := p.end.Get()
	return known && limited(set) && start < end
}

// Learn takes in answers to Questions.
func (p *Predictor) Learn(answers []model.TimeAnswer) {
	for _, a := range answers {
		part := p.partitions[a.Key]
		if part == nil {
			continue
		}
		end, ok := part.end.Get()
		start, known := part.start.Get()
		part.tiering.noteOldest(a, start)
		if !ok || !known || a.Found && a.Offset < start || part.outdates(a) {
			continue
		}
		if part.tiering != nil {
			part.learnTiered(a, start, end)
		} else {
			part.times.Learn(a, end)
		}
		if !a.Found {
			part.capped = p.snapshot.Started
		}
		part.extend(p.snapshot.At)
	}
}

// outdates tells an answer of a log that is not as it was when its start was last read: a record is
// known below the one that is said to be the first stamped so late, and it is stamped as late. Records
// were deleted meanwhile, and what the answer says of those between would be taken for the rolling of
// segments. The same is asked again once the start was read. A cleaner takes records everywhere.
func (p *partition) outdates(a model.TimeAnswer) bool {
	set, _ := p.settings.Get()
	if !a.Found || set.Policy.Compacts() {
		return false
	}
	before, ok := p.times.Protector(a.Offset - 1)
	return ok && before.Stamp >= a.At
}
