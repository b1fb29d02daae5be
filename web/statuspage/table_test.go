package statuspage_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

// grid returns groups that all read the topic "events". Higher numbers lose records earlier, and
// every 50th group is stalled on partition 0.
func grid(groups, partitions int) func(model.Instant) []forecast.Pair {
	return func(now model.Instant) (out []forecast.Pair) {
		for g := range groups {
			for p := range partitions {
				f := pairForecast(fmt.Sprint("Group-", g), "events", p, now, time.Duration(600-len(out))*time.Hour)
				if g%50 == 0 && p == 0 {
					f.State = model.Known(forecast.Stalled)
				}
				out = append(out, f)
			}
		}
		return out
	}
}

func TestListOrderAndPagination(t *testing.T) {
	for _, c := range []struct {
		groups, partitions int
		start              string
		items              func(string) []string
	}{{250, 2, "", groupsOf}, {2, 250, "?group=Group-0&topic=events", partitionsOf}} {
		withPairs(t, grid(c.groups, c.partitions), func(get func(string) string) {
			var seen []string
			var sizes []int
			for next := []string{c.start}; next != nil && len(sizes) < 5; {
				page := get(next[0])
				seen, sizes = append(seen, c.items(page)...), append(sizes, len(c.items(page)))
				next = captures(page, `href="([^"#]*)#list" rel="next"`)
			}
			if !slices.Equal(sizes, []int{100, 100, 50}) {
				t.Errorf("%q: page sizes %v", c.start, sizes)
			}
			for i, item := range seen {
				if strings.TrimPrefix(item, "Group-") != strconv.Itoa(249-i) {
					t.Fatalf("%q: item %d is %s", c.start, i, item)
				}
			}
		})
	}
}

func TestStatusPageFilters(t *testing.T) {
	const (
		all     = " of 250 groups, 1 topic"
		one     = "1 group, 1 topic"
		stalled = "5 groups, 1 topic"
		none    = "No groups match."
	)
	withPairs(t, grid(250, 2), func(get func(string) string) {
		for want, queries := range map[string][]string{
			"1 to 100" + all:   {"", "topic=events", "risk=later", "severity=none", "page=-1", "page=x", "sort=-nonsense", "open=%3Cb%3E", "q=+"},
			"101 to 200" + all: {"page=2"},
			"201 to 250" + all: {"page=99", "page=99999999999999999999"},
			"2 partitions":     {"group=Group-1&topic=events"},
			"1 partition":      {"group=Group-0&topic=events&state=stalled"},
			one:                {"q=GROUP-33", "group=Group-1", "q=EVENT++249+group"},
			stalled:            {"state=stalled", "q=group&state=stalled&page=1"},
			none: {
				"q=nobody", "q=events+nobody", "q=249events", "q=%3Cb%3E", "group=group-1", "topic=u", "group=Group-1&topic=u",
				"state=nonsense", "state=stalled&group=Group-1", "risk=now", "severity=critical", "cause=batch",
			},
		} {
			for _, query := range queries {
				page := get("?" + query)
				if got := captures(page, `role="status">([^<]+)`)[0]; got != want || strings.Contains(page, "<b>") {
					t.Errorf("%s: got %q, want %q", query, got, want)
				}
			}
		}
	})
}

// mixed has three rows. Partition 2 of a and the only partition of c have no forecast.
func mixed(now model.Instant) []forecast.Pair {
	known := func(f forecast.Pair, lag model.Offset, used float64) forecast.Pair {
		f.Backlog.Offsets, f.Backlog.Used = model.Known(lag), model.Known(used)
		return f
	}
	unknown := func(f forecast.Pair) forecast.Pair {
		f.AtItsRate.At = model.Maybe[model.Instant]{}
		return f
	}
	return []forecast.Pair{
		known(pairForecast("a", "y", 0, now, never), 700, 0.4), known(pairForecast("a", "y", 1, now, 2*time.Hour), 600, 0.3), unknown(pairForecast("a", "y", 2, now, never)),
		known(pairForecast("b", "z", 0, now, time.Hour), 900, 0.9), known(pairForecast("b", "z", 1, now, never), 0, 0),
		unknown(pairForecast("c", "x", 0, now, never)),
	}
}

