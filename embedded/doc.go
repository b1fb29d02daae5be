// Package embedded runs the exporter inside another program, which brings its own Prometheus registry, HTTP server and
// Kafka credentials. It takes a [Config] and gives Prometheus collectors. It is the module's only supported Go API,
// together with the types that fill its Config. It reads no flags, and listens on no port.
//
//	config := embedded.Default()
//	config.Cluster.Brokers = []string{"kafka-1:9092"}
//	runtime, err := embedded.Start(config, logger)
//	if err != nil { ... }
//	defer runtime.Close()
//	registry.MustRegister(runtime.Collectors()...)
//
// A [Runtime] polls one cluster in the background; a scrape never waits for Kafka. For several clusters,
// start one each and add the label kafka_cluster, which the shipped alert rules use.
// examples/embed is a complete program.
package embedded
