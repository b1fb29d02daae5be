package page

import (
	"fmt"
	"strings"
	"testing"
)

// manyTopics has a stopped group on 200 topics. It is losing records on every tenth, and soon will on the others.
func manyTopics() *cluster {
	c := shop()
	for i := range 200 {
		name, billing := fmt.Sprintf("tenant-%03d.events", i), stopped(22*hour)
		if i%10 == 0 {
			billing.behind, billing.speed, billing.stopsAfter = day+30*minute, 0.1, minute
		}
		c.topics[name] = topic{partitions: 2, perSecond: 2, recordSize: 500, settings: settings(day, -1, hour)}
		c.groups["billing"] = append(c.groups["billing"], billing.on(name))
	}
	return c
}

func TestPlanOfTwoHundredTopicsFitsOnTheFirstScreen(t *testing.T) {
	t.Parallel()
	const path = "/group?name=billing"
	b, s := openTab(t), serve(t, manyTopics(), 16)
	b.open(s.url + path)
	screen := eval[string](b, visibleTextJS)
	for _, want := range []string{recoverCommand, "raise the retention of 200 topics", "Do not start the consumers yet", "Backfill"} {
		if !strings.Contains(screen, want) {
			t.Errorf("the first screen lacks %q; it has:\n%s", want, screen)
		}
	}
	b.save("many-topics", false)

	eval[bool](b, `document.querySelector("#step-raise").open = document.querySelector("#step-shift").open = true`)
	before := b.text("#status time")
	s.poll(1)
	b.await(fmt.Sprintf(`document.querySelector("#status time").innerText !== %q`, before))
	selected := eval[string](b, `getSelection().selectAllChildren(document.querySelector("#step-raise .command")), getSelection().toString()`)
	if lines := strings.Split(selected, "\n"); len(lines) != 200 || strings.Count(selected, "kafka-configs.sh ") != 200 {
		t.Errorf("after a refresh, selecting the raises gives:\n%s", selected)
	}
	b.save("many-topics-open", false)

	b.size(phoneWidth, phoneHeight)
	b.open(s.url + path)
	b.save("many-topics-phone", false)
	if screen := eval[string](b, visibleTextJS); !strings.Contains(screen, "has no members") {
		t.Errorf("a phone's first screen lacks the cause; it has:\n%s", screen)
	}
	eval[bool](b, `[...document.querySelectorAll("#plan details")].every((d) => d.open = true)`)
	if over := eval[int](b, "document.documentElement.scrollWidth - innerWidth"); over > 0 {
		t.Errorf("on a phone the open plan is %d too wide", over)
	}
	b.checkClean(s.url)
	checkAccessibleNames(t, s, []string{path})
	checkContrast(t, s, []string{path})
}
