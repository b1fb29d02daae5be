package statuspage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

// Limits of the section. A page for one topic shows that topic.
const (
	shownRaised   = 10
	shownProblems = 5 // per topic
	shownNotes    = 20
	shownNames    = 5 // of groups or topics in one line
)

// protection is the data of protection.html: what protect does, and the topics that someone else has raised.
type protection struct {
	Mode     *protectMode // nil unless the command is protect
	Problems []protectProblem
	// Gaps says what the policy names and protect does not cover.
	Gaps      []topicNote
	MoreGaps  int
	Restore   *restoreText // nil unless some topic can be restored
	Undone    string       // which needed raises were undone, and when
	Topics    []raisedTopic
	More      int
	Notes     []topicNote
	Noted     int // topics, including those of MoreNotes
	MoreNotes int
	OpenNotes bool
}

type protectMode struct {
	DryRun          bool
	Known           bool // whether Extended is
	Named, Extended int
	StateErr        string // empty if a problem has it
}

// raisedTopic has an extension, a raise by someone else, or problems.
type raisedTopic struct {
	Name, URL, Level string
	Extension        *extensionText
	Problems         []protectProblem
	MoreProblems     int
	Note             string
	Raise            *raised.Raise
}

// protectProblem folds the problems that differ only in their group.
type protectProblem struct {
	line
	Groups, Message string
	Steps           wording.Steps
}

// restoreText has one block that restores all topics for which that is safe.
type restoreText struct {
	// Messages say what each command deletes, and what that leaves out.
	Messages []topicNote
	// Cautions has the objections that are only named, where no fold hides them.
	Cautions     []topicNote
	MoreCautions int // topics
	// Rollback is the command that checks the topics anew and restores them.
	Rollback shell.Line
	Block    commandBlock
	Change   configChange
}

// maxOpenRestores is for how many topics the messages are shown without a fold.
const maxOpenRestores = 3

// IsFolded reports whether the messages are in a fold.
func (r *restoreText) IsFolded() bool { return len(r.Messages) > maxOpenRestores }

// topicNote folds the topics that have the same note and nothing else.
type topicNote struct{ Topics, Note string }

// topicFacts is what is known about one topic.
type topicFacts struct {
	protect.TopicStatus
	problems []protect.Problem
	severity verdict.Severity // the highest of the problems
	raise    *raised.Raise
}

// rank orders by the need to act. It is 0 for a topic that has only a note.
func (t *topicFacts) rank() int {
	switch {
	case len(t.problems) > 0:
		return 3 + t.severity.Rank()
	case t.Extended:
		return 3
	case t.raise == nil:
		return 0
	}
	return 1
}

// concerns reports whether the topic is listed, or was extended for a listed group or has a problem of one.
func (t *topicFacts) concerns(listed listing) bool {
	isListed := func(group string) bool { return listed.hasReader(group, t.Topic) }
	isOfListed := func(p protect.Problem) bool { return isListed(p.Group) }
	return listed.hasTopic(t.Topic) || slices.ContainsFunc(t.Groups, isListed) || slices.ContainsFunc(t.problems, isOfListed)
}

// protection describes what concerns the listed groups and topics.
func (s scene) protection(listed listing) protection {
	facts := s.topicFacts(listed.Groups)
	out := protection{Mode: s.protectMode()}
	if general := facts[""]; general != nil && out.Mode != nil {
		out.Problems = s.protectProblems(general.problems)
		out.Mode.StateErr = ""
		delete(facts, "")
	}
	out.Gaps, out.MoreGaps = s.coverageGaps(listed)
	out.Undone = s.undoneText(listed.hasTopic)
	var raised []*topicFacts
	noted := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(facts)) {
		t := facts[name]
		switch {
		case !t.concerns(listed):
		case t.rank() > 0:
			raised = append(raised, t)
		case t.Note != "":
			noted[t.Note] = append(noted[t.Note], name)
			out.Noted++
		}
	}
	out.Restore = restoreOf(raised, s.rollbackCommand(listed))
	raised = slices.DeleteFunc(raised, func(t *topicFacts) bool { return t.rank() == 1 && t.raise.Safe }) // Restore has those.
	slices.SortStableFunc(raised, func(a, b *topicFacts) int { return cmp.Or(b.rank()-a.rank(), cmp.Compare(a.End, b.End)) })
	for _, t := range raised[:min(len(raised), shownRaised)] {
		out.Topics = append(out.Topics, s.raisedTopic(t))
	}
	out.More = len(raised) - len(out.Topics)
	out.Notes, out.MoreNotes = topicNotes(noted)
	out.OpenNotes = len(listed.Groups)+len(listed.Topics) > 0 || out.Mode != nil && out.Mode.DryRun
	return out
}

