package security

import (
	"os"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/endtoend"
)

// accessCase is an exporter with a given login and set of ACLs, most of them deliberately wrong.
type accessCase struct {
	program *endtoend.Program
	up      float64
	warned  []string // causes of its log lines, sorted
	fix     func()
	fixed   func(endtoend.Page) bool // nil if only a restart with other flags helps
}

// Case names that must match the documented ACL table.
const (
	withoutGroups  = "Describe on all groups and on the cluster"
	withoutACLs    = "all"
	withoutConfigs = "DescribeConfigs on all topics, from some time on"
)

// accessCases starts one exporter per case.
func (s *secured) accessCases(t *testing.T, acls []acl) map[string]accessCase {
	t.Helper()
	nobody, groupless, whole := "nobody", "groupless", "whole"
	s.addUsers(nobody, groupless, whole)
	s.grant(t, "User:"+whole, acls...)
	s.grant(t, "User:CN=client", acls...)
	var groups, others []acl
	for _, r := range acls {
		if r.operation == kmsg.ACLOperationDescribe && r.resource != kmsg.ACLResourceTypeTopic {
			groups = append(groups, r) // DESCRIBE on the cluster lists all groups too
		} else {
			others = append(others, r)
		}
	}
	s.grant(t, "User:"+groupless, others...)
	client, foreign := s.ca.sign(t, "client"), newAuthority(t, "foreign")
	password := s.write(t, wrongPassword+"\n")
	authority := []string{"--kafka.tls.enabled", "--kafka.tls.ca-file=" + s.ca.file}
	login := func(more ...string) []string { return append(slices.Clip(authority), more...) }
	none := func() {}
	return map[string]accessCase{
		"SCRAM with a wrong password": {
			program: s.run(t, s.sasl, "", append(s.scramFlags("retention-exporter"), "--kafka.sasl.password-file="+password)...),
			warned:  []string{"sasl"}, fixed: complete,
			fix: func() { s.Must(os.WriteFile(password, []byte(userPassword+"\n"), 0o600)) },
		},
		"PLAIN with a wrong password": {
			program: s.run(t, s.sasl, wrongPassword, login("--kafka.sasl.mechanism=PLAIN", "--kafka.sasl.username=admin")...),
			warned:  []string{"sasl"}, fix: none,
		},
		"unsupported mechanism": {
			program: s.run(t, s.sasl, userPassword, login("--kafka.sasl.mechanism=SCRAM-SHA-256", "--kafka.sasl.username=retention-exporter")...),
			warned:  []string{"sasl"}, fix: none,
		},
		"no login on a SASL listener":        {program: s.run(t, s.sasl, "", authority...), warned: []string{"sasl"}, fix: none},
		"TLS against a plaintext listener":   {program: s.run(t, s.plain, "", authority...), warned: []string{"tls"}, fix: none},
		"plaintext against a TLS listener":   {program: s.run(t, s.mutual, ""), warned: []string{"tls"}, fix: none},
		"wrong CA":                           {program: s.run(t, s.mutual, "", "--kafka.tls.enabled", "--kafka.tls.ca-file="+foreign.file), warned: []string{"tls"}, fix: none},
		"missing client certificate":         {program: s.run(t, s.mutual, "", authority...), warned: []string{"tls"}, fix: none},
		"client certificate from another CA": {program: s.run(t, s.mutual, "", login(certFlags(foreign.sign(t, "client"))...)...), warned: []string{"tls"}, fix: none},
		withoutACLs: {
			program: s.run(t, s.sasl, userPassword, s.scramFlags(nobody)...),
			up:      1, warned: []string{"CLUSTER_AUTHORIZATION_FAILED", "no_groups_visible"}, fixed: complete,
			fix: func() { s.grant(t, "User:"+nobody, acls...) },
		},
		withoutGroups: {
			program: s.run(t, s.sasl, userPassword, s.scramFlags(groupless)...),
			up:      1, warned: []string{"CLUSTER_AUTHORIZATION_FAILED", "no_groups_visible"}, fixed: complete,
			fix: func() { s.grant(t, "User:"+groupless, groups...) },
		},
		"PLAIN":              {program: s.run(t, s.sasl, adminPassword, login("--kafka.sasl.mechanism=PLAIN", "--kafka.sasl.username=admin")...), up: 1, fix: none, fixed: complete},
		"client certificate": {program: s.run(t, s.mutual, "", login(certFlags(client)...)...), up: 1, fix: none, fixed: complete},
		withoutConfigs: {
			program: s.run(t, s.sasl, userPassword, s.scramFlags(whole)...), up: 1, fixed: settingsGone,
			fix: func() {
				for _, r := range acls {
					if r.operation == kmsg.ACLOperationDescribeConfigs && r.resource == kmsg.ACLResourceTypeTopic {
						s.revoke(t, "User:"+whole, r)
					}
				}
			},
		},
	}
}

func certFlags(c credentials) []string {
	return []string{"--kafka.tls.cert-file=" + c.cert, "--kafka.tls.key-file=" + c.key}
}

// settingsGone reports whether the series that need topic configs were withdrawn while offsets and
// lag remain.
func settingsGone(p endtoend.Page) bool {
	return !p.Has(`topic_retention_seconds{topic="open"}`) &&
		!p.Has(endtoend.Of("group_stopped_loss_floor_timestamp_seconds", "readers", "open", 0)) &&
		p.Has(endtoend.Of("group_committed_offset", "readers", "open", 0), endtoend.Of("group_lag_records", "readers", "open", 0))
}

// check requires the exporter to stay healthy and to log each cause once.
func (ac accessCase) check(t *testing.T) {
	page := ac.program.Scrape()
	if up, there := page["up"]; up != ac.up || !there {
		t.Errorf("kafka_retention_up is %g (present: %t), want %g", up, there, ac.up)
	}
	if got := warned(ac.program); !slices.Equal(got, ac.warned) {
		t.Errorf("the log warns of %q, want one line for each of %q:\n%s", got, ac.warned, ac.program.Log())
	}
	if ac.program.Status("/-/healthy") != 200 {
		t.Error("/-/healthy is not 200")
	}
}

// checkFixed waits for the fix to take effect. Without a fix it repeats check.
func (ac accessCase) checkFixed(t *testing.T) {
	if ac.fixed == nil {
		ac.check(t)
		return
	}
	ac.program.Await(t, "the fix to take effect", recoveryTimeout, ac.fixed)
}
