// Package kafkaconn makes the program's Kafka clients: addresses, TLS and login. It also names the
// cause of a failed request.
package kafkaconn

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
)

// The client software reported to brokers (KIP-511).
const (
	SoftwareName    = "kafka-retention-exporter"
	SoftwareVersion = "1"
)

// DefaultMaxResponseBytes is above any plausible response: one OffsetFetch for 65,000 groups on 50 partitions
// each is 120 MB. It is below the first bytes of a TLS alert (0x15 03 ..) read as a size, which is
// how kgo detects a TLS port.
const DefaultMaxResponseBytes int32 = 0x15 << 24

// Config says how to reach a cluster. The fields mean what they do in collector.Config.
type Config struct {
	Brokers          []string
	ClientID         string
	BrokerDeadline   time.Duration
	ReadTimeout      time.Duration // ReadTimeout is the longest wait for a response, and at least twice BrokerDeadline.
	MaxResponseBytes int32
	TLS              *TLSFiles
	ReloadTLS        func() (TLSFiles, error)
	SASL             sasl.Mechanism
	Dial             func(ctx context.Context, network, address string) (net.Conn, error)
}

// ConfigError describes an invalid field of a configuration.
type ConfigError struct {
	Field  string
	Reason string
}

// Error names the field and the reason.
func (e *ConfigError) Error() string { return e.Field + ": " + e.Reason }

// Connector makes clients that share one set of TLS files and one login.
type Connector struct {
	config Config
	tls    *tlsDialer // nil for plaintext
}

// New reads the TLS files. It opens no connection.
func New(config Config) (*Connector, error) {
	if config.TLS == nil {
		return &Connector{config: config}, nil
	}
	dialer, err := newTLSDialer(config)
	if err != nil {
		return nil, err
	}
	config.Dial = dialer.dial
	return &Connector{config: config, tls: dialer}, nil
}

// IsSecured reports whether it uses TLS or SASL.
func (c *Connector) IsSecured() bool { return c.config.TLS != nil || c.config.SASL != nil }

// NewClient creates a client for requests with a deadline; extra overrides its options. It connects at
// the first request.
func (c *Connector) NewClient(extra ...kgo.Opt) (*kgo.Client, error) {
	options := append(c.Options(),
		// The default of 30 s closes every connection between polls a minute apart, and each new
		// one costs the broker a TLS handshake and a login.
		kgo.ConnIdleTimeout(10*time.Minute),
		// Requests end with their context. These only bound what kgo does on its own.
		kgo.RequestTimeoutOverhead(max(c.config.ReadTimeout, 2*c.config.BrokerDeadline)),
		kgo.RetryTimeout(c.config.BrokerDeadline),
		kgo.RequestRetries(2),
		kgo.RetryBackoffFn(func(int) time.Duration { return 50 * time.Millisecond }),
		kgo.MetadataMinAge(100*time.Millisecond),
		kgo.BrokerMaxReadBytes(c.config.MaxResponseBytes),
		kgo.FetchMaxBytes(min(c.config.MaxResponseBytes, 50<<20)), // kgo requires it to be at most BrokerMaxReadBytes
	)
	client, err := kgo.NewClient(append(options, extra...)...)
	if err != nil {
		return nil, fmt.Errorf("configure the Kafka client: %w", err)
	}
	return client, nil
}

// Options returns the options that every client needs to connect and log in.
func (c *Connector) Options() []kgo.Opt {
	options := []kgo.Opt{
		kgo.SeedBrokers(c.config.Brokers...),
		kgo.ClientID(c.config.ClientID),
		kgo.SoftwareNameAndVersion(SoftwareName, SoftwareVersion),
		// kgo would send KIP-714 telemetry about itself to the cluster.
		kgo.DisableClientMetrics(),
		kgo.DialTimeout(c.config.BrokerDeadline),
	}
	if c.config.SASL != nil {
		options = append(options, kgo.SASL(markedMechanism{c.config.SASL}))
	}
	if c.config.Dial != nil {
		options = append(options, kgo.Dialer(c.config.Dial))
	}
	return options
}

// TLSConfig returns the last good TLS configuration for a connection to host. Config.TLS must be set.
func (c *Connector) TLSConfig(host string) *tls.Config { return c.tls.configFor(host) }
