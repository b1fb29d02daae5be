// Package security tests each authentication method against real brokers, and that each missing ACL
// removes only the documented series.
package security
