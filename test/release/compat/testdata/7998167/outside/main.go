// Command outside embeds the exporter through its released API and prints the first lag it sees.
package main

import (
	"fmt"
	"log"
	"log/slog"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/embedded"
)

func main() {
	config := embedded.Default()
	config.Cluster.Brokers, config.PollInterval = os.Args[1:], time.Second
	runtime, err := embedded.Start(config, slog.Default())
	if err != nil {
		log.Fatal(err)
	}
	defer runtime.Close()
	registry := prometheus.NewRegistry()
	registry.MustRegister(runtime.Collectors()...)
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		families, err := registry.Gather()
		if err != nil {
			log.Fatal(err)
		}
		for _, f := range families {
			if f.GetName() == "kafka_retention_group_lag_records" {
				fmt.Println("lag", f.GetMetric()[0].GetGauge().GetValue())
				return
			}
		}
	}
	log.Fatal("no lag within a minute")
}
