package collector

import (
	"net"

	"github.com/twmb/franz-go/pkg/kgo"

	"kafka-retention-exporter/collector/internal/probe"
	"kafka-retention-exporter/connection/kafkaconn"
)

type (
	// TLSFiles configures TLS to the brokers. The files are read again for every connection.
	TLSFiles = kafkaconn.TLSFiles
	// Prober finds out why a connection or login fails, and tests single ACLs. It serves the doctor command.
	Prober = probe.Prober
)

// These values of TLSFiles.HostCheck relax the default, which requires the host name in a subject alternative name.
const (
	HostInSANOrCommonName = kafkaconn.HostInSANOrCommonName
	HostUnchecked         = kafkaconn.HostUnchecked
)

func (c Config) connection() kafkaconn.Config {
	return kafkaconn.Config{
		Brokers: c.Brokers, ClientID: c.ClientID, BrokerDeadline: c.BrokerDeadline, ReadTimeout: c.longestPoll(), MaxResponseBytes: c.MaxAnswer,
		TLS: c.TLS, ReloadTLS: c.ReloadTLS, SASL: c.SASL, Dial: c.Dial,
	}
}

// NewConnector returns a maker of clients that connect as a collector with this configuration would. It serves the
// commands protect and recover.
func NewConnector(c Config) (*kafkaconn.Connector, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	return kafkaconn.New(c.connection())
}

// NewProber returns a Prober that connects as a collector with this configuration would.
func NewProber(c Config) (*Prober, error) {
	connector, err := NewConnector(c)
	if err != nil {
		return nil, err
	}
	p := &Prober{LookupHost: net.DefaultResolver.LookupHost, Dial: c.Dial, Timeout: c.BrokerDeadline, ClientID: c.ClientID, ErrLogin: kafkaconn.ErrLogin}
	if p.Dial == nil {
		p.Dial = new(net.Dialer).DialContext
	}
	if c.TLS != nil {
		p.TLS = connector.TLSConfig
		p.Unverified = c.TLS.InsecureSkipVerify
	}
	if c.SASL != nil {
		p.Mechanism = c.SASL.Name()
	}
	p.Client = append(connector.Options(), kgo.RequestTimeoutOverhead(c.longestPoll()))
	return p, nil
}
