package embedded_test

import (
	"log"
	"log/slog"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"kafka-retention-exporter/embedded"
)

// A program serves the forecasts beside its own metrics.
func ExampleStart() {
	config := embedded.Default()
	config.Cluster.Brokers = []string{"kafka-1:9092"}
	runtime, err := embedded.Start(config, slog.Default())
	if err != nil {
		log.Fatal(err)
	}
	defer runtime.Close()

	prometheus.MustRegister(runtime.Collectors()...)
	log.Print(http.ListenAndServe("localhost:8080", promhttp.Handler()))
}
