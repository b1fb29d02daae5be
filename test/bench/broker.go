package main

import (
	"net"
	"os"
	"strconv"

	"kafka-retention-exporter/test/helpers/kafka"
)

// broker is a real broker with a second listener, which the exporters reach through a proxy.
type broker struct {
	*kafka.Single
	proxy    *proxy
	freePort func()
}

// startBroker uses production settings: G1, the C2 compiler, a 2 GB heap and a retention check
// every five minutes. Index files are kept small because they are preallocated.
func startBroker(dir string) (*broker, error) {
	dir, err := os.MkdirTemp(dir, "broker-")
	if err != nil {
		return nil, err
	}
	address, free, err := reserveAddress()
	if err != nil {
		return nil, err
	}
	p, err := startProxy(address)
	if err != nil {
		free()
		return nil, err
	}
	single, err := kafka.StartSingle(dir, kafka.Options{
		JVM: []string{"-Xms2g", "-Xmx2g", "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=4"},
		Properties: map[string]string{
			"listeners+":                      "PROXIED://" + address,
			"advertised.listeners+":           "PROXIED://" + p.address(),
			"listener.security.protocol.map+": "PROXIED:PLAINTEXT",
			"log.retention.check.interval.ms": "300000",
			"log.initial.task.delay.ms":       "30000",
			"log.cleaner.backoff.ms":          "15000",
			"log.index.size.max.bytes":        "4096",

			// All groups commit over one connection, where each would wait for the previous one to linger.
			"group.coordinator.append.linger.ms": "0",
		},
	})
	if err != nil {
		p.close()
		free()
		return nil, err
	}
	return &broker{single, p, free}, nil
}

func (b *broker) stop() {
	_ = b.Close()
	b.proxy.close()
	b.freePort()
}

func reserveAddress() (address string, free func(), err error) {
	port, free, err := kafka.ReservePort()
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), free, err
}
