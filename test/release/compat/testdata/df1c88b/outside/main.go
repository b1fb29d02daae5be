// Command outside embeds the exporter with a summary and a state file. It prints the lag of a named group once the
// state file is written.
package main

import (
	"fmt"
	"log"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"kafka-retention-exporter/embedded"
	"kafka-retention-exporter/exporter"
	"kafka-retention-exporter/memory"
)

func main() {
	config := embedded.Default()
	config.Cluster.Brokers, config.Cluster.Groups = os.Args[1:], []string{"billing"}
	config.PollInterval, config.StateFile, config.Metrics.Detail = time.Second, "state", exporter.Summary
	runtime, err := embedded.Start(config, nil)
	if err != nil {
		log.Fatal(err)
	}
	defer runtime.Close()
	registry := prometheus.NewRegistry()
	registry.MustRegister(runtime.Collectors()...)
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		_, damage, err := memory.Load(config.StateFile)
		if err != nil || damage.Header {
			continue
		}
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
	log.Fatal("no lag and state file within a minute")
}
