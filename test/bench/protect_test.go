package main

import (
	"strings"
	"testing"
	"time"
)

func TestProtectRatioHasItsMargin(t *testing.T) {
	var r results
	poll := func(ms time.Duration, requests int) pollCost {
		return pollCost{broker: ms * time.Millisecond, traffic: traffic{Requests: map[string]int{"Fetch": requests}}}
	}
	r.Protect.add(poll(50, 5), poll(60, 6))
	r.Protect.add(poll(150, 5), poll(180, 6))
	text := r.sections()[0].text
	for _, want := range []string{"6 requests in place of 5", "1.20 ± 0.20"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, text)
		}
	}
}

func TestProtectMustBeActiveAndCalm(t *testing.T) {
	const calm = "kafka_retention_protect_dry_run 0\nkafka_retention_protect_extensions 0\nkafka_retention_protect_topics 3"
	must(t, checkProtecting(parsed(t, calm), 3, 2))
	for name, err := range map[string]error{
		"plain exporter": checkProtecting(scrape{}, 0, 2),
		"dry run":        checkProtecting(parsed(t, strings.Replace(calm, "run 0", "run 1", 1)), 3, 2),
		"fewer topics":   checkProtecting(parsed(t, calm), 4, 2),
		"no commit":      checkProtecting(parsed(t, calm), 3, 0),
		"alert":          checkProtecting(parsed(t, calm, `kafka_retention_verdict_alert{alert="ProtectFailing"} +Inf`), 3, 2),
	} {
		if err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}
