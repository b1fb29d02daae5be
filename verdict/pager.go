package verdict

import (
	"cmp"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/alertconfig"
)

// pager decides which risks of one group on one topic page. Nothing else makes an alert critical.
type pager struct {
	thresholds *thresholds
	// These fields are what the operator has said. A group with "required: false" has no risks at all.
	required    bool          // The overrides file or the policy of protect says that the group must read the topic.
	capped      bool          // The overrides file limits the severity to warning or info.
	quietExpiry bool          // The policy says "page: false", and protect will commit expired offsets again.
	quietUntil  model.Instant // The policy says "page: false", and a raised retention protects the group until then.
	awaitsRaise bool          // The policy says "page: false", and protect has yet to raise the retention.
	// doubts are those about the whole group.
	doubts doubts
}

// newPager returns the pager for a situation whose thresholds are set.
func newPager(s *situation) pager {
	p := pager{
		thresholds: &s.thresholds, required: s.required, capped: !s.thresholds.Highest.AllowsPage(),
		quietExpiry: s.cover.RestoresOffsets && s.cover.Quiet, doubts: visitor.when(s.isVisitor()),
	}
	p.awaitsRaise = s.cover.Quiet && s.cover.Raises && !s.protection.Until.IsKnown()
	if s.protection.Quiet {
		p.quietUntil = s.protection.Until.Or(0)
	}
	return p
}

// pageAnswer says whether a risk pages now, later or never, and why.
type pageAnswer struct {
	// why is PageIsOpen for now, PageFollows for later, and otherwise the reason for never.
	why Paging
	// at is when the deadline comes within the page threshold. It is 0 for never, and if the deadline is not a time.
	at model.Instant
}

func (a pageAnswer) isNever() bool { return a.why != PageIsOpen && a.why != PageFollows }

// decide answers whether a risk pages. What the operator has said comes first, then an open page, and then the doubts.
func (p pager) decide(c condition, mode thresholdMode) pageAnswer {
	event := c.risk.event()
	switch {
	case c.pageWithin == 0 && c.minSeverity != alertconfig.Critical:
		return pageAnswer{why: PagingUnstated} // Such a risk loses no unread record.
	case p.capped:
		return pageAnswer{why: NoPageByOverrides}
	case p.quietExpiry && event == expiry:
		return pageAnswer{why: NoPageByPolicy}
	case c.risk == Retention && p.awaitsRaise:
		c.period = 0 // An entry's longer threshold would page before protect has had its turn.
	case c.risk == Retention:
		c.postponeTo(p.quietUntil)
	}

	if why, held := (p.doubts | c.doubts).holding(event, p.required); held && !c.hasOpenPage {
		return pageAnswer{why: why}
	}

	answer := pageAnswer{why: PageFollows}
	if p.thresholds.severity(&c, mode) == alertconfig.Critical {
		answer.why = PageIsOpen
	}
	if deadline := cmp.Or(c.expected, c.deadline).Or(model.Forever); deadline != model.Forever && c.pageWithin > 0 {
		answer.at = deadline.Add(-p.thresholds.pageHorizon(&c))
	}
	return answer
}

// severity returns the severity that the thresholds give a risk, but at most a warning unless it pages now.
func (p pager) severity(c *condition, mode thresholdMode) Severity {
	severity := p.thresholds.severity(c, mode)
	if severity == alertconfig.Critical && p.decide(*c, mode).why != PageIsOpen {
		return alertconfig.Warning
	}
	return severity
}

// forRiskAlone returns the pager without the limit on the severity and the doubts about the whole group.
func (p pager) forRiskAlone() pager {
	p.capped, p.doubts = false, 0
	return p
}

// whyGroupNeverPages returns why no risk of the group can page, if that is so.
func (p pager) whyGroupNeverPages() (why Paging, never bool) {
	answer := p.decide(lostCondition(nil), toRaise)
	return answer.why, answer.isNever()
}

// holdsForVisitor reports whether the group's pages are held back because it is a visitor.
func (p pager) holdsForVisitor() bool {
	why, _ := p.doubts.holding(pastLoss, p.required)
	return why == NoPageForVisitor
}
