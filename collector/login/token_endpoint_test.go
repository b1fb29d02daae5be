package login_test

import (
	"cmp"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/collector/login"
)

// logIn returns the first message of a client credentials login.
func logIn(t *testing.T, s login.Settings) (string, error) {
	t.Helper()
	s.Mechanism, s.Username, s.Password = "OAUTHBEARER", "id", "hush-1"
	mechanism, err := login.New(s, environment())
	if err != nil {
		return "", err
	}
	_, sent, err := mechanism.Authenticate(t.Context(), "b:1")
	return string(sent), err
}

// grant answers as Google's local auth server does.
func grant(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-type", "application/json")
	fmt.Fprint(w, `{"access_token": "granted", "token_type": "Bearer", "expires_in": 3598.73}`)
}

func TestOnlyALoopbackEndpointNeedsNoScheme(t *testing.T) {
	service := httptest.NewServer(http.HandlerFunc(grant))
	defer service.Close()
	port := service.URL[strings.LastIndex(service.URL, ":"):]
	for _, url := range []string{"http://localhost" + port, "localhost" + port, "127.0.0.1" + port + "/token"} {
		if sent, err := logIn(t, login.Settings{TokenURL: url}); !strings.Contains(sent, "Bearer granted") {
			t.Errorf("%s: sent %q, %v", url, sent, err)
		}
	}
	for url, valid := range map[string]bool{
		"[::1]:14293": true, "localhost": true, "idp.test:14293": false, "idp.test/token": false, "localhost.idp.test:1": false,
		"localhost:1@idp.test": false, "ftp://localhost": false,
	} {
		// New makes no request.
		_, err := login.New(login.Settings{Mechanism: "OAUTHBEARER", Username: "id", Password: "s", TokenURL: url}, environment())
		if (err == nil) != valid {
			t.Errorf("%s: %v", url, err)
		}
	}
}

func TestClientSecretIsSentAsKafkaDoesAndThenInTheOtherForms(t *testing.T) {
	const verbatim, encoded, form = "header id:a+b/c=", "header id:a%2Bb%2Fc%3D", "form id:a+b/c="
	for name, c := range map[string]struct {
		secret    string
		urlEncode bool
		accepted  string
		want      []string // in two logins
	}{
		"verbatim":                 {accepted: verbatim, want: []string{verbatim, verbatim}},
		"decoding endpoint":        {accepted: encoded, want: []string{verbatim, encoded, encoded}},
		"endpoint without Basic":   {accepted: form, want: []string{verbatim, encoded, form, form}},
		"urlencode":                {urlEncode: true, accepted: encoded, want: []string{encoded, encoded}},
		"urlencode, without Basic": {urlEncode: true, accepted: form, want: []string{encoded, form, form}},
		"urlencode as in Java":     {secret: "~* ", urlEncode: true, accepted: "header id:%7E*+", want: []string{"header id:%7E*+", "header id:%7E*+"}},
		"nothing to encode":        {secret: "s", accepted: "form id:s", want: []string{"header id:s", "form id:s", "form id:s"}},
	} {
		t.Run(name, func(t *testing.T) {
			var seen []string
			service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				sent := "form " + r.PostFormValue("client_id") + ":" + r.PostFormValue("client_secret")
				if id, secret, ok := r.BasicAuth(); ok {
					sent = "header " + id + ":" + secret
				}
				seen = append(seen, sent)
				if sent != c.accepted {
					w.WriteHeader(http.StatusUnauthorized)
					return
				}
				fmt.Fprint(w, `{"access_token":"t","expires_in":1}`)
			}))
			defer service.Close()
			s := login.Settings{Mechanism: "OAUTHBEARER", Username: "id", Password: cmp.Or(c.secret, "a+b/c="), TokenURL: service.URL, TokenURLEncode: c.urlEncode}
			mechanism, err := login.New(s, environment())
			if err != nil {
				t.Fatal(err)
			}
			for range 2 {
				if _, _, err := mechanism.Authenticate(t.Context(), "b:1"); err != nil {
					t.Error(err)
				}
			}
			if !slices.Equal(seen, c.want) {
				t.Errorf("have %q, want %q", seen, c.want)
			}
		})
	}
}

func TestResponseWithoutATokenIsExplainedButNotQuoted(t *testing.T) {
	for body, want := range map[string]string{
		`<html>hush-1</html>`:              "200 OK, but the response has no access_token",
		`null`:                             "no access_token",
		`{"access_token":7}`:               "no access_token",
		`{"error":"wrong secret: hush-1"}`: "no access_token",
		`{"error":"invalid_scope"}`:        "200 OK, invalid_scope",
	} {
		service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, body) }))
		_, err := logIn(t, login.Settings{TokenURL: service.URL})
		service.Close()
		if err == nil || !strings.HasSuffix(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: have %v, want %s", body, err, want)
		}
	}
}

func TestTokenEndpointIsVerified(t *testing.T) {
	service := httptest.NewUnstartedServer(http.HandlerFunc(grant))
	service.Config.ErrorLog = log.New(io.Discard, "", 0)
	service.StartTLS()
	defer service.Close()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: service.Certificate().Raw}))
	otherName := strings.Replace(service.URL, "127.0.0.1", "localhost", 1)
	for name, c := range map[string]struct {
		settings login.Settings
		want     string // in the message or the error
	}{
		"CA file":               {login.Settings{TokenURL: service.URL, TokenCA: file(t, ca)}, "granted"},
		"inline CA on one line": {login.Settings{TokenURL: service.URL, TokenCAPEM: strings.ReplaceAll(ca, "\n", " ")}, "granted"},
		"unknown CA":            {login.Settings{TokenURL: service.URL}, "unknown authority"},
		"other name":            {login.Settings{TokenURL: otherName, TokenCAPEM: ca}, "not localhost"},
		"any name":              {login.Settings{TokenURL: otherName, TokenCAPEM: ca, TokenHostUnchecked: true}, "granted"},
		"any name, unknown CA":  {login.Settings{TokenURL: otherName, TokenHostUnchecked: true}, "unknown authority"},
	} {
		if sent, err := logIn(t, c.settings); !strings.Contains(fmt.Sprint(sent, err), c.want) {
			t.Errorf("%s: sent %q, %v", name, sent, err)
		}
	}
}
