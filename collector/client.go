package collector

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The client software reported to brokers (KIP-511).
const softwareName, softwareVersion = "kafka-retention-exporter", "1"

// defaultMaxResponseBytes is above any plausible response: one OffsetFetch for 65,000 groups on 50 partitions
// each is 120 MB. It is below the first bytes of a TLS alert (0x15 03 ..) read as a size, which is
// how kgo detects a TLS port.
const defaultMaxResponseBytes int32 = 0x15 << 24

// newClient creates a Kafka client. It connects at the first request.
func newClient(c Config, hook kgo.Hook) (*kgo.Client, error) {
	options := append(connectionOptions(c),
		kgo.WithHooks(hook),
		// The default of 30 s closes every connection between polls a minute apart, and each new
		// one costs the broker a TLS handshake and a login.
		kgo.ConnIdleTimeout(10*time.Minute),
		// Requests end with their context. These only bound what kgo does on its own.
		kgo.RequestTimeoutOverhead(2*c.BrokerDeadline),
		kgo.RetryTimeout(c.BrokerDeadline),
		kgo.RequestRetries(2),
		kgo.RetryBackoffFn(func(int) time.Duration { return 50 * time.Millisecond }),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.BrokerMaxReadBytes(c.MaxAnswer),
		kgo.FetchMaxBytes(min(c.MaxAnswer, 50<<20)), // unused, but kgo requires it to be at most BrokerMaxReadBytes
	)
	client, err := kgo.NewClient(options...)
	if err != nil {
		return nil, fmt.Errorf("configure the Kafka client: %w", err)
	}
	return client, nil
}

// connectionOptions returns the options shared by all clients of the collector. New has put TLS into
// c.Dial.
func connectionOptions(c Config) []kgo.Opt {
	options := []kgo.Opt{
		kgo.SeedBrokers(c.Brokers...),
		kgo.ClientID(c.ClientID),
		kgo.SoftwareNameAndVersion(softwareName, softwareVersion),
		// kgo would send KIP-714 telemetry about itself to the cluster.
		kgo.DisableClientMetrics(),
		kgo.DialTimeout(c.BrokerDeadline),
	}
	if c.SASL != nil {
		options = append(options, kgo.SASL(markedMechanism{c.SASL}))
	}
	if c.Dial != nil {
		options = append(options, kgo.Dialer(c.Dial))
	}
	return options
}
