package judges

import (
	"errors"
	"fmt"
	"regexp"

	"kafka-retention-exporter/verdict"
)

// ServedAlert is an alert with the labels that it has in the metrics.
type ServedAlert struct {
	*verdict.Alert
	Group, Topic, Owner string
}

// ServedAlerts returns the alerts that Prometheus gets. Without incidents, those are the alerts of the verdicts.
func ServedAlerts(verdicts []verdict.Verdict, incidents verdict.Incidents) (served []ServedAlert) {
	for i := range verdicts {
		v := &verdicts[i]
		for j := range v.Alerts {
			if a := &v.Alerts[j]; !incidents.Replace(v, a) {
				served = append(served, ServedAlert{a, v.Group, v.Topic, v.Owner})
			}
		}
	}
	for _, in := range incidents {
		for j := range in.Alerts {
			served = append(served, ServedAlert{&in.Alerts[j], in.Group, in.TopicLabel(in.Alerts[j].Name), in.Owner})
		}
	}
	return served
}

var (
	// headlineOfSeveral is what the rules of every release make a title of, and the count that later ones add.
	headlineOfSeveral = regexp.MustCompile(`^It [^.]*this topic[^.]*\. This concerns [1-9][\d,]* topics?\. `)
)

// CheckGroupMessage checks the message of an alert about a whole group.
func CheckGroupMessage(a *verdict.Alert, message string) error {
	if !headlineOfSeveral.MatchString(message) {
		return fmt.Errorf("a message about a group lacks its headline or its count: %s", message)
	}
	return errors.Join(CheckNotification(a, message), CheckFitsWithLongNames(a))
}