// undoneText says on which of the selected topics a needed raise was undone, or returns "".
func (s scene) undoneText(isSelected func(topic string) bool) string {
	var topics []string
	var last model.Instant
	for _, u := range s.Undone {
		if isSelected(u.Topic) {
			topics = append(topics, u.Topic)
			last = max(last, u.At)
		}
	}
	if len(topics) == 0 {
		return ""
	}
	return wording.UndoneText(topics, last)
}

// protectionOf is for the pages of a group and of a pair, which leave out a section that says nothing about them.
func (s scene) protectionOf(group, topic string) protection {
	f := byName(group, topic)
	listed := s.listingOf(f, groupRows(f.topics(s.View, ofGroup(s.topics, group))))
	if p := s.protection(listed); group != "" && (len(p.Topics) > 0 || p.Restore != nil || p.Undone != "" || p.Noted > 0 || p.Mode != nil && (!p.Mode.Known || len(p.Problems)+len(p.Gaps) > 0)) {
		return p
	}
	return protection{}
}

// coverageGaps returns the lines of protect status that say NOT COVERED. A filter leaves out those about other groups and topics.
func (s scene) coverageGaps(listed listing) (gaps []topicNote, more int) {
	if s.status == nil {
		return nil, 0
	}
	for _, c := range s.status.Coverage {
		isListed := !listed.Any() || c.Group != "" && listed.choice.HasGroup(c.Group) || c.Topic != "" && listed.hasTopic(c.Topic)
		if !c.Covered && isListed {
			gaps = append(gaps, topicNote{c.Subject(), c.Detail.String()})
		}
	}
	return gaps[:min(len(gaps), shownNotes)], max(0, len(gaps)-shownNotes)
}

func (s scene) protectMode() *protectMode {
	status := s.Protection
	if status == nil {
		return nil
	}
	return &protectMode{DryRun: status.DryRun, Known: status.StateKnown && s.status != nil, Named: status.Named, Extended: len(s.extensions), StateErr: status.StateErr}
}

// topicFacts leaves out the problems of groups that are not selected. The state topic's are under "".
func (s scene) topicFacts(groups model.Selection) map[string]*topicFacts {
	facts := map[string]*topicFacts{}
	of := func(topic string) *topicFacts {
		if facts[topic] == nil {
			facts[topic] = &topicFacts{Topic: topic}
		}
		return facts[topic]
	}
	for i := range s.Raises {
		of(s.Raises[i].Topic).raise = &s.Raises[i]
	}
	if s.status == nil {
		return facts
	}
	for _, t := range s.status.Topics {
		of(t.Topic).TopicStatus = t
	}
	for _, p := range s.status.Problems {
		t := of(p.Topic)
		if p.Group == "" || groups.Matches(p.Group) {
			t.problems, t.severity = append(t.problems, p), s.higher(t.severity, p)
		}
	}
	return facts
}

// higher returns the severity of a problem's alert if that is above the given one.
func (s scene) higher(severity verdict.Severity, p protect.Problem) verdict.Severity {
	if own, _ := p.Routing(s.Settings); own.Rank() > severity.Rank() {
		return own
	}
	return severity
}

