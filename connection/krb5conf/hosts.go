package krb5conf

import (
	"context"
	"iter"
	"net"
	"strings"
)

// Resolver is the part of [net.Resolver] that canonicalizes a host name.
type Resolver interface {
	LookupCNAME(ctx context.Context, host string) (string, error)
	LookupHost(ctx context.Context, host string) ([]string, error)
	LookupAddr(ctx context.Context, address string) ([]string, error)
}

// HostNames yields the names that a broker's principal may have, in the order to try them: as
// advertised, with qualify_shortname, and from DNS. DNS is asked only if the caller goes on that far,
// so dns_canonicalize_hostname=true acts as fallback.
func (c *Config) HostNames(ctx context.Context, dns Resolver, host string) iter.Seq[string] {
	return func(yield func(string) bool) {
		seen := map[string]bool{"": true}
		offer := func(name string) (more bool) {
			repeated := seen[name]
			seen[name] = true
			return repeated || yield(name)
		}
		name := normalize(host)
		if !offer(host) || !offer(name) {
			return
		}
		if c.shortNameDomain != "" && !strings.ContainsAny(name, ".:") && !offer(normalize(name+"."+c.shortNameDomain)) {
			return
		}
		if c.useDNS && !offer(forwardName(ctx, dns, host)) {
			return
		}
		// Kafka's Java client looks up the name of an IP address, whatever krb5.conf says.
		if c.useDNS && c.useReverseDNS || net.ParseIP(host) != nil {
			offer(reverseName(ctx, dns, host))
		}
	}
}

func normalize(host string) string { return strings.ToLower(strings.TrimSuffix(host, ".")) }

// forwardName returns "" if the lookup fails.
func forwardName(ctx context.Context, dns Resolver, host string) string {
	if net.ParseIP(host) != nil {
		return ""
	}
	name, _ := dns.LookupCNAME(ctx, host)
	return normalize(name)
}

// reverseName returns "" if a lookup fails.
func reverseName(ctx context.Context, dns Resolver, host string) string {
	addresses, _ := dns.LookupHost(ctx, host)
	if len(addresses) == 0 {
		return ""
	}
	names, _ := dns.LookupAddr(ctx, addresses[0])
	if len(names) == 0 {
		return ""
	}
	return normalize(names[0])
}

// RealmOf returns a host's realm by [domain_realm], or "" to leave it to the referrals of the user's
// KDC. A tag without a leading period also covers subdomains.
func (c *Config) RealmOf(host string) string {
	for name := normalize(host); name != ""; {
		if realms := c.domains.at(name).values; len(realms) > 0 {
			return realms[0].text
		}
		switch period := strings.Index(name, "."); period {
		case -1:
			return ""
		case 0:
			name = name[1:]
		default:
			name = name[period:]
		}
	}
	return ""
}
