// Package diagnosis defines the results of the doctor command. docs/reference/troubleshooting.md lists the causes.
package diagnosis

// Step is a subject that doctor examines.
type Step string

// The steps, in order.
const (
	Resolve   Step = "resolve"
	Connect   Step = "connect"
	TLS       Step = "tls"
	Login     Step = "login"
	Brokers   Step = "brokers"
	ACLs      Step = "acls"
	Poll      Step = "poll"
	Platform  Step = "platform"
	Forecasts Step = "forecasts"
	State     Step = "state"
	Protect   Step = "protect" // only with a policy
)

// Steps returns the steps that examine the cluster in every run, in order.
func Steps() []Step {
	return []Step{Resolve, Connect, TLS, Login, Brokers, ACLs, Poll, Platform, Forecasts}
}

// Status is the verdict of a result.
type Status string

// The statuses. Only Failed affects the exit code.
const (
	OK      Status = "ok"
	Warning Status = "warning"
	Failed  Status = "failed"
	Skipped Status = "skipped"
)

// Cause identifies a fault for scripts. The step Poll uses the values of model.Problem.Cause.
type Cause string

// The causes.
const (
	UnknownHost        Cause = "unknown_host"
	DNSFailed          Cause = "dns_failed"
	Refused            Cause = "refused"
	Unreachable        Cause = "unreachable"
	NotKafka           Cause = "not_kafka"
	NoResponse         Cause = "no_response"
	ControllerListener Cause = "controller_listener"

	TLSRequired        Cause = "tls_required"
	TLSNotOffered      Cause = "tls_not_offered"
	UnknownCA          Cause = "unknown_ca"
	WrongHostName      Cause = "wrong_host_name"
	CertificateDates   Cause = "certificate_dates"
	ClientCertRequired Cause = "client_certificate_required"
	ClientCertRejected Cause = "client_certificate_rejected"
	TLSFailed          Cause = "tls_failed"

	SASLRequired     Cause = "sasl_required"
	SASLNotOffered   Cause = "sasl_not_offered"
	WrongMechanism   Cause = "wrong_mechanism"
	WrongCredentials Cause = "wrong_credentials"
	NoCredentials    Cause = "credentials_unavailable"

	AdvertisedListener Cause = "advertised_listener"
	SeveralClusters    Cause = "several_clusters"
	MissingACL         Cause = "missing_acl"
	NotOffered         Cause = "not_offered"
	NothingWatched     Cause = "nothing_watched"
	NoForecast         Cause = "no_forecast"
	SlowBroker         Cause = "slow_broker"

	StateTopic      Cause = "state_topic"
	InvalidRecord   Cause = "invalid_record"
	NoController    Cause = "no_controller"
	ChangeRefused   Cause = "change_refused"
	NotRaised       Cause = "not_raised"
	OffsetsExpire   Cause = "offsets_expire"
	StateNotWritten Cause = "state_not_written"
	NoMatch         Cause = "no_match"
	Filtered        Cause = "filtered"
	Sharded         Cause = "sharded"
)

// Result is one statement about a step. It never contains a secret.
type Result struct {
	Step    Step   `json:"step"`
	Status  Status `json:"status"`
	Cause   Cause  `json:"cause,omitempty"`
	Subject string `json:"subject,omitempty"` // an address, a broker, an ACL, a rule or topics
	Message string `json:"message"`
	Fix     string `json:"fix,omitempty"`
	Command string `json:"command,omitempty"` // applies Fix in a POSIX shell
}

// Endpoint is the outcome of connecting and logging in to one address.
type Endpoint struct {
	Address string
	Passed  []Result
	Fault   *Result // nil if the broker returned metadata

	ClientSubject string // of the client certificate, if the broker requested and received one
	ClusterID     string
	Advertised    map[int32]string // addresses by broker ID
}
