package clientconfig

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"kafka-retention-exporter/collector"
)

const oauthEntry = "bootstrap.servers=b:1\nsecurity.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\n" +
	"sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "

func TestGooglesRecipesLogIn(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-type", "application/json")
		fmt.Fprint(w, `{"access_token": "a.b.c", "token_type": "Bearer", "expires_in": 3598.73}`)
	}))
	defer server.Close()
	address := strings.Replace(server.URL, "http://127.0.0.1", "localhost", 1)
	for _, text := range []string{
		oauthEntry + `clientId="admin" clientSecret="unused";
sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler
sasl.oauthbearer.token.endpoint.url=http://` + address,
		`security.protocol=SASL_SSL
sasl.mechanisms=OAUTHBEARER
sasl.oauthbearer.method=oidc
sasl.oauthbearer.client.id=unused
sasl.oauthbearer.client.secret=unused
sasl.oauthbearer.token.endpoint.url=` + address,
	} {
		wantLogin(t, apply(t, Flags{CommandConfig: write(t, text)}, noEnv), "n,, auth=Bearer a.b.c")
	}
}

func TestATokenInTheFileWinsOverClientCredentials(t *testing.T) {
	token := write(t, "t")
	for _, options := range []string{
		"clientId=id clientSecret=s;\nsasl.oauthbearer.token.endpoint.url=file:" + token,
		`oauth.client.id=id oauth.token.endpoint.uri="https://idp.test" oauth.access.token.location="` + token + `";`,
	} {
		c := collector.Default()
		result, err := Flags{CommandConfig: write(t, oauthEntry+options)}.Apply(&c, noEnv)
		must(t, err)
		wantLogin(t, c, "n,, auth=Bearer t")
		if len(result.Warnings) != 1 || !strings.Contains(result.Warnings[0], "a token is given") {
			t.Errorf("warnings: %q", result.Warnings)
		}
	}
}

func TestAJAASExtensionIsOneValue(t *testing.T) {
	for _, value := range []string{"a,b=c", "p1,p2"} {
		file := write(t, oauthEntry+`oauth.access.token=t extension_trace="`+value+`";`)
		wantLogin(t, apply(t, Flags{CommandConfig: file}, noEnv), "n,, auth=Bearer t trace="+value)
	}
}

func TestProfileBesideRoleIsWarnedAbout(t *testing.T) {
	c := collector.Default()
	result, err := Flags{CommandConfig: write(t, "security.protocol=SASL_SSL\nsasl.mechanism=AWS_MSK_IAM\n"+
		"sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required awsProfileName=p awsRoleArn=r;")}.Apply(&c, noEnv)
	if err != nil || len(result.Warnings) != 1 || !strings.Contains(result.Warnings[0], "assumed with awsProfileName") {
		t.Errorf("have %q, %v", result.Warnings, err)
	}
}

func TestIncompleteLoginNamesTheKeyOfTheFile(t *testing.T) {
	const endpoint = "\nsasl.oauthbearer.token.endpoint.url="
	for text, want := range map[string]string{
		plainLogin("u", ""):          "sasl.password",
		"security.protocol=SASL_SSL": "sasl.kerberos.principal",
		oauthEntry + ";":             "sasl.oauthbearer.token.endpoint.url",

		oauthEntry + "clientId=i clientSecret=s;" + endpoint + "idp.test:443":                          "sasl.oauthbearer.token.endpoint.url",
		oauthEntry + "clientId=i;" + endpoint + "https://idp.test":                                     "clientSecret",
		oauthEntry + "clientId=i clientSecret=s;" + endpoint + "https://idp.test\nhttps.ca.pem=no-pem": "https.ca.pem",
	} {
		c := collector.Default()
		if _, err := (Flags{CommandConfig: write(t, text)}).Apply(&c, noEnv); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %s", text, err, want)
		}
	}
}
