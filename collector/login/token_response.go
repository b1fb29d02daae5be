package login

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	// assumedLifetime applies to a token that states none. It is below what any issuer grants.
	assumedLifetime = 30 * time.Second
	// maxLifetime bounds how long a token is reused.
	maxLifetime = 24 * time.Hour
)

// accessToken is what a token endpoint granted.
type accessToken struct {
	value     string
	expiresIn float64 // seconds; 0: not stated
}

// lifetime returns the time left by expires_in or the JWT's exp, whichever ends first.
func (t accessToken) lifetime(now time.Time) time.Duration {
	left := cmp.Or(t.expiresIn, math.Inf(1))
	if exp := jwtExpiry(t.value); exp != 0 {
		left = min(left, exp-float64(now.UnixMilli())/1000)
	}
	if math.IsInf(left, 1) {
		return assumedLifetime
	}
	return time.Duration(min(max(left, 0), maxLifetime.Seconds()) * float64(time.Second))
}

// jwtExpiry returns the exp claim in Unix seconds, or 0. The broker verifies the token. Only the claims
// are decoded, because Google's tokens have no registered algorithm.
func jwtExpiry(token string) float64 {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return 0
	}
	payload, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(parts[1], "="))
	var claims map[string]any
	if err != nil || json.Unmarshal(payload, &claims) != nil {
		return 0
	}
	return number(claims["exp"])
}

// number returns the value of a JSON number or numeric string, or 0.
func number(value any) float64 {
	n, err := strconv.ParseFloat(strings.TrimSpace(fmt.Sprint(value)), 64)
	if err != nil || math.IsNaN(n) {
		return 0
	}
	return n
}

// errorCode matches the codes of RFC 6749 5.2. Other text of a response may echo the client secret.
var errorCode = regexp.MustCompile(`^[A-Za-z_]{1,40}$`)

// parseTokenResponse reads a JSON or form-encoded body, whatever its Content-Type.
func parseTokenResponse(status int, body []byte) (accessToken, error) {
	fields := map[string]any{}
	if json.Unmarshal(bytes.TrimPrefix(body, []byte("\ufeff")), &fields) != nil {
		form, _ := url.ParseQuery(string(body)) // what is neither has no token
		for name := range form {
			fields[name] = form.Get(name)
		}
	}
	text := func(name string) string {
		value, _ := fields[name].(string)
		return strings.TrimSpace(value)
	}
	// Kafka's Java client also takes an ID token.
	token := accessToken{cmp.Or(text("access_token"), text("id_token")), number(fields["expires_in"])}
	outcome := strings.TrimSpace(fmt.Sprint(status, " ", http.StatusText(status)))
	switch {
	case errorCode.MatchString(text("error")):
		return accessToken{}, fmt.Errorf("%s, %s", outcome, text("error"))
	case status/100 != 2:
		return accessToken{}, errors.New(outcome)
	case token.value == "":
		return accessToken{}, fmt.Errorf("%s, but the response has no access_token", outcome)
	}
	return token, nil
}
