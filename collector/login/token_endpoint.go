package login

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/collector/address"
	"kafka-retention-exporter/connection/certstore"
	"kafka-retention-exporter/internal/input"
)

const (
	// tokenTimeout bounds a request to the token endpoint.
	tokenTimeout = 10 * time.Second
	// maxTokenResponse is far above the largest SASL message that a broker accepts by default.
	maxTokenResponse = 1 << 20
)

// clientAuth is a way to send the client ID and secret. Endpoints differ in which they accept.
type clientAuth int

const (
	basicVerbatim clientAuth = iota // as Kafka's Java client and librdkafka do
	basicEncoded                    // RFC 6749 2.3.1, sasl.oauthbearer.header.urlencode=true
	formFields                      // client_id and client_secret in the body
)

// tokenEndpoint requests tokens with the client credentials grant. It is not safe for concurrent use.
type tokenEndpoint struct {
	settings Settings
	url      string
	secret   secret
	client   func() (*http.Client, error)
	auths    []clientAuth // in the order to try; the last accepted one is first
}

func newTokenEndpoint(s Settings, env Lookup) (e *tokenEndpoint, err error) {
	e = &tokenEndpoint{settings: s, client: lastGood(s.tokenClient), auths: []clientAuth{basicVerbatim, basicEncoded, formFields}}
	if s.TokenURLEncode {
		e.auths = []clientAuth{basicEncoded, formFields}
	}
	if e.url, err = endpointURL(s.TokenURL); err != nil {
		return nil, input.Invalid("token-url", err)
	}
	if e.secret, err = s.credentials(env); err != nil {
		return nil, err
	}
	if _, err := e.client(); err != nil {
		return nil, input.Invalid("token-ca-file", err)
	}
	return e, nil
}

// endpointURL adds http:// to a loopback address, as librdkafka does for any host. For other hosts
// that would send the secret unencrypted without anyone having asked for it.
func endpointURL(text string) (string, error) {
	at, err := url.Parse(text)
	if err == nil && at.Host != "" && (at.Scheme == "http" || at.Scheme == "https") {
		return text, nil
	}
	at, err = url.Parse("http://" + text)
	if err == nil && input.IsLoopback(at.Hostname()) {
		return at.String(), nil
	}
	return "", fmt.Errorf("want an address like https://host/path, have %q", address.Wrong(text))
}

// request gets a new token with the current secret. If the endpoint refuses every clientAuth, the
// error is that of the first.
func (e *tokenEndpoint) request() (accessToken, error) {
	secret, err := e.secret()
	if err != nil {
		return accessToken{}, err
	}
	client, err := e.client()
	if err != nil {
		return accessToken{}, err
	}
	var failure error
	for i, auth := range e.auths {
		if e.repeats(i, secret) {
			continue
		}
		status, body, err := e.post(client, auth, secret)
		if err != nil {
			failure = cmp.Or(failure, err)
			break
		}
		token, err := parseTokenResponse(status, body)
		if err == nil {
			e.auths[0], e.auths[i] = auth, e.auths[0]
			return token, nil
		}
		failure = cmp.Or(failure, err)
	}
	return accessToken{}, fmt.Errorf("get a token from %w", address.Failed(e.url, failure))
}

// repeats reports whether attempt i would send the same header as an earlier one.
func (e *tokenEndpoint) repeats(i int, secret string) bool {
	isBasic := func(auth clientAuth) bool { return auth != formFields }
	credentials := e.settings.Username + secret
	return isBasic(e.auths[i]) && slices.ContainsFunc(e.auths[:i], isBasic) && formEncode(credentials) == credentials
}

// formEncode escapes the characters that Java's URLEncoder does.
func formEncode(text string) string {
	return strings.NewReplacer("~", "%7E", "%2A", "*").Replace(url.QueryEscape(text))
}

func (e *tokenEndpoint) post(client *http.Client, auth clientAuth, secret string) (status int, body []byte, err error) {
	id, form := e.settings.Username, url.Values{"grant_type": {"client_credentials"}}
	if scope := strings.Fields(e.settings.TokenScope); len(scope) > 0 {
		form.Set("scope", strings.Join(scope, " "))
	}
	if e.settings.TokenAudience != "" {
		form.Set("audience", e.settings.TokenAudience)
	}
	if auth == formFields {
		form.Set("client_id", id)
		form.Set("client_secret", secret)
	}
	request, err := http.NewRequestWithContext(context.Background(), http.MethodPost, e.url, strings.NewReader(form.Encode()))
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if auth == basicEncoded {
		id, secret = formEncode(id), formEncode(secret)
	}
	if auth != formFields {
		request.SetBasicAuth(id, secret)
	}
	response, err := client.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err = io.ReadAll(io.LimitReader(response.Body, maxTokenResponse))
	return response.StatusCode, body, err
}

// tokenClient returns an HTTP client that trusts the current contents of TokenCA.
func (s Settings) tokenClient() (*http.Client, error) {
	roots, err := s.tokenRoots()
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: roots}
	if s.TokenHostUnchecked {
		config.InsecureSkipVerify = true // crypto/tls cannot skip the host name alone
		config.VerifyConnection = func(state tls.ConnectionState) error {
			options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
			for _, cert := range state.PeerCertificates[1:] {
				options.Intermediates.AddCert(cert)
			}
			_, err := state.PeerCertificates[0].Verify(options)
			return err
		}
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: config, ForceAttemptHTTP2: true, DisableKeepAlives: true}
	return &http.Client{Timeout: tokenTimeout, Transport: transport}, nil
}

// tokenRoots returns the CAs of the token endpoint, or nil for the system's.
func (s Settings) tokenRoots() (*x509.CertPool, error) {
	switch {
	case s.TokenCA != "":
		store, err := certstore.Read(s.TokenCA, s.TokenCAPassword)
		if err != nil {
			return nil, err
		}
		return store.Pool()
	case s.TokenCAPEM != "":
		return certstore.Store{Name: "the inline PEM", Data: s.TokenCAPEM}.Pool()
	}
	return nil, nil
}
