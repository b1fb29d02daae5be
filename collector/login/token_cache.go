package login

import (
	"sync"
	"time"
)

const (
	// renewalShare is the part of a token's lifetime after which it is renewed, as in Kafka's clients.
	renewalShare = 0.8
	// expiryMargin is the least lifetime that a reused token has left, for the login to complete.
	expiryMargin = 10 * time.Second
	// renewalBackoff spaces failed renewals, so that a hanging endpoint does not delay every login.
	renewalBackoff = 30 * time.Second
)

// tokenCache shares one token among all connections.
type tokenCache struct {
	request func() (accessToken, error)
	now     func() time.Time

	mu                   sync.Mutex
	token                string
	renewAt, usableUntil time.Time
}

// get returns the token, renewed if that is due. If the renewal fails, the old token is used until it expires.
func (c *tokenCache) get() (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	start := c.now()
	if start.Before(c.renewAt) && start.Before(c.usableUntil) {
		return c.token, nil
	}
	token, err := c.request()
	switch now := c.now(); {
	case err == nil:
		lifetime := token.lifetime(start)
		c.token = token.value
		c.renewAt, c.usableUntil = start.Add(time.Duration(float64(lifetime)*renewalShare)), start.Add(lifetime).Add(-expiryMargin)
	case now.Before(c.usableUntil):
		c.renewAt = now.Add(renewalBackoff)
	default:
		return "", err
	}
	return c.token, nil
}
