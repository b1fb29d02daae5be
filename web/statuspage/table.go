package statuspage

import (
	"cmp"
	"strings"
	"unicode"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// table is the data of table.html.
type table struct {
	ID      string // of the enclosing section
	Count   string
	Headers []header
	Owned   bool // some group has an owner, so the table has that column
	Groups  []groupText
	Pages   pageLinks
}

// Columns returns the number of columns, which are the sortable ones and the risk.
func (t table) Columns() int { return len(t.Headers) + 1 }

// line has the cells that groups, topics and partitions share.
type line struct {
	Level          string // CSS class
	Severity       string
	Loss           string // comes before TimeLeft, which may then be empty
	TimeLeft       string
	Counts         bool // TimeLeft is a time
	Lag            lagText
	Tags           []string // of a group or a topic
	Owners         []link   // to the list of their groups
	MoreOwners     int
	Risk, Cause    string
	Partitions     string
	Unread, Used   string
	AwaitsDeletion bool // as in amounts
	Extended       bool // the topic of the verdict is
}

// toggle is the link that opens or closes a row.
type toggle struct {
	ID   rowID
	URL  string // empty if the row is always open
	Open bool
}

type groupText struct {
	line
	Name, URL string
	Toggle    toggle
	Topic     string      // the most urgent
	Others    int         // topics
	Topics    []topicText // empty while the row is closed
	AllURL    string      // set if Topics omits some
}

type topicText struct {
	line
	Name, URL string
	Required  string // on a group's page: whether it must read the topic, and why
	Rates     string // on a group's page, unless the topic has a section with its progress
	ShortPage string // on a group's page: see shortPageText
	HasRow    bool   // The group has other topics, or this one can be chosen.
	Toggle    toggle
	Text      *explanation    // set for the most urgent topic and for open ones
	Rows      []partitionText // empty while the row is closed
	AllURL    string          // set if Rows omits some
}

type partitionText struct {
	line
	Number   int32
	URL, Why string
	Bar      bar
}

// mainTable lists groups or, if q names a group and topic, their partitions.
func (s scene) mainTable(q query, groups []*row) table {
	pageURL := func(n int) string {
		other := q
		other.page = n
		return other.url()
	}
	if !q.SingleRow() || len(groups) == 0 {
		return s.groupTable(q, groups, "list", pageRows, q.page, pageURL)
	}
	topic := groups[0].topics[0]
	shown, pages := paginate(q.Sort.sorted(s.partitionRows(topic, q.filter)), "partition", pageRows, q.page, pageURL)
	text := s.topicText(topic)
	text.Rows = s.partitionTexts(shown)
	group := s.groupText(groups[0])
	group.Topics = []topicText{text}
	return table{ID: "list", Count: pages.Range, Headers: s.headers(q), Owned: s.isOwned, Groups: []groupText{group}, Pages: pages}
}

func (s scene) abandonedTable(q query, groups []*row) table {
	return s.groupTable(q, groups, "abandoned", abandonedRows, q.abandonedPage, func(n int) string {
		other := q
		other.abandonedPage = n
		return other.url()
	})
}

// groupTable formats one page of groups.
func (s scene) groupTable(q query, groups []*row, id string, size, page int, pageURL func(int) string) table {
	shown, pages := paginate(q.Sort.sorted(groups), "group", size, page, pageURL)
	t := table{ID: id, Count: pages.Range + ", " + totalsText(groups), Headers: s.headers(q), Owned: s.isOwned, Pages: pages}
	for _, g := range shown {
		text := s.groupText(g)
		text.Toggle = q.groupToggle(g)
		if text.Toggle.Open {
			topics := q.Sort.sorted(g.topics)
			for _, topic := range topics[:min(len(topics), openTopics)] {
				text.Topics = append(text.Topics, s.openedTopic(q, g, topic))
			}
			if len(topics) > openTopics {
				text.AllURL = text.URL
			}
		}
		t.Groups = append(t.Groups, text)
	}
	return t
}

func (s scene) groupText(g *row) groupText {
	text := groupText{line: s.line(g), Name: nameText(g.Group), URL: s.groupURL(g.Group), Topic: topicName(g.Topic), Others: len(g.topics) - 1}
	text.Lag, text.Tags = s.lagText(g), pagingTags(g.topics...)
	return text
}

func (s scene) topicText(topic *row) topicText {
	text := topicText{line: s.line(topic), Name: topicName(topic.Topic), URL: s.topicURL(topic.Topic)}
	text.Lag, text.Tags = s.lagText(topic), pagingTags(topic)
	if all := topic.To - topic.From; topic.partitions < all {
		text.Partitions = human.Int(topic.partitions) + " of " + human.Count(all, "partition")
	}
	return text
}

// openedTopic formats a topic of an open group. The only topic of a group is always open.
func (s scene) openedTopic(q query, group, topic *row) topicText {
	text := s.topicText(topic)
	text.HasRow = len(group.topics) > 1 || topic.Topic != "" && topic.Topic != q.Topic()
	text.Toggle = toggle{Open: true}
	if len(group.topics) > 1 && topic.partitions > 0 {
		id := topicID(topic.Group, topic.Topic)
		text.Toggle = toggle{ID: id, URL: q.toggled(id).url(), Open: q.isOpen(id)}
	}
	if topic.Decision != nil && (text.Toggle.Open || topic.Verdict == group.Verdict) {
		text.Text = new(s.explain("row", topic.Verdict))
	}
	if !text.Toggle.Open {
		return text
	}
	partitions := q.Sort.sorted(s.partitionRows(topic, q.filter))
	text.Rows = s.partitionTexts(partitions[:min(len(partitions), openPartitions)])
	if len(partitions) > openPartitions {
		text.AllURL = s.readerURL(topic.Group, topic.Topic)
	}
	return text
}

func (s scene) partitionTexts(partitions []*row) (out []partitionText) {
	for _, p := range partitions {
		f := s.Pair(p.pair)
		text := partitionText{line: s.line(p), Number: p.Partition, URL: s.pairURL(f.Key), Why: explain(f, s.Report.At)}
		text.Lag = ageOf(p.lag)
		text.Extended = false // the row above the partitions says so
		if s.InputsFresh(f) {
			text.Bar = barOf(f)
		}
		out = append(out, text)
	}
	return out
}

func (s scene) line(r *row) line {
	l := line{
		Level: levelOf(r.Verdict), Severity: wording.Severity(r.Severity),
		Loss: wording.Loss(r.loss), TimeLeft: r.timeLeft(s.now),
		Risk: wording.Risk(r.Risk), Cause: wording.Cause(r.Cause), Partitions: human.Count(r.partitions, "partition"),
		Unread: r.unread.text(human.Int), Used: r.usedText(), Extended: s.extensions[r.Topic] != nil,
	}
	if r.DueSoon {
		l.Level = "level-soon"
	}
	l.AwaitsDeletion = r.awaitsDeletion() && r.loss == verdict.NoLoss
	l.Counts = l.Loss == "" && strings.ContainsFunc(l.TimeLeft, unicode.IsDigit)
	l.MoreOwners = max(0, len(r.owners)-rowOwners)
	for _, owner := range r.owners[:len(r.owners)-l.MoreOwners] {
		l.Owners = append(l.Owners, link{human.Escape(owner), s.query.filteredURL(func(f *filter) { f.Owners = model.Select(owner) })})
	}
	return l
}

// levelOf returns the CSS class that gives a verdict its colour. Without an alert, only a known absence of risk is green.
func levelOf(v *verdict.Verdict) string {
	hasNoRisk := v.Severity == "" && v.Risk == verdict.NoRisk && v.Deadline == model.Known(model.Forever)
	if hasNoRisk && !v.Requirement.Exempt() {
		return "level-safe"
	}
	return "level-" + severityName(v.Severity)
}

func topicName(topic string) string { return cmp.Or(nameText(topic), "all topics") }

func totalsText(groups []*row) string {
	topics := topicsOf(groups)
	delete(topics, "")
	return human.Count(len(topics), "topic")
}
