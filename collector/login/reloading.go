package login

import (
	"context"
	"errors"

	"github.com/twmb/franz-go/pkg/sasl"

	"kafka-retention-exporter/internal/input"
)

// Reloading is New for settings that can change, such as a user and password in a properties file.
// It calls read at every login. While that fails or names another mechanism, the last good settings
// are used.
func Reloading(read func() (Settings, error), env Lookup) (sasl.Mechanism, error) {
	var (
		settings  Settings
		mechanism sasl.Mechanism // kept while the settings are equal, because it caches tokens
	)
	current := lastGood(func() (sasl.Mechanism, error) {
		next, err := read()
		if err != nil || next == settings {
			return mechanism, err
		}
		if mechanism != nil && next.Mechanism != settings.Mechanism {
			return nil, input.Invalid("mechanism", errors.New("a change needs a restart"))
		}
		built, err := New(next, env)
		if err == nil {
			settings, mechanism = next, built
		}
		return built, err
	})
	first, err := current()
	if first == nil {
		return nil, err
	}
	return reloading{first.Name(), current}, nil
}

type reloading struct {
	name    string
	current func() (sasl.Mechanism, error)
}

// Name implements sasl.Mechanism.
func (r reloading) Name() string { return r.name }

// Authenticate implements sasl.Mechanism.
func (r reloading) Authenticate(ctx context.Context, host string) (sasl.Session, []byte, error) {
	mechanism, err := r.current()
	if err != nil {
		return nil, nil, err
	}
	return mechanism.Authenticate(ctx, host)
}
