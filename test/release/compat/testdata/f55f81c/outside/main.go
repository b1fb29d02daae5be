// Command outside runs check with the zero alert settings, and prints the lag in the last poll. It uses the names
// whose types are defined in internal packages.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"regexp"
	"time"

	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/command"
)

func main() {
	config := collector.Default()
	config.Brokers = os.Args[1:]
	cluster, err := command.Look(context.Background(), config, time.Second, nil)
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()
	var settings command.AlertSettings
	cluster.SetAlerts(settings)
	check, err := cluster.Check(context.Background(), settings.Thresholds().Warn)
	if err != nil || check.Exit != answers.ExitSafe {
		log.Fatal(check, err)
	}
	poll, err := cluster.LastPoll()
	if err != nil {
		log.Fatal(err)
	}
	filter := command.Filter{GroupNames: []string{"billing"}}
	filter.Groups.Include = regexp.MustCompile("^other$")
	for _, f := range poll.Report.All() {
		if filter.Selects(f.Key.Group, f.Key.Topic) {
			fmt.Println("lag", f.Lag.Or(0))
		}
	}
}
