package habits

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict/disks"
)

// traffic counts the bytes that a topic's busiest partition gets in each hour. Its slices are never modified.
type traffic struct {
	Hourly []model.Bytes `json:"h,omitempty"`
	// Since is when the present hour began, and Partitions is by partition number.
	Since      model.Instant `json:"s"`
	Partitions []written     `json:"p"`
	// Recent is the sum of Hourly in which older hours count less.
	Recent model.Bytes `json:"r,omitempty"`

	summary *disks.Hours // This is nil until Hourly has an hour.
}

// written is what a partition has got in the present hour, up to the offset End. Recent is its part of traffic.Recent.
type written struct {
	End    model.Offset `json:"e"`
	Bytes  model.Bytes  `json:"b"`
	Recent model.Bytes  `json:"r,omitempty"`
}

// Traffic returns what the polls have seen arrive on a topic.
func (h History) Traffic(name string) (out disks.Traffic) {
	if h[name] == nil || h[name].Traffic.Since == 0 {
		return out
	}
	t := &h[name].Traffic
	ofPresentHour := max(0, h[name].At.Sub(t.Since))
	out.Watched = model.Millis(len(t.Hourly))*hour + ofPresentHour
	if t.summary != nil {
		out.Hours = *t.summary
	} else if ofPresentHour > 0 {
		out.Hours = disks.FirstHour(float64(t.most()) / ofPresentHour.Duration().Seconds())
	}
	ofBusiest := t.Recent + t.most()
	for _, w := range t.Partitions {
		// Without any recent bytes, each partition counts as the busiest.
		out.Shares = append(out.Shares, model.MaybeOf(float64(w.Recent+w.Bytes)/float64(ofBusiest), ofBusiest > 0).Or(1))
	}
	return out
}

// most returns what the busiest partition has got in the present hour.
func (t *traffic) most() (most model.Bytes) {
	for _, w := range t.Partitions {
		most = max(most, w.Bytes)
	}
	return most
}

// add counts what has arrived since the last poll.
func (t *traffic) add(s *model.Snapshot, report *forecast.Report, topic model.Topic) {
	if t.Since == 0 {
		t.Since = report.At
	}
	if ahead := t.Since.Sub(report.At); ahead > 0 { // The clock was set back, so the last hours never took place.
		t.Hourly = t.Hourly[:max(0, len(t.Hourly)-int(ahead/hour))]
		t.Since, t.summary = report.At, nil
	}
	partitions := make([]written, max(0, topic.Partitions))
	copy(partitions, t.Partitions)
	t.Partitions = partitions
	hasCountedAll := true
	for n := range partitions {
		if !partitions[n].add(s, report, model.PartitionKey{Topic: topic.Name, Partition: int32(n)}) {
			hasCountedAll = false
		}
	}
	// Hours stay open while some of their records have no size. Otherwise those would all count in a later hour, as a rise.
	if elapsed := report.At.Sub(t.Since); elapsed >= hour && hasCountedAll {
		t.endHours(elapsed, topic.HasSizeLimit())
	}
	if t.summary == nil && len(t.Hourly) > 0 {
		t.summary = new(disks.SumUp(t.Hourly))
	}
}

// endHours moves the whole hours of the elapsed time to Hourly. The bytes are spread evenly over that time.
func (t *traffic) endHours(elapsed model.Millis, hasSizeLimit bool) {
	kept := disks.HoursNeeded
	if hasSizeLimit { // Its busiest hours decide which outage its readers survive.
		kept = int(keptWeeks * week / hour)
	}
	hours := elapsed / hour
	perHour := func(bytes model.Bytes) model.Bytes {
		return model.Bytes(float64(bytes) * float64(hour) / float64(elapsed))
	}
	withNewHours := func(recent, bytes model.Bytes) model.Bytes {
		return recent - recent/24 + perHour(bytes)*model.Bytes(hours)
	}

	t.Hourly = slices.Concat(t.Hourly, slices.Repeat([]model.Bytes{perHour(t.most())}, min(int(hours), kept)))
	t.Hourly = t.Hourly[max(0, len(t.Hourly)-kept):]
	most := t.most()
	t.Since, t.Recent, t.summary = t.Since.Add(hours*hour), withNewHours(t.Recent, most), nil
	for n := range t.Partitions {
		w := &t.Partitions[n]
		// A new or busier partition gets the share of its last hour at once, unless that hour was a quiet one for the topic.
		byShare := model.Bytes(float64(t.Recent) * float64(w.Bytes) / float64(max(1, most)))
		w.Recent = max(withNewHours(w.Recent, w.Bytes), min(byShare, 24*perHour(w.Bytes)))
		w.Bytes -= perHour(w.Bytes) * model.Bytes(hours)
	}
}

// add counts the new offsets of a partition, as soon as the size of its records is known. It reports whether none is left.
func (w *written) add(s *model.Snapshot, report *forecast.Report, key model.PartitionKey) (isCounted bool) {
	end := model.MaybeOf(s.Partitions.Get(key).End.Get()).Or(w.End)
	if w.End > 0 && end > w.End {
		outlook, _ := report.Outlook(key)
		size, isKnown := outlook.RecordSize.Get()
		if !isKnown {
			return false
		}
		w.Bytes += model.Bytes(float64(end-w.End) * size)
	}
	w.End = end
	return true
}
