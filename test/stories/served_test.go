package stories

import (
	"fmt"
	"regexp"
	"strings"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// servedAlert is an alert with the labels that it has in the metrics.
type servedAlert struct {
	*verdict.Alert
	group, topic, owner string
}

// servedAlerts returns the alerts that Prometheus gets. Without incidents, those are the alerts of the verdicts.
func servedAlerts(verdicts []verdict.Verdict, incidents verdict.Incidents) (served []servedAlert) {
	for i := range verdicts {
		v := &verdicts[i]
		for j := range v.Alerts {
			if a := &v.Alerts[j]; !incidents.Replace(v, a) {
				served = append(served, servedAlert{a, v.Group, v.Topic, v.Owner})
			}
		}
	}
	for _, in := range incidents {
		for j := range in.Alerts {
			served = append(served, servedAlert{&in.Alerts[j], in.Group, in.TopicLabel(in.Alerts[j].Name), in.Owner})
		}
	}
	return served
}

var (
	// headlineOfSeveral is what the rules of every release make a title of, and the count that later ones add.
	headlineOfSeveral = regexp.MustCompile(`^It [^.]*this topic[^.]*\. (Do not start [^.]*\. )?This concerns [1-9][\d,]* topics?\. `)
	commandOfTopic    = regexp.MustCompile(`--topic|--entity-name|--input-topic`)
)

// checkGroupAlerts checks each alert about a whole group, and that a group on one topic has none.
func (t *transcript) checkGroupAlerts(r *engine.Result) {
	for i := range r.Verdicts {
		if v := &r.Verdicts[i]; len(v.Alerts) > 0 {
			if t.alertedTopics[v.Group] == nil {
				t.alertedTopics[v.Group] = map[string]bool{}
			}
			t.alertedTopics[v.Group][v.Topic] = true
		}
	}
	for _, in := range r.Incidents {
		if in.IsSeveral && len(t.alertedTopics[in.Group]) < 2 {
			t.fail(fmt.Errorf("%s has alerts about several topics, and has alerted on only one", in.Group))
		}
		for i := range in.Alerts {
			if message := wording.Message(in.Alerts[i].Decision, shell.NoLogin); !t.checked[message] {
				t.checked[message] = true
				t.fail(checkGroupMessage(&in.Alerts[i], message))
			}
		}
	}
}

func checkGroupMessage(a *verdict.Alert, message string) error {
	switch {
	case !headlineOfSeveral.MatchString(message):
		return fmt.Errorf("a message about a group lacks its headline or its count: %s", message)
	case commandOfTopic.MatchString(message):
		return fmt.Errorf("a message about a group has a command for one topic: %s", message)
	case a.Decision.Plan.InGroup.Any() && !leadsWithRecover(message):
		return fmt.Errorf("a message about a group does not lead with recover: %s", message)
	}
	if err := checkReadsInOrder(message); err != nil {
		return err
	}
	return checkFitsWithLongNames(a)
}

func leadsWithRecover(message string) bool {
	untilSecondStep, _, _ := strings.Cut(message, "\n2. ")
	return strings.Contains(untilSecondStep, "kafka-retention-exporter recover ")
}
