// Command outside prints the lag in the last poll. It decodes a verdict that has steps, and uses its explanation as a
// map key.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"time"

	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/command"
)

func main() {
	const text = `{"records_lost": "yes", "command": "raise && reset", "steps": [{"command": "raise"}, {"command": "reset"}]}`
	var verdict answers.Verdict
	if err := json.Unmarshal([]byte(text), &verdict); err != nil {
		log.Fatal(err)
	}
	seen := map[answers.Explanation]bool{verdict.Explanation: true}
	if !seen[verdict.Explanation] || verdict.RecordsLost != "yes" || verdict.Steps == (answers.Steps{}) {
		log.Fatal(verdict)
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
		fmt.Println("lag", f.Lag.Or(0))
	}
}
