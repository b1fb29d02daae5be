package history

import (
	"cmp"
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// Incident is the time in which a group had a warning or a page on the topics of one owner.
type Incident struct {
	Owner string
	Began model.Instant
	// Ended is model.Forever while it lasts.
	Ended model.Instant
	// IsInexact is set if the entry of its beginning or its end was omitted. That time is then a bound of the omitted entries.
	IsInexact bool
	Paged     bool
	// Cause is the first that an alert gave, apart from an unknown rate. Topics are those of the alert with the most.
	Cause  verdict.Cause
	Topics Topics
}

// Incidents returns those of a history, the oldest first.
func (r *Record) Incidents(h History) (all []Incident) {
	var omitted Entry
	for _, e := range h.Entries {
		i := slices.IndexFunc(all, func(in Incident) bool { return in.Owner == e.Owner && in.Ended == model.Forever })
		switch e.Kind {
		case Omitted:
			omitted = e
		case Warned, Paged, PageEnded, AlertsEnded:
			if i < 0 {
				i, all = len(all), append(all, incidentFrom(e, omitted))
			}
			all[i].add(e)
		default:
		}
	}
	for i := range all {
		in := &all[i]
		isFiring := slices.ContainsFunc(firingOf(r.Firing, h.Group), func(f Firing) bool { return f.Owner == in.Owner })
		if in.Ended == model.Forever && !isFiring {
			in.Ended = max(in.Began, omitted.Until)
		}
		in.IsInexact = in.IsInexact || in.Began <= omitted.Until && omitted.At <= in.Ended
	}
	return all
}

// incidentFrom returns the incident whose first kept entry is e.
func incidentFrom(e, omitted Entry) Incident {
	if e.Kind == Warned || e.Kind == Paged {
		return Incident{Owner: e.Owner, Began: e.At, Ended: model.Forever}
	}
	return Incident{Owner: e.Owner, Began: cmp.Or(omitted.Until, e.At), Ended: model.Forever, IsInexact: true}
}

func (in *Incident) add(e Entry) {
	in.Paged = in.Paged || e.Kind == Paged || e.Kind == PageEnded
	if in.Cause == "" || in.Cause == verdict.Behind {
		in.Cause = cmp.Or(e.Cause, in.Cause)
	}
	if e.Topics.Count > in.Topics.Count {
		in.Topics = e.Topics
	}
	if e.Kind == AlertsEnded {
		in.Ended = e.At
	}
}
