package answers

import (
	"cmp"
	"encoding/json/v2"
	"io"
	"iter"
	"slices"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/findings"
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/advice/visibility"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/plan"
	"kafka-retention-exporter/verdict/unread"
)

// CheckStream is a Check whose verdicts, risks and unknown pairs are computed as they are read.
type CheckStream struct {
	rest     Check // its other fields
	verdicts iter.Seq[Verdict]
	risks    iter.Seq[Risk]
	unsure   iter.Seq[Unsure]
	atRisk   map[model.ReaderKey]bool
	login    shell.Login // for the commands
}

// NewCheckStream builds the result for a horizon. A nil report means that the cluster was not reached. The report must not
// change while the result is in use. With addsLogin, the commands have the login option if the cluster needs one.
func NewCheckStream(s *model.Snapshot, report *forecast.Report, found []findings.Finding, within model.Millis, addsLogin bool) CheckStream {
	needsLogin := s != nil && s.Secured
	login := shell.Login(needsLogin && addsLogin)
	out := CheckStream{login: login, rest: Check{
		Exit: ExitUnsure, WithinSeconds: float64(within) / 1000, NeedsLogin: shell.Login(needsLogin),
		Risks: []Risk{}, Findings: Findings(found, login), Unsure: []Unsure{}, Problems: problems(s),
	}}
	if report == nil {
		return out
	}
	out.rest.At = at(report.At)
	out.rest.ExpiredLosses, out.rest.LossesIncomplete = expiredLosses(report.Losses), len(report.DroppedLosses) > 0
	if s != nil {
		out.rest.Groups = len(s.Groups)
	}
	pairs := checkPairs(report, within)
	pairs.login = login
	out.risks, out.unsure, out.atRisk = pairs.allRisks, pairs.allUnsure, pairs.atRisk
	caveats := append(visibility.LeftToOthers(s, ""), visibility.Untold(s)...)
	out.rest.Problems = append(out.rest.Problems, caveats...)
	switch {
	case len(pairs.risks) > 0:
		out.rest.Exit = ExitRisk
	case len(pairs.unsure)+len(pairs.unreadableGroups)+len(caveats) == 0:
		out.rest.Exit = ExitSafe
	}
	return out
}

// CountingCritical makes a later WithVerdicts count each critical verdict as a risk.
func (c CheckStream) CountingCritical() CheckStream {
	c.rest.CriticalCounts = true
	return c
}

// WithVerdicts adds the verdicts that need attention at now. pair is as in NewVerdict. An expiry of offsets or a
// deletion of skipped records within the horizon sets the exit code to ExitRisk. A loss that cannot be ruled out there turns
// ExitSafe into ExitUnsure.
func (c CheckStream) WithVerdicts(verdicts []verdict.Verdict, pair func(int) forecast.Pair, now model.Instant) CheckStream {
	var listed []*verdict.Verdict
	var unsure []Unsure
	horizon := now.Add(c.rest.within())
	for i := range verdicts {
		v := &verdicts[i]
		isAtRisk := isWithin(v.Expiry, horizon) || isWithin(v.SkippedDeadline, horizon)
		if isAtRisk || c.rest.CriticalCounts && v.Severity == alertconfig.Critical {
			c.rest.Exit = ExitRisk
		}
		if isAtRisk || v.Severity != "" || isWithin(v.Deadline, horizon) || c.atRisk[model.ReaderKey{Group: v.Group, Topic: v.Topic}] {
			listed = append(listed, v)
		}
		unsure = appendUnsureLosses(unsure, v, horizon)
	}
	c = c.withUnsure(unsure)
	slices.SortStableFunc(listed, verdict.Compare)
	c.rest.Verdicts = []Verdict{}
	c.verdicts = func(yield func(Verdict) bool) {
		for _, v := range listed {
			if !yield(NewVerdict(v, pair, now, c.login)) {
				return
			}
		}
	}
	return c
}

// appendUnsureLosses appends the losses of a verdict that may come by the horizon.
func appendUnsureLosses(unsure []Unsure, v *verdict.Verdict, horizon model.Instant) []Unsure {
	for _, loss := range v.Unsure {
		if isWithin(model.Known(loss.From), horizon) {
			unsure = append(unsure, Unsure{v.Group, v.Topic, Number{model.Known(int64(loss.Partition))}, loss.Reason})
		}
	}
	return unsure
}

// withUnsure adds pairs after those whose forecast is unknown.
func (c CheckStream) withUnsure(more []Unsure) CheckStream {
	if len(more) == 0 {
		return c
	}
	if c.rest.Exit == ExitSafe {
		c.rest.Exit = ExitUnsure
	}
	c.unsure = followedBy(c.unsure, more)
	return c
}

// followedBy returns the items of a sequence, which may be nil, and then some more.
func followedBy[T any](earlier iter.Seq[T], more []T) iter.Seq[T] {
	return func(yield func(T) bool) {
		if earlier != nil {
			for item := range earlier {
				if !yield(item) {
					return
				}
			}
		}
		slices.Values(more)(yield)
	}
}

