package login

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"

	"kafka-retention-exporter/internal/input"
)

// oauth authenticates with a bearer token (KIP-255), from a file that another process refreshes or
// from a token endpoint.
func (s Settings) oauth(env Lookup) (sasl.Mechanism, error) {
	token, err := s.token(env)
	if err != nil {
		return nil, err
	}
	extensions, err := parseExtensions(s.Extensions)
	if err != nil {
		return nil, err
	}
	return oauth.Oauth(func(context.Context) (oauth.Auth, error) {
		bearer, err := token()
		return oauth.Auth{Token: bearer, Extensions: extensions}, err
	}), nil
}

func (s Settings) token(env Lookup) (secret, error) {
	switch {
	case s.Token != "" && s.TokenFile == "":
		return fromText(s.Token), nil
	case (s.TokenFile == "") == (s.TokenURL == ""):
		return nil, input.Invalid("token-file", errors.New("mechanism OAUTHBEARER requires exactly one of token-file and token-url"))
	case s.TokenFile != "" && s.Username+s.PasswordFile+s.TokenScope+s.TokenAudience != "":
		return nil, input.Invalid("token-file", errors.New("cannot be combined with username, password-file, token-scope or token-audience"))
	case s.TokenFile != "":
		bearer := fromFile(s.TokenFile)
		if _, err := bearer(); err != nil {
			return nil, input.Invalid("token-file", err)
		}
		return bearer, nil
	}
	endpoint, err := newTokenEndpoint(s, env)
	if err != nil {
		return nil, err
	}
	return (&tokenCache{request: endpoint.request, now: time.Now}).get, nil
}
