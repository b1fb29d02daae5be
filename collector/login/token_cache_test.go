package login

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"testing"
	"time"
)

var issued = time.Unix(1_800_000_000, 0)

func jwt(claims string) string {
	encode := base64.RawURLEncoding.EncodeToString
	return encode([]byte(`{"typ":"JWT","alg":"GOOG_OAUTH2_TOKEN"}`)) + "." + encode([]byte(claims)) + ".c2ln"
}

func TestTokenIsRenewedBeforeItsStatedOrAssumedExpiry(t *testing.T) {
	withToken := func(claims, rest string) string { return fmt.Sprintf(`{"access_token":%q%s}`, jwt(claims), rest) }
	for body, want := range map[string]time.Duration{
		`{"access_token":"t","expires_in":100}`:              80 * time.Second,
		`{"access_token":"t","expires_in":3598.73}`:          2879 * time.Second,
		`{"access_token":"t","expires_in":"100"}`:            80 * time.Second,
		`{"access_token":"t","expires_in":"99.9"}`:           80 * time.Second,
		`{"access_token":"t","expires_in":1e2}`:              80 * time.Second,
		`{"id_token":"t","expires_in":100}`:                  80 * time.Second,
		"\ufeff" + `{"access_token":"t","expires_in":100}`:   80 * time.Second,
		`access_token=t&expires_in=100`:                      80 * time.Second,
		`{"access_token":"t","expires_in":15}`:               5 * time.Second,
		`{"access_token":"t","expires_in":-0.4}`:             time.Second,
		`{"access_token":"t","expires_in":1e30}`:             69120 * time.Second,
		`{"access_token":"t"}`:                               20 * time.Second,
		`{"access_token":"t","expires_in":null}`:             20 * time.Second,
		`{"access_token":"t","expires_in":0}`:                20 * time.Second,
		`{"access_token":"t","expires_in":"NaN"}`:            20 * time.Second,
		`{"access_token":"not.a.jwt"}`:                       20 * time.Second,
		withToken(`{"sub":"u"}`, ""):                         20 * time.Second,
		withToken(`{"exp":1800000100}`, ""):                  80 * time.Second,
		withToken(`{"exp":1800000099.5}`, ""):                80 * time.Second,
		withToken(`{"exp":1700000000}`, ""):                  time.Second,
		withToken(`{"exp":1800000100}`, `,"expires_in":900`): 80 * time.Second,
		withToken(`{"exp":1800000900}`, `,"expires_in":100`): 80 * time.Second,
	} {
		var (
			now      = issued
			requests int
		)
		cache := tokenCache{now: func() time.Time { return now }, request: func() (accessToken, error) {
			requests++
			return parseTokenResponse(http.StatusOK, []byte(body))
		}}
		for ; now.Sub(issued) < 2*maxLifetime; now = now.Add(time.Second) {
			if _, err := cache.get(); err != nil {
				t.Fatalf("%s: %v", body, err)
			}
			if requests == 2 {
				break
			}
		}
		if have := now.Sub(issued); have != want {
			t.Errorf("%s: renewed after %v, want %v", body, have, want)
		}
	}
}

func TestTokenIsUsedUntilExpiryWhileRenewalFails(t *testing.T) {
	var (
		now      time.Time
		requests int
		failure  error
	)
	cache := tokenCache{now: func() time.Time { return now }, request: func() (accessToken, error) {
		requests++
		return accessToken{strconv.Itoa(requests), 1000}, failure
	}}
	down := errors.New("down")
	for _, step := range []struct {
		second   time.Duration
		failure  error
		want     string
		requests int
	}{{0, nil, "1", 1}, {800, down, "1", 2}, {829, down, "1", 2}, {980, down, "1", 3}, {990, down, "", 4}, {991, nil, "5", 5}} {
		now, failure = issued.Add(step.second*time.Second), step.failure
		if token, err := cache.get(); token != step.want || (err != nil) != (token == "") || requests != step.requests {
			t.Errorf("%+v: have %q, %v after %d requests", step, token, err, requests)
		}
	}
}
