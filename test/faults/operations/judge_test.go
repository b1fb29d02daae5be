package operations

import (
	"fmt"
	"strings"
	"text/tabwriter"

	"kafka-retention-exporter/test/helpers/harness"
)

// Polls after the consumers have recovered. A reset is reported within two, and a disturbance may add three.
const (
	usualPolls = 2
	mostPolls  = 5
)

// judgeLosing compares a report with the gaps of a group that was overtaken.
type judgeLosing func([]harness.Gap, report) verdict

// result holds an exporter's verdicts.
type result struct {
	exporter string
	byGroup  map[string]verdict
	total    verdict
	pending  bool // a slow group has a fault that later polls may mend
}

// judge gives the exporters their polls, compares each with the truth and prints the figures.
// Deletions must have ended.
func (r *run) judge(losing judgeLosing) {
	gaps := r.Gaps()
	r.checkGaps(gaps)
	first := map[*monitor]float64{}
	for _, m := range r.monitors {
		first[m] = m.Polls()
	}
	var results []result
	for polls, pending := usualPolls, true; pending && polls <= mostPolls; polls++ {
		for _, m := range r.monitors {
			harness.Await(r.T, m.Name+" polls", func() bool { return m.Polls() >= first[m]+float64(polls) })
		}
		results, pending = nil, false
		for _, m := range r.monitors {
			res := r.judgeExporter(m, gaps, losing)
			results = append(results, res)
			pending = pending || res.pending
		}
	}
	table := r.table(results)
	r.T.Logf("\n%s", table)
	for _, res := range results {
		for _, fault := range res.total.faults {
			r.T.Errorf("%s %s", res.exporter, fault)
			table += res.exporter + " " + fault + "\n"
		}
	}
	r.Save("score.txt", []byte(table))
}

// checkGaps requires that the consumers experienced what the scenario planned.
func (r *run) checkGaps(gaps map[string][]harness.Gap) {
	for _, g := range r.Groups {
		if (g.Role == harness.Losing) != (len(gaps[g.Group]) > 0) {
			r.T.Errorf("invalid scenario: %s saw %d gaps", g.Group, len(gaps[g.Group]))
		}
		for _, gap := range gaps[g.Group] {
			if at, deleted := r.Trace.Deletion(g.Topic, gap.From); !deleted || at.After(gap.At) {
				r.T.Errorf("invalid scenario: no deletion explains %+v", gap)
			}
		}
	}
}

func (r *run) judgeExporter(m *monitor, gaps map[string][]harness.Gap, losing judgeLosing) result {
	reports, err := m.reports(r.Groups)
	harness.Must(r.T, err)
	res := result{exporter: m.Name, byGroup: map[string]verdict{}}
	for _, g := range r.Groups {
		var v verdict
		switch rep := reports[g.Group]; g.Role {
		case harness.Losing:
			v = losing(gaps[g.Group], rep)
			res.pending = res.pending || len(v.faults) > 0
		case harness.Special:
			v = judgeStopped(rep, r.operation)
		default:
			v = judgeHealthy(rep)
		}
		for i, fault := range v.faults {
			v.faults[i] = g.Group + ": " + fault
		}
		res.byGroup[g.Group] = v
		res.total.add(v)
	}
	return res
}

// table has a row per slow group with each exporter's count, and a row per exporter with its totals.
func (r *run) table(results []result) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "group\tresets\tmissed")
	for _, res := range results {
		fmt.Fprintf(w, "\t%s", res.exporter)
	}
	for _, g := range r.groups(harness.Losing) {
		truth := results[0].byGroup[g.Group]
		fmt.Fprintf(w, "\n%s\t%d\t%d", g.Group, truth.gaps, truth.missed)
		for _, res := range results {
			fmt.Fprintf(w, "\t%d", res.byGroup[g.Group].counted)
		}
	}
	fmt.Fprintln(w, "\n\nexporter\tresets\trecorded\tmissed\tcounted\tlargest range error\thealthy groups\tfalse reports\tlevel drops")
	for _, res := range results {
		v := res.total
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\n", res.exporter,
			v.gaps, v.recorded, v.missed, v.counted, v.rangeError, len(r.groups(harness.Healthy)), v.falseReports, v.levelDrops)
	}
	harness.Must(r.T, w.Flush())
	return text.String()
}