func TestRowFoldsItsPartitions(t *testing.T) {
	withPairs(t, mixed, func(get func(string) string) {
		for query, wanted := range map[string][]string{
			"?group=a": {
				`<tr class="level-critical">`, "</span> 2h left<", ">≥ 1,300<", ">≥ 40%<", "Most urgent for this group", `"left">2h<`,
			},
			"?group=a&risk=safe": {`<tr class="level-critical">`, ">700<", ">40%<", "critical</strong> 1 group<"},
		} {
			for _, want := range wanted {
				if !strings.Contains(get(query), want) {
					t.Errorf("%s lacks %q", query, want)
				}
			}
		}
	})
}

func TestHeadingsSort(t *testing.T) {
	withPairs(t, mixed, func(get func(string) string) {
		for column, clicks := range map[string][]string{ // the rows, then the partitions of a, after each click
			"time": {"cab 021", "bac 120"}, "group": {"abc 120", "cba 120"}, "topic": {"cab 120", "bac 120"},
			"unread": {"abc 012", "bac 102"}, "used": {"bac 012", "abc 102"},
		} {
			page := get(toggles(get(""))[1])
			for i, want := range clicks {
				page = get(captures(page, `id="list-by-`+column+`"[^>]* href="([^#]*)`)[0])
				if got := strings.Join(groupsOf(page), "") + " " + strings.Join(partitionsOf(page), ""); got != want {
					t.Errorf("%s, click %d: got %s, want %s", column, i+1, got, want)
				}
			}
		}
	})
}

func TestABookmarkStillSortsByPartitions(t *testing.T) {
	withPairs(t, mixed, func(get func(string) string) {
		for order, want := range map[string]string{"partitions": "cba 012", "-partitions": "abc 210"} {
			page := get(toggles(get(""))[1] + "&sort=" + order)
			if got := strings.Join(groupsOf(page), "") + " " + strings.Join(partitionsOf(page), ""); got != want {
				t.Errorf("%s: got %s, want %s", order, got, want)
			}
		}
	})
}

func toggles(page string) []string { return captures(page, `class="toggle in-place" href="([^#]*)`) }

func TestOpenedRowsStayBounded(t *testing.T) {
	withPairs(t, grid(12, 3000), func(get func(string) string) {
		page := get("?q=" + strings.Repeat("e+", 20_000))
		for i := range 12 {
			page = get(toggles(page)[i])
			if got, want := len(partitionsOf(page)), 12*min(i+1, 10); got != want || len(page) > 150_000 {
				t.Fatalf("%d rows opened: %d partitions in %d bytes, want %d", i+1, got, len(page), want)
			}
		}
		if got := len(partitionsOf(get(toggles(page)[11]))); got != 12*9 {
			t.Errorf("%d partitions after closing a row", got)
		}
		page = get(captures(page, `href="([^"#]*)#list">List 3,000 partitions`)[0])
		if !strings.Contains(page, "1 to 100 of 3,000 partitions") || len(page) > 150_000 {
			t.Errorf("the row's own list has %d partitions in %d bytes", len(partitionsOf(page)), len(page))
		}
	})
}