// WithGroupsWithoutOffsets sets Check.GroupsWithoutOffsets, and adds the risks of those groups after all others.
func (c CheckStream) WithGroupsWithoutOffsets(count int, risks []advice.Risk) CheckStream {
	c.rest.GroupsWithoutOffsets = count
	if earlier := c.risks; len(risks) > 0 {
		c.rest.Exit, c.risks = ExitRisk, followedBy(earlier, convert(risks, func(r advice.Risk) Risk { return riskOf(r, c.login) }))
	}
	return c
}

// Selecting sets the number of groups that a filter has selected, and the topics that it names.
func (c CheckStream) Selecting(groups int, topics []string) CheckStream {
	c.rest.Groups, c.rest.NamedTopics = groups, topics
	return c
}

// WithRaises adds raises, which do not change the exit code.
func (c CheckStream) WithRaises(raises []raised.Raise) CheckStream {
	c.rest.Raises = Raises(raises, c.login)
	return c
}

// WithExtensions marks the risks on extended topics, whose forecasts must be those of [verdict.Judged].
func (c CheckStream) WithExtensions(extensions map[string]plan.Extension) CheckStream {
	if risks := c.risks; risks != nil && len(extensions) > 0 {
		c.risks = func(yield func(Risk) bool) {
			for r := range risks {
				_, extended := extensions[r.Topic]
				if r.Original = extended && r.State != stateLost; !yield(r) {
					return
				}
			}
		}
	}
	return c
}

// Exit returns Check.Exit.
func (c CheckStream) Exit() int { return c.rest.Exit }

// Collect computes the whole result.
func (c CheckStream) Collect() Check {
	out := c.rest
	out.Verdicts = collect(c.verdicts, out.Verdicts)
	out.Risks = collect(c.risks, out.Risks)
	out.Unsure = collect(c.unsure, out.Unsure)
	return out
}

// collect returns the items, or empty if there is no sequence.
func collect[T any](items iter.Seq[T], empty []T) []T {
	if items == nil {
		return empty
	}
	return slices.AppendSeq(empty, items)
}

// WriteJSON writes the JSON of the Check.
func (c CheckStream) WriteJSON(w io.Writer, options ...json.Options) error {
	return jsonstream.Encode(w, c.rest, jsonstream.Lists{
		"verdicts": jsonstream.Items(c.verdicts), "risks": jsonstream.Items(c.risks), "unsure": jsonstream.Items(c.unsure),
	}, options...)
}

// checkedPairs has the pairs that check lists, by their index in the report.
type checkedPairs struct {
	report           *forecast.Report
	within           model.Millis
	login            shell.Login
	risks            []dueIndex // soonest first
	unsure           []int
	unreadableGroups []string
	atRisk           map[model.ReaderKey]bool
}

type dueIndex struct {
	deadline model.Instant
	index    int
}

func checkPairs(report *forecast.Report, within model.Millis) *checkedPairs {
	p := &checkedPairs{report: report, within: within, unreadableGroups: report.UnreadableGroups(), atRisk: map[model.ReaderKey]bool{}}
	for i, f := range report.All() {
		switch r, atRisk, unsure := advice.RiskOf(*f, report.At, within); {
		case unread.WasHandedOver(f): // It need not read.
		case atRisk:
			if len(p.risks) == cap(p.risks) {
				p.risks = slices.Grow(p.risks, min(len(p.risks), report.Len()-i)) // append would copy long lists more often
			}
			p.risks = append(p.risks, dueIndex{r.Deadline, i})
			p.atRisk[f.Key.Reader()] = true
		case unsure:
			p.unsure = append(p.unsure, i)
		}
	}
	slices.SortFunc(p.risks, func(a, b dueIndex) int {
		return cmp.Or(cmp.Compare(a.deadline, b.deadline), cmp.Compare(a.index, b.index))
	})
	return p
}

func (p *checkedPairs) at(index int) advice.Risk {
	r, _, _ := advice.RiskOf(p.report.Pair(index), p.report.At, p.within)
	return r
}

func (p *checkedPairs) allRisks(yield func(Risk) bool) {
	backfill, inDoubt := map[model.PairKey]int64{}, map[model.PairKey]int64{}
	for _, loss := range p.report.Losses {
		a := loss.Account()
		backfill[loss.Key()] += a.GoneRecords
		inDoubt[loss.Key()] += a.GoneRecords - a.CertainRecords
	}
	for _, r := range p.risks {
		risk := riskOf(p.at(r.index), p.login)
		key := p.report.Key(r.index)
		risk.Backfill, risk.BackfillInDoubt = backfill[key], inDoubt[key]
		if !yield(risk) {
			return
		}
	}
}

func (p *checkedPairs) allUnsure(yield func(Unsure) bool) {
	for _, index := range p.unsure {
		f := p.at(index)
		if !yield(Unsure{f.Key.Group, f.Key.Topic, Number{model.Known(int64(f.Key.Partition))}, f.Unknown.String()}) {
			return
		}
	}
	for _, name := range p.unreadableGroups {
		if !yield(Unsure{Group: name, Reason: p.report.UnknownGroups[name].String()}) {
			return
		}
	}
}
