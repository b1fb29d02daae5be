// Command outside prints the lag in the last poll, unless a surge threatens the group. It reads the notes of a finding,
// and uses an alert as a map key.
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
	findings := answers.Findings([]advice.Finding{{Topic: "orders", Kind: advice.BrokerDefault, Cure: []string{"alter # deletes records"}}})
	if findings[0].Cure[0] != "alter" || findings[0].Notes[0] != "deletes records" {
		log.Fatal(findings)
	}
	explanation := answers.Explanation{Command: "reset", Notes: "This previews the reset."}
	seen := map[answers.Alert]bool{{Explanation: explanation}: true}
	if !seen[answers.Alert{Explanation: explanation}] {
		log.Fatal(seen)
	}

	config := collector.Default()
	config.Brokers = os.Args[1:]
	cluster, err := command.Look(context.Background(), config, time.Second, nil)
	if err != nil {
		log.Fatal(err)
	}
	defer cluster.Close()
	_, report := cluster.Result()
	for _, f := range report.All() {
		if !f.LossIfSurgeLasts.IsKnown() {
			fmt.Println("lag", f.Lag.Or(0))
		}
	}
}
