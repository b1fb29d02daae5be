package kafka

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"kafka-retention-exporter/test/helpers/process"
)

// These versions run with ZooKeeper, as a single broker. Their first retention check comes 30 seconds after the start.
const (
	Kafka28 = "2.8.2"
	Kafka36 = "3.6.2"
)

// UsesZooKeeper reports whether a cluster of that version runs with ZooKeeper.
func UsesZooKeeper(version string) bool { return version == Kafka28 || version == Kafka36 }

// withZooKeeper changes the defaults of a broker, so that ZooKeeper takes the place and the port of its controller.
func withZooKeeper(n node) map[string]string {
	p := defaults(n)
	for _, key := range []string{"process.roles", "node.id", "controller.quorum.voters", "controller.listener.names"} {
		delete(p, key)
	}
	p["listeners"], _, _ = strings.Cut(p["listeners"], ",")
	p["broker.id"] = strconv.Itoa(n.id)
	p["zookeeper.connect"] = fmt.Sprintf("127.0.0.1:%d", n.controlPort)
	p["zookeeper.connection.timeout.ms"] = fmt.Sprint(startTimeout.Milliseconds())
	return p
}

// zooKeeperProperties returns the config of the ZooKeeper of a broker.
func zooKeeperProperties(n node) string {
	return properties(map[string]string{
		"dataDir": n.data + "-zookeeper", "clientPortAddress": "127.0.0.1", "clientPort": strconv.Itoa(n.controlPort),
		"admin.enableServer": "false",
	})
}

// startMetadata starts ZooKeeper, or else formats the brokers' log dirs for KRaft.
func (c *Cluster) startMetadata() (err error) {
	if c.zooKeeperConfig == "" {
		return c.each((*Broker).format)
	}
	b := c.brokers[0]
	c.zooKeeper, err = process.Start(b.command("org.apache.zookeeper.server.ZooKeeperServerMain", c.zooKeeperConfig), filepath.Join(b.dir, "zookeeper.log"))
	return err
}
