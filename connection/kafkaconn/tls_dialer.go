package kafkaconn

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"sync"

	"kafka-retention-exporter/model"
)

// rotationGrace is how long the TLS files may be unusable before polls report it.
const rotationGrace = model.Millis(60_000)

// tlsDialer opens TLS connections with the newest usable contents of the TLS files.
type tlsDialer struct {
	files func() (TLSFiles, error)
	plain func(ctx context.Context, network, address string) (net.Conn, error)

	mu       sync.Mutex
	lastGood *tls.Config // never nil
	contents tlsContents // what lastGood was decoded from

	unusableSince model.Maybe[model.Instant] // used by CheckTLS only
}

func newTLSDialer(c Config) (*tlsDialer, error) {
	contents, err := c.TLS.read()
	if err != nil {
		return nil, err
	}
	config, err := contents.decode()
	if err != nil {
		return nil, err
	}
	d := &tlsDialer{files: c.ReloadTLS, plain: c.Dial, lastGood: config, contents: contents}
	if d.files == nil {
		d.files = func() (TLSFiles, error) { return contents.TLSFiles, nil }
	}
	if d.plain == nil {
		d.plain = (&net.Dialer{Timeout: c.BrokerDeadline}).DialContext
	}
	return d, nil
}

// reload reads the files. If they are unusable it keeps the last good configuration.
func (d *tlsDialer) reload() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	files, err := d.files()
	if err != nil {
		return err
	}
	contents, err := files.read()
	if err != nil || contents == d.contents {
		return err
	}
	if err := cmp.Or(contents.ca.CheckComplete(), contents.cert.CheckComplete(), contents.key.CheckComplete()); err != nil {
		return err
	}
	config, err := contents.decode()
	if err == nil {
		d.lastGood, d.contents = config, contents
	}
	return err
}

// configFor returns the last good configuration for a connection to host.
func (d *tlsDialer) configFor(host string) *tls.Config {
	d.mu.Lock()
	defer d.mu.Unlock()
	config := d.lastGood.Clone()
	config.ServerName = cmp.Or(config.ServerName, host)
	d.contents.HostCheck.apply(config)
	return config
}

// CheckTLS reloads the TLS files. It returns their error once they have been unusable for
// rotationGrace, so that a failed rotation is noticed before the old certificate expires. Calls must
// not overlap.
func (c *Connector) CheckTLS(now model.Instant) error {
	d := c.tls
	if d == nil {
		return nil
	}
	err := d.reload()
	switch since, unusable := d.unusableSince.Get(); {
	case err == nil:
		d.unusableSince = model.Maybe[model.Instant]{}
	case !unusable:
		d.unusableSince = model.Known(now)
	case now.Sub(since) >= rotationGrace:
		return err
	}
	return nil
}

func (d *tlsDialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	_ = d.reload() // CheckTLS reports the error
	conn, err := d.plain(ctx, network, address)
	if err != nil {
		return nil, err
	}
	secure := tls.Client(conn, d.configFor(host))
	if err := secure.HandshakeContext(ctx); err != nil {
		_ = conn.Close() // the handshake's error is the one that counts
		return nil, err
	}
	return secure, nil
}
