// Command outside prints the lag in the last poll, if check finds the group safe. It uses the names whose types are
// defined in internal packages, and converts a finding to its JSON form.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/command"
)

func main() {
	ctx := context.Background()
	config := collector.Default()
	config.Brokers = os.Args[1:]
	connector, err := collector.NewConnector(config)
	if err != nil || connector == nil {
		log.Fatal(err)
	}
	cluster, err := command.Look(ctx, config, time.Second, nil)
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()
	var settings command.AlertSettings
	cluster.SetAlerts(settings)
	check, err := cluster.Check(ctx, settings.Thresholds().Warn)
	if err != nil || check.Exit != answers.ExitSafe {
		log.Fatal(check, err)
	}
	findings := answers.Findings([]advice.Finding{{Topic: "orders", Kind: advice.BrokerDefault, Cure: []string{"alter"}}})
	if findings[0].Cure[0] != "alter" {
		log.Fatal(findings)
	}
	_, report := cluster.Result()
	filter := command.Filter{GroupNames: []string{"billing"}}
	for _, f := range report.All() {
		if filter.Selects(f.Key.Group, f.Key.Topic) {
			fmt.Println("lag", f.Lag.Or(0))
		}
	}
}
