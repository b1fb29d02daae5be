package kafkaconn

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/sasl"
)

// ErrLogin marks a client-side SASL failure, such as a rejection by the token service or KDC, or an
// unreadable file.
var ErrLogin = errors.New("log in")

// markedMechanism wraps a mechanism's errors in ErrLogin. kgo returns them unchanged, so CauseOf could not
// recognise them otherwise.
type markedMechanism struct{ sasl.Mechanism }

var _ sasl.ClosingMechanism = markedMechanism{}

// Authenticate implements sasl.Mechanism.
func (m markedMechanism) Authenticate(ctx context.Context, host string) (sasl.Session, []byte, error) {
	session, first, err := m.Mechanism.Authenticate(ctx, host)
	if err != nil {
		return nil, nil, markLogin(err)
	}
	return markedSession{session}, first, nil
}

// Close implements sasl.ClosingMechanism.
func (m markedMechanism) Close() {
	if closing, ok := m.Mechanism.(sasl.ClosingMechanism); ok {
		closing.Close()
	}
}

type markedSession struct{ sasl.Session }

// Challenge implements sasl.Session.
func (s markedSession) Challenge(challenge []byte) (done bool, response []byte, err error) {
	done, response, err = s.Session.Challenge(challenge)
	if err != nil {
		err = markLogin(err)
	}
	return done, response, err
}

// markLogin wraps err in ErrLogin unless it is a cancellation.
func markLogin(err error) error {
	if errors.Is(err, context.Canceled) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrLogin, err)
}