func TestAbandonedGroupsAreApart(t *testing.T) {
	withPairs(t, func(now model.Instant) []forecast.Pair {
		pairs := grid(26, 2)(now)
		for i := 1; i < len(pairs); i++ { // Group-0 keeps an active partition
			pairs[i].Status, pairs[i].Unconsumed.Deadline = forecast.StatusAbandoned, model.Known(now+60_000)
		}
		pairs[1].Unconsumed.Deleted, pairs[2].Status = true, forecast.StatusNeverCommitted
		return pairs
	}, func(get func(string) string) {
		top, apart, _ := strings.Cut(get(""), `<section id="abandoned"`)
		if !slices.Equal(groupsOf(top), []string{"Group-0"}) || len(groupsOf(apart)) != 20 {
			t.Errorf("in use: %v; abandoned: %v", groupsOf(top), groupsOf(apart))
		}
		for _, want := range []string{">Group-0</a> on events", "</strong> 1 group<", "abandoned or not required</strong> 25 groups"} {
			if !strings.Contains(top, want) {
				t.Errorf("the page lacks %q", want)
			}
		}
		if got := groupsOf(get(captures(apart, `href="([^"#]*)#abandoned" rel="next"`)[0])); len(got) != 1+5 {
			t.Errorf("second page: %v", got)
		}
		if !strings.Contains(get("?q=-7"), "Only groups that are abandoned or not required match.") || len(partitionsOf(get("?group=Group-7&topic=events"))) != 2 {
			t.Error("an abandoned group cannot be found")
		}
	})
}

func TestRecoveredPartitionDoesNotHideTheNextLoss(t *testing.T) {
	withPairs(t, func(now model.Instant) []forecast.Pair {
		recovered := pairForecast("g", "t", 0, now, never)
		recovered.Losses.Last = model.Known(now)
		return []forecast.Pair{recovered, pairForecast("g", "t", 1, now, time.Hour)}
	}, func(get func(string) string) {
		page := get("")
		if got := verdictsOf(page); !slices.Equal(got, []string{"critical records lost next loss in 1h"}) || !strings.Contains(page, "Kafka has deleted records that it had not read.") {
			t.Errorf("verdicts %q in %s", got, page)
		}
	})
}

func TestGroupOpensIntoTopicsAndPartitions(t *testing.T) {
	withPairs(t, func(now model.Instant) (pairs []forecast.Pair) {
		for i := range 25 {
			for p := range 2 {
				pairs = append(pairs, pairForecast("g", fmt.Sprintf("t%02d", i), p, now, time.Duration(26-i)*time.Hour-time.Duration(p)*time.Minute))
			}
		}
		return pairs
	}, func(get func(string) string) {
		topicsOf := func(page string) []string { return captures(page, `"row" class="c-topic"><a [^>]*>([^<]*)`) }
		closed := get("")
		if got := verdictsOf(closed); !slices.Equal(got, []string{"critical 1h 59m"}) || !strings.Contains(closed, `t24 <span class="dim">and 24 more`) {
			t.Fatalf("verdicts %q in %s", got, closed)
		}
		group := get(toggles(closed)[0])
		if got := topicsOf(group); len(got) != 20 || got[0] != "t24" || partitionsOf(group) != nil || !strings.Contains(group, ">List all<") {
			t.Fatalf("topics %q in %s", got, group)
		}
		topic := get(toggles(group)[2])
		if got := partitionsOf(topic); !slices.Equal(got, []string{"1", "0"}) || !strings.Contains(topic, "topic=t23") {
			t.Errorf("partitions %q", got)
		}
		if got := get(toggles(topic)[0]); got != closed {
			t.Errorf("closing the group leaves the topics %q", topicsOf(got))
		}
	})
}

func TestNearerDeadlineOnAnotherTopicDoesNotHideALoss(t *testing.T) {
	withPairs(t, func(now model.Instant) []forecast.Pair {
		lost := pairForecast("g", "b", 0, now, never)
		lost.State, lost.Losses.Lost = model.Known(forecast.Lost), 7
		lost.Losses.Last = model.Known(now.Add(-20 * 60_000)) // A more recent loss would be the most urgent verdict anyway.
		return []forecast.Pair{pairForecast("g", "a", 0, now, time.Minute), lost}
	}, func(get func(string) string) {
		if got := verdictsOf(get("")); !slices.Equal(got, []string{"critical records lost next loss in 1m"}) {
			t.Errorf("the group's row is %q", got)
		}
		if got := topCard(get("")); got != "level-critical records lost" {
			t.Errorf("the list begins with %q", got)
		}
		if got := captures(get("group?name=g"), `<p class="left">([^<]*)`); !slices.Equal(got, []string{"records lost", "1m"}) {
			t.Errorf("the group's page has the headlines %q", got)
		}
	})
}
