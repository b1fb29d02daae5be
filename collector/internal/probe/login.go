package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/connection/diagnosis"
)

// login reads the list of brokers, which needs a login but no ACL.
func (a *attempt) login(ctx context.Context) *diagnosis.Result {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{} // nil would mean all
	response, err := a.request(ctx, a.result.Address, request)
	if err != nil {
		return a.loginFault(ctx, err)
	}
	metadata := response.(*kmsg.MetadataResponse)
	if metadata.ClusterID != nil {
		a.result.ClusterID = *metadata.ClusterID
	}
	a.result.Advertised = map[int32]string{}
	for _, b := range metadata.Brokers {
		a.result.Advertised[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	}
	switch {
	case a.Mechanism != "":
		a.passed(diagnosis.Login, "logged in with "+a.Mechanism)
	case a.result.ClientSubject != "":
		a.passed(diagnosis.Login, "logged in with the client certificate "+a.result.ClientSubject)
	default:
		a.passed(diagnosis.Login, "not required")
	}
	return nil
}

func (a *attempt) loginFault(ctx context.Context, err error) *diagnosis.Result {
	offered := a.offeredMechanisms(ctx)
	switch {
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return fault(diagnosis.Login, diagnosis.WrongMechanism,
			fmt.Sprintf("the SASL mechanism %s is not enabled; this listener offers %s", a.Mechanism, cmp.Or(offered, "others")),
			"Set --kafka.sasl.mechanism (sasl.mechanism) to one of them.")
	case errors.Is(err, kerr.IllegalSaslState): // KafkaApis.handleSaslHandshakeRequest
		return fault(diagnosis.Login, diagnosis.SASLNotOffered, "SASL is configured, but this listener does not use it",
			"Use the port of a SASL listener, or remove the SASL settings.")
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return fault(diagnosis.Login, diagnosis.WrongCredentials, "the broker rejected the credentials: "+err.Error(), credentialsFix(a.Mechanism))
	case errors.Is(err, a.ErrLogin):
		return fault(diagnosis.Login, diagnosis.NoCredentials, "no valid credentials for "+a.Mechanism+": "+err.Error(), credentialsFix(a.Mechanism))
	case isTimeout(err):
	case a.Mechanism != "": // some brokers and proxies send no error code
		return fault(diagnosis.Login, diagnosis.WrongCredentials, "the broker ended the login, probably because it rejects the credentials: "+err.Error(), credentialsFix(a.Mechanism))
	case offered != "":
		return fault(diagnosis.Login, diagnosis.SASLRequired, "this listener requires a SASL login, but none is configured; it offers "+offered,
			"Set --kafka.sasl.mechanism and its credentials, or --command-config.")
	}
	return fault(diagnosis.Login, diagnosis.NoResponse, "the broker returned no metadata: "+err.Error(),
		"Check the broker's log, whether the listener requires SASL, and any token service or KDC.")
}

// offeredMechanisms lists the listener's SASL mechanisms, or returns "". Every broker names them
// in response to one that it does not know.
func (a *attempt) offeredMechanisms(ctx context.Context) string {
	request, response := kmsg.NewPtrSASLHandshakeRequest(), kmsg.NewPtrSASLHandshakeResponse()
	request.Version, request.Mechanism = 1, "NONE"
	if a.roundTrip(ctx, a.conn, request, response) != nil {
		return ""
	}
	return strings.Join(response.SupportedMechanisms, ", ")
}

func credentialsFix(mechanism string) string {
	switch mechanism {
	case "OAUTHBEARER":
		return "Check the client ID and secret, and the token's expiry, audience, scope and extensions."
	case "GSSAPI":
		return "Check the principal, its keytab or password, the realm, the service name and this machine's clock."
	case "AWS_MSK_IAM":
		return "Check the AWS credentials and region, and that the IAM policy allows kafka-cluster:Connect."
	}
	return "Check the user name and the password, and that the user was created for the mechanism " + mechanism + "."
}
