package doctor

import (
	"cmp"
	"fmt"
	"strings"

	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/internal/human"
)

const wildcard = "*"

// grantee words the fixes for one client's missing ACLs.
type grantee struct {
	address   string
	principal string // under Kafka's default mapping rules; empty if only the broker knows it
	secured   bool   // kafka-acls.sh needs connection settings
	iam       bool   // Amazon MSK ignores ACLs for IAM identities
}

func newGrantee(c Config, e diagnosis.Endpoint) grantee {
	g := grantee{address: e.Address, secured: c.Cluster.TLS != nil || c.Cluster.SASL != nil}
	switch sasl := c.Cluster.SASL; {
	case sasl == nil:
		g.principal = "User:" + cmp.Or(e.ClientSubject, "ANONYMOUS")
	case sasl.Name() == "AWS_MSK_IAM":
		g.iam = true
	case sasl.Name() == "OAUTHBEARER", c.User == "": // the broker chooses a claim of the token
	case sasl.Name() == "GSSAPI":
		primary, _, _ := strings.Cut(c.User, "/")
		g.principal = "User:" + primary
	default:
		g.principal = "User:" + c.User
	}
	return g
}

// on returns the grantee on another cluster, or g if brokers is empty.
func (g grantee) on(brokers []string) grantee {
	if len(brokers) > 0 {
		g.address = brokers[0]
	}
	return g
}

// missing reports that a is denied for the affected names, and how to grant it on resourceName.
func (g grantee) missing(a acl.ACL, resourceName string, affected []string) diagnosis.Result {
	message := "missing"
	if len(affected) > 0 {
		message += " for " + human.List(affected, maxNames)
	} else if a.Resource != acl.Cluster && resourceName == wildcard {
		message += " for the " + string(a.Resource) + "s that are not visible"
	}
	r := failure(diagnosis.ACLs, diagnosis.MissingACL, message+"; "+a.Impact, "Grant it as an administrator:")
	r.Subject = a.Name
	if g.iam {
		r.Fix = "Allow kafka-cluster:" + a.MSKAction + " in the IAM policy."
		return r
	}
	principal := human.ShellWord(g.principal)
	if g.principal == "" {
		principal, r.Fix = `"User:${PRINCIPAL:?}"`, "Set PRINCIPAL to this client's name on the broker, such as its token's subject. "+r.Fix
	}
	r.Command = g.command(fmt.Sprintf("--add --allow-principal %s --operation %s", principal, a.Operation), a.Resource, resourceName)
	return r
}

// missingOn is like missing, and grants a on each affected name.
func (g grantee) missingOn(a acl.ACL, affected []string) diagnosis.Result {
	if len(affected) == 0 {
		return g.missing(a, wildcard, nil)
	}
	r := g.missing(a, affected[0], affected)
	if !g.iam {
		for _, name := range affected[1:] {
			r.Command += " --" + string(a.Resource) + " " + human.ShellWord(name)
		}
	}
	return r
}

// list returns the command that shows the ACLs that apply to a resource, or "" under IAM.
func (g grantee) list(a acl.ACL, name string) string {
	if g.iam {
		return ""
	}
	return g.command("--list --resource-pattern-type match", a.Resource, name)
}

// connection returns the options that connect one of Kafka's tools.
func (g grantee) connection() string {
	options := "--bootstrap-server " + human.ShellWord(g.address)
	if g.secured {
		options += " --command-config admin.properties"
	}
	return options
}

func (g grantee) command(action string, resource acl.Resource, name string) string {
	words := []string{"kafka-acls.sh", g.connection(), action, "--" + string(resource)}
	if resource != acl.Cluster {
		words = append(words, human.ShellWord(name))
	}
	return strings.Join(words, " ")
}