func (s scene) raisedTopic(t *topicFacts) raisedTopic {
	problems := s.protectProblems(t.problems)
	out := raisedTopic{
		Name: nameText(t.Topic), URL: s.topicURL(t.Topic), Level: "level-" + severityName(cmp.Or(t.severity, alertconfig.Info)), Note: t.Note,
		Problems: problems[:min(len(problems), shownProblems)], MoreProblems: max(0, len(problems)-shownProblems), Raise: t.raise,
	}
	if t.Extended {
		out.Extension = s.extensionText(&t.TopicStatus)
	}
	return out
}

// rollbackCommand returns the dry run for the only selected group, or else for all topics. If that would restore other
// topics than those shown, it names the topics.
func (s scene) rollbackCommand(listed listing) shell.Line {
	group := listed.Group()
	read := topicsOf(groupRows(ofGroup(s.topics, group)))
	var options []string
	coversOthers := false
	for _, r := range s.Raises {
		switch isCovered := group == "" || r.IsFor(group, read[r.Topic]); {
		case !r.Safe:
			continue
		case listed.hasTopic(r.Topic):
			options = append(options, "--topic="+r.Topic)
			coversOthers = coversOthers || !isCovered
		case isCovered:
			coversOthers = true
		}
	}
	if coversOthers && len(options) > 0 {
		return wording.RollbackCommand("", s.Address).With(options...).Line()
	}
	return wording.RollbackCommand(group, s.Address).Line()
}

// restoreOf returns the rollbacks that are safe, however many topics the section leaves out.
func restoreOf(topics []*topicFacts, rollbackCommand shell.Line) *restoreText {
	restore := restoreText{Rollback: rollbackCommand}
	cautioned := map[string][]string{}
	var commands []shell.Line
	var patches []string
	for _, t := range topics {
		if t.raise == nil || !t.raise.Safe {
			continue
		}
		restore.Messages = append(restore.Messages, topicNote{t.Topic, t.raise.Sentences})
		if caution := t.raise.Caution; caution != "" {
			cautioned[caution] = append(cautioned[caution], t.Topic)
		}
		commands = append(commands, t.raise.Command)
		if t.raise.Strimzi != "" {
			patches = append(patches, human.Escape(t.raise.Strimzi))
		}
	}
	if len(commands) == 0 {
		return nil
	}
	if restore.IsFolded() {
		restore.Cautions, restore.MoreCautions = topicNotes(cautioned)
	}
	restore.Block = commandBlock{"restore-commands", shell.Join(commands, "\n")}
	restore.Change = patchesOf("restore", strings.Join(patches, "\n"))
	return &restore
}

// protectProblems returns the most severe first.
func (s scene) protectProblems(problems []protect.Problem) (out []protectProblem) {
	type folded struct {
		protect.Problem
		severity verdict.Severity
		groups   []string
	}
	var all []*folded
	index := map[protect.Problem]*folded{}
	for _, p := range problems {
		key := p
		key.Group, key.Critical = "", false
		if index[key] == nil {
			index[key] = &folded{Problem: key}
			all = append(all, index[key])
		}
		f := index[key]
		f.severity = s.higher(f.severity, p)
		if p.Group != "" {
			f.groups = append(f.groups, nameText(p.Group))
		}
	}
	slices.SortStableFunc(all, func(a, b *folded) int { return b.severity.Rank() - a.severity.Rank() })
	for _, f := range all {
		out = append(out, protectProblem{
			Level: "level-" + severityName(f.severity), Severity: wording.Severity(f.severity),
			Groups: human.List(f.groups, shownNames), Message: f.Message, Steps: f.Restore.Steps().Listed(),
		})
	}
	return out
}

// topicNotes puts the rarest notes first, so that a reason that thousands of topics share hides no other.
func topicNotes(topics map[string][]string) (out []topicNote, more int) {
	notes := slices.SortedFunc(maps.Keys(topics), func(a, b string) int {
		return cmp.Or(len(topics[a])-len(topics[b]), strings.Compare(topics[a][0], topics[b][0]))
	})
	for i, note := range notes {
		if i < shownNotes {
			out = append(out, topicNote{human.List(topics[note], shownNames), note})
		} else {
			more += len(topics[note])
		}
	}
	return out, more
}
