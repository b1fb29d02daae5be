package login_test

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	signer "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/test/helpers/kfaketest"
)

// The fake broker verifies the signature with AWS' own signer, as Amazon MSK does. The credentials
// come from the environment.
func TestMSKIAM(t *testing.T) {
	identity := aws.Credentials{AccessKeyID: "AKIDEXAMPLE", SecretAccessKey: "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY", SessionToken: "session/+token"}
	isolateAWS(t)
	t.Setenv("AWS_ACCESS_KEY_ID", identity.AccessKeyID)
	t.Setenv("AWS_SESSION_TOKEN", identity.SessionToken)
	t.Setenv("AWS_REGION", "eu-central-1")
	for secretKey, accepted := range map[string]bool{identity.SecretAccessKey: true, "another": false} {
		t.Setenv("AWS_SECRET_ACCESS_KEY", secretKey)
		mechanism, err := login.New(login.Settings{Mechanism: "AWS_MSK_IAM"}, environment())
		if err != nil {
			t.Fatal(err)
		}
		client, err := kgo.NewClient(kgo.SeedBrokers(mskBroker(t, identity)), kgo.SASL(mechanism), kgo.RequestRetries(0))
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		if err := client.Ping(t.Context()); (err == nil) != accepted {
			t.Errorf("with secret %s: %v", secretKey, err)
		}
	}
}

// isolateAWS keeps the credential chain away from the instance metadata service and the user's files.
func isolateAWS(t *testing.T) {
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_CONFIG_FILE", os.DevNull)
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", os.DevNull)
}

func TestMSKAssumesRoleWithTheGivenCredentials(t *testing.T) {
	isolateAWS(t)
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIDDEFAULT")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "s")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", file(t, "[ops]\naws_access_key_id=AKIDPROFILE\naws_secret_access_key=s\n"))
	for caller, settings := range map[string]login.AWS{
		"AKIDPROFILE": {Profile: "ops", NoDefaultProviders: true},
		"AKIDGIVEN":   {AccessKeyID: "AKIDGIVEN", SecretAccessKey: "s", SessionToken: "session"},
		"AKIDDEFAULT": {NoDefaultProviders: true},
	} {
		sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.Contains(r.Header.Get("Authorization"), "Credential="+caller+"/") || r.Header.Get("X-Amz-Security-Token") != settings.SessionToken ||
				r.FormValue("RoleArn") != "arn:aws:iam::1:role/r" || r.FormValue("ExternalId") != "id" {
				t.Errorf("request %v with %v", r.Form, r.Header)
			}
			fmt.Fprint(w, `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>AKIDROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>`+
				`<SessionToken>t</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`)
		}))
		defer sts.Close()
		t.Setenv("AWS_ENDPOINT_URL_STS", sts.URL)
		settings.RoleARN, settings.ExternalID = "arn:aws:iam::1:role/r", "id"
		if sent := initialMessage(t, login.Settings{Mechanism: "AWS_MSK_IAM", AWS: settings}, environment()); !strings.Contains(sent, "AKIDROLE/") {
			t.Errorf("not signed by the role: %s", sent)
		}
	}
}

func TestMSKProfileWithoutCredentialsFallsBackOnlyWithDefaultProviders(t *testing.T) {
	container := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"AccessKeyId":"AKIDCONTAINER","SecretAccessKey":"s"}`)
	}))
	defer container.Close()
	isolateAWS(t)
	t.Setenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "")
	t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", container.URL)
	t.Setenv("AWS_CONFIG_FILE", file(t, "[profile ops]\nregion=eu-west-1\n"))
	for noDefaults, want := range map[bool]string{false: "AKIDCONTAINER/", true: "awsAddDefaultProviders is false"} {
		mechanism, err := login.New(login.Settings{Mechanism: "AWS_MSK_IAM", AWS: login.AWS{Profile: "ops", NoDefaultProviders: noDefaults}}, environment())
		if err != nil {
			t.Fatal(err)
		}
		_, sent, err := mechanism.Authenticate(t.Context(), "b.kafka.eu-west-1.amazonaws.com:9098")
		if !strings.Contains(fmt.Sprint(string(sent), err), want) {
			t.Errorf("sent %s, %v; want %s", sent, err, want)
		}
	}
}

// mskBroker starts a broker that accepts one identity.
func mskBroker(t *testing.T, identity aws.Credentials) (address string) {
	t.Helper()
	cluster := kfaketest.Start(t)
	cluster.ControlKey(kmsg.SASLHandshake.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		response := r.ResponseKind().(*kmsg.SASLHandshakeResponse)
		if r.(*kmsg.SASLHandshakeRequest).Mechanism != "AWS_MSK_IAM" {
			response.ErrorCode = kerr.UnsupportedSaslMechanism.Code
		}
		return response, nil, true
	})
	cluster.ControlKey(kmsg.SASLAuthenticate.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		response := r.ResponseKind().(*kmsg.SASLAuthenticateResponse)
		response.SASLAuthBytes = []byte(`{"version":"2020_10_22","request-id":"1"}`)
		if err := checkPayload(r.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes, identity); err != nil {
			response.ErrorCode, response.ErrorMessage = kerr.SaslAuthenticationFailed.Code, new(err.Error())
		}
		return response, nil, true
	})
	return cluster.ListenAddrs()[0]
}

func checkPayload(payload []byte, identity aws.Credentials) error {
	var sent map[string]string
	if err := json.Unmarshal(payload, &sent); err != nil {
		return err
	}
	at, err := time.Parse("20060102T150405Z", sent["x-amz-date"])
	if err != nil || time.Since(at).Abs() > 15*time.Minute {
		return fmt.Errorf("date %q: %w", sent["x-amz-date"], err)
	}
	if sent["host"] != "127.0.0.1" || sent["action"] != "kafka-cluster:Connect" || sent["version"] != "2020_10_22" {
		return fmt.Errorf("sent %v", sent)
	}
	query := url.Values{"Action": {sent["action"]}, "X-Amz-Expires": {sent["x-amz-expires"]}}
	request, err := http.NewRequest(http.MethodGet, "https://"+sent["host"]+"/?"+query.Encode(), nil)
	if err != nil {
		return err
	}
	nothing := sha256.Sum256(nil)
	signed, _, err := signer.NewSigner().PresignHTTP(request.Context(), identity, request, hex.EncodeToString(nothing[:]), "kafka-cluster", "eu-central-1", at)
	if err != nil {
		return err
	}
	parsed, err := url.Parse(signed)
	if err != nil {
		return err
	}
	if want := parsed.Query().Get("X-Amz-Signature"); want == "" || sent["x-amz-signature"] != want {
		return fmt.Errorf("signature %s, want %s", sent["x-amz-signature"], want)
	}
	return nil
}
