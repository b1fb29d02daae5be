package report

import (
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/engine/history"
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/selector"
	"kafka-retention-exporter/verdict/alertconfig"
)

const week = 7 * 24 * 3_600_000

// teamOf has some groups that keep up, and then as many that are behind and have lost records.
func teamOf(healthy, losing int) *Report {
	r := &Report{From: when(0), At: when(week), address: "http://exporter", selector: selector.Selector{Owners: model.Select("payments")}}
	for i := range healthy {
		r.Groups = append(r.Groups, Group{Group: fmt.Sprint("healthy-", i), keepsUp: true})
	}
	for i := range losing {
		name := fmt.Sprint("losing-", i)
		r.Groups = append(r.Groups, Group{Group: name, LagMs: answers.Number{Maybe: model.Known[int64](week)}})
		r.Incidents = append(r.Incidents, Incident{Group: name, Severity: alertconfig.Critical, totals: history.Totals{Deleted: 5, Topics: 1}})
	}
	return r
}

func TestTheMarkdownFoldsHealthyGroupsFirst(t *testing.T) {
	const link = "http://exporter/report?owner=payments&since=7d\n"
	for _, c := range []struct {
		healthy, losing              int
		foldsHealthy, foldsTheOthers bool
	}{{20, 7, false, false}, {2000, 40, true, false}, {2000, 2000, true, true}} {
		text := teamOf(c.healthy, c.losing).Markdown()
		healthy, incidents := strings.Count(text, "- `healthy-"), strings.Count(text, "had an incident")
		behind := strings.Count(text, "is 7d behind")
		if len(text) >= 30_000 || (healthy < c.healthy) != c.foldsHealthy || (behind+incidents < 2*c.losing) != c.foldsTheOthers {
			t.Errorf("%+v: %d bytes have %d healthy groups, %d others and %d incidents", c, len(text), healthy, behind, incidents)
		}
		if c.foldsTheOthers && !strings.Contains(strings.ReplaceAll(text, ",", ""), fmt.Sprintf("Left out: %d more rows.", c.losing-incidents)) {
			t.Errorf("%+v: the other incidents are not counted", c)
		}
		count := fmt.Sprintf("- Left out: %d groups keeping up.", c.healthy-healthy)
		if strings.Contains(strings.ReplaceAll(text, ",", ""), count) != c.foldsHealthy || strings.Contains(text, link) != c.foldsHealthy {
			t.Errorf("%+v: the count or the link is wrong in:\n%s", c, text)
		}
	}
}

func TestTheMarkdownCutsLongNamesAndHashesOnce(t *testing.T) {
	r, label := teamOf(0, 0), view.LabelValue("a\xffb")
	names := []string{label}
	for i := range 3 {
		names = append(names, fmt.Sprint(strings.Repeat("x", 32_000), i))
	}
	for _, name := range names {
		r.Groups = append(r.Groups, Group{Group: name, keepsUp: true})
	}
	r.selector.Groups = model.Select(label)
	text := r.Markdown()
	if len(text) > 2000 || strings.Count(text, "x…x") != 3 || !strings.Contains(text, "x2` keeps up") {
		t.Errorf("the long names are wrong in:\n%.3000s", text)
	}
	if strings.Count(text, "`"+label+"`") != 2 || r.selector.Values().Get("group") != label {
		t.Errorf("want %s in the title, a line and the link:\n%.3000s", label, text)
	}
}
