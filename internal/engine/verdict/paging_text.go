package verdict

import (
	"slices"
	"strings"
)

// One of these sentences may end Text.What of a warning.
const (
	pageFollowsText = "A page will follow."
	visitorText     = "It does not page, because it ran only briefly. If it must, set required: true."
)

// explainPaging makes each raised alert say whether a page follows. It runs once the severities are final, because an alert
// that keeps its message for lack of an input can still become a page.
func (s *subject) explainPaging() {
	for i := range s.raised {
		a := &s.raised[i]
		text := *a.Text
		text.What = strings.TrimSuffix(text.What, " "+pageFollowsText)
		text.What = strings.TrimSuffix(text.What, " "+visitorText)
		text.What = sentences(text.What, s.pagingText(a))
		if text != *a.Text {
			a.Text = s.shared.text(text)
		}
	}
}

// pagingText says why a visitor does not page, or that a stopped group will. It returns "" for any other alert.
func (s *subject) pagingText(a *Alert) string {
	isAboutBacklog := a.id().mergesIntoLoss() || a.Name == HalfUsed
	switch {
	case !isAboutBacklog || !s.alertSettings.Highest.AllowsPage():
		return ""
	case a.state.Visitor:
		return visitorText
	case slices.ContainsFunc(s.raised, Alert.isPageForLoss):
		return ""
	}
	hasStopped := a.state.Cause == NoMembers || a.state.Cause == Stalled
	if hasStopped && s.earliestPageTime(alertID{name: LossPredicted}) != 0 {
		return pageFollowsText
	}
	return ""
}
