package krb5conf

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kafka-retention-exporter/connection/clientoptions"
	"kafka-retention-exporter/test/helpers/krb5test"
)

// writeFiles writes pairs of name and text, in which DIR stands for the directory that it returns.
func writeFiles(t *testing.T, pairs ...string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for pair := range slices.Chunk(pairs, 2) {
		path := filepath.Join(dir, pair[0])
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(pair[1], "DIR", dir)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// load reads text, whose lines end with "|", next to other files.
func load(t *testing.T, text string, others ...string) (*Config, error) {
	t.Helper()
	return Load(filepath.Join(writeFiles(t, append(others, "krb5.conf", strings.ReplaceAll(text, "|", "\n"))...), "krb5.conf"), "")
}

func mustLoad(t *testing.T, text string, others ...string) *Config {
	t.Helper()
	c, err := load(t, text, others...)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return c
}

func expect(t *testing.T, subject string, have any, want string) {
	t.Helper()
	if text := fmt.Sprint(have); text != want {
		t.Errorf("%s: have %s, want %s", subject, text, want)
	}
}

func TestFilesOfDistributions(t *testing.T) {
	const byDefault = "[18 17 20 19 16 23]"
	paths := krb5test.Write(t, "127.0.0.1:750")
	for name, enctypes := range map[string]string{"rhel8": "[18 20 17 19]", "rhel9": "[20 19 18 17]", "freeipa": "[20 19 18 17]", "debian": byDefault, "suse": byDefault} {
		c, err := Load(paths[name], "")
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		d := c.Library().LibDefaults
		expect(t, name, []any{c.Realm, c.kdcs[c.Realm], d.DefaultTktEnctypeIDs, d.DefaultTGSEnctypeIDs, d.DNSLookupKDC},
			fmt.Sprintf("[%s [127.0.0.1:750] %s %[2]s true]", krb5test.Realm, enctypes))
	}
}

func TestSyntax(t *testing.T) {
	others := []string{
		"b", "[libdefaults]\ndefault_realm = B",
		"no-section", "default_realm = B",
		"d/.hidden.conf", "[libdefaults]\ndefault_realm = HIDDEN",
		"d/0.bak", "[libdefaults]\ndefault_realm = BACKUP",
		"d/1.site.conf", "[libdefaults]\ndefault_realm = FIRST",
		"d/2", "[libdefaults]\ndefault_realm = SECOND",
	}
	for text, realm := range map[string]string{
		"[libdefaults]|default_realm = A|default_realm = B":               "A",
		"[libdefaults]|[realms]|[libdefaults]|default_realm=A":            "A",
		"include DIR/b|[libdefaults]|default_realm = A":                   "B",
		"[libdefaults]|default_realm = A|include DIR/b":                   "A",
		"[realms]|include b":                                              "B",
		"[libdefaults]|include DIR/no-section|default_realm = A":          "A",
		"includedir DIR/d":                                                "FIRST",
		"[libdefaults]*|[libdefaults]|default_realm = B":                  "",
		"[libdefaults]|default_realm* = A":                                "A",
		`[libdefaults]|default_realm = "A #\"\\\t" ignored`:               "A #\"\\\t",
		"a title| [libdefaults] # c|; c|default_realm = A ; c":            "A",
		"\ufeff[libdefaults]\r|default_realm = A\r|":                      "A",
		"[libdefaults]|X = {|default_realm = B|}|default_realm = A":       "A",
		"[libdefaults]|X =|{|default_realm = B|}|default_realm = A":       "A",
		"[libdefaults]|err_fmt =|X = { }|include = b|default_realm = A=B": "A=B",
		"[appdefaults]|default_realm = B|pam = { debug = false }":         "",
	} {
		expect(t, text, mustLoad(t, text, others...).Realm, realm)
	}
}

func TestListOfFiles(t *testing.T) {
	dir := writeFiles(t, "a", "[libdefaults]\ndefault_realm = A", "d/b", "[libdefaults]\ndefault_realm = B\n[realms]\nA = {\nkdc = k\n}")
	c, err := Load(dir+"/missing:"+dir+"/a:"+dir+"/d", "")
	if err != nil {
		t.Fatal(err)
	}
	expect(t, "KDCs", c.kdcs[c.Realm], "[k:88]")
	if _, err := Load(dir+"/missing:"+dir+"/too", ""); err == nil {
		t.Error("no error although no file exists")
	}
}

func TestKDCs(t *testing.T) {
	for text, want := range map[string]string{
		"A = {|kdc = a|kdc = b:750 c|}":                       "[a:88 b:750 c:88]",
		"A = {|kdc = [::1]|kdc = [::1]:750|kdc = tcp/a|}":     "[[::1]:88 [::1]:750 a:88]",
		"A = {|kdc = a|}|[realms]|A = {|kdc = b|}":            "[a:88 b:88]",
		"A = {|kdc = a|}*|A = {|kdc = b|}":                    "[a:88]",
		"A* = {|kdc = a|kdc = b|}|A = {|kdc = c|}":            "[a:88 b:88]",
		"A = {|kdc* = a|kdc = b|}":                            "[a:88]",
		"A = {|kdc = a*|kdc = b|}":                            "[a:88]",
		"A = {|auth_to_local_names = {|kdc = b|}|kdc = a|}":   "[a:88]",
		"A = {|kdc = https://proxy/KdcProxy|kdc = a|}":        "[a:88]",
		"a = {|kdc = b|}|B = {|kdc = https://proxy/KdcProxy|": "[]",
	} {
		expect(t, text, mustLoad(t, "[libdefaults]|default_realm = A|[realms]|"+text).kdcs["A"], want)
	}
}

func TestValues(t *testing.T) {
	for text, want := range map[string]string{
		"3600": "1h0m0s", "36:00": "36h0m0s", "1:02:03": "1h2m3s", "1-1:00:00": "25h0m0s", "7d 0h 0m 1s": "168h0m1s", "8h30s": "8h0m30s", "10 hours": "10h0m0s", `"1.5h"`: "1h30m0s",
	} {
		expect(t, text, mustLoad(t, "[libdefaults]|ticket_lifetime = "+text).defaults.TicketLifetime, want)
	}
	for want, texts := range map[string]string{"true": "y Yes TRUE t 1 on", "false": "n no False nil 0 off"} {
		for text := range strings.FieldsSeq(texts) {
			expect(t, text, mustLoad(t, "[libdefaults]|dns_lookup_kdc = "+text).defaults.DNSLookupKDC, want)
		}
	}
	for text, want := range map[string]string{
		"permitted_enctypes = aes":                                     "[18 17 20 19] [18 17 20 19]",
		"permitted_enctypes = DEFAULT -des3 -RC4 -aes128-cts":          "[18 20 19] [18 20 19]",
		"permitted_enctypes = aes256-sha2,camellia, +rc4 des 17":       "[20 23 17] [20 23 17]",
		"permitted_enctypes = aes128-cts DEFAULT -aes256-sha1 -des3":   "[17 20 19 23] [17 20 19 23]",
		"permitted_enctypes = aes256-cts|default_tgs_enctypes = des3":  "[18] [16]",
		"default_tkt_enctypes = aes256-cts|default_tkt_enctypes = rc4": "[18] [18 17 20 19 16 23]",
	} {
		d := mustLoad(t, "[libdefaults]|"+text).defaults
		expect(t, text, fmt.Sprint(d.DefaultTktEnctypeIDs, d.DefaultTGSEnctypeIDs), want)
	}
	d := mustLoad(t, `[libdefaults]|default_realm = A|B = {|proxiable = true|}|A = {|forwardable = true|}|forwardable = false|dns_fallback = no|
		clockskew = 60|kdc_default_options = 0x40000000|udp_preference_limit = 65535|noaddresses = no|extra_addresses = 192.0.2.1, 192.0.2.2`).defaults
	expect(t, "others", []any{d.Proxiable, d.Forwardable, d.DNSLookupKDC, d.Clockskew, d.KDCDefaultOptions.Bytes, d.UDPPreferenceLimit, d.NoAddresses, d.ExtraAddresses},
		"[false true false 1m0s [64 0 0 0] 32700 false [192.0.2.1 192.0.2.2]]")
}

func TestRefusalsNameTheLine(t *testing.T) {
	const realm = "[libdefaults]|default_realm = A|[realms]|A = {|"
	for text, want := range map[string]string{
		"module /lib/config.so:x":                                "krb5.conf:1: module: ",
		"include DIR/krb5.conf":                                  "includes itself",
		"[libdefaults]|rdns = maybe":                             "krb5.conf:2: rdns: want true or false",
		"[libdefaults]|dns_canonicalize_hostname = x":            "dns_canonicalize_hostname: want true, false or fallback",
		"[libdefaults]|ticket_lifetime = 1w":                     "ticket_lifetime: want a duration",
		"[libdefaults]|ticket_lifetime = 99999999999d":           "ticket_lifetime: want a duration",
		`[libdefaults]|ticket_lifetime = ""`:                     "ticket_lifetime: want a duration",
		"[libdefaults]|permitted_enctypes = camellia":            "permitted_enctypes: leaves no supported",
		"[libdefaults]|default_realm A":                          "krb5.conf:2: want name = value",
		"[libdefaults|":                                          "krb5.conf:1: want a section header",
		"[realms]|}":                                             "krb5.conf:2: } closes nothing",
		"[realms]|A = { kdc = a":                                 "krb5.conf:2: A: write each relation",
		realm + "[domain_realm]":                                 "krb5.conf:5: a section starts inside braces",
		realm + "kdc = https://proxy/KdcProxy|}":                 "krb5.conf:5: kdc: an HTTPS proxy",
		realm + "disable_encrypted_timestamp = true|}":           "krb5.conf:5: disable_encrypted_timestamp: ",
		"[plugins]|clpreauth = {|disable = encrypted_timestamp|": "plugins.clpreauth.disable: ",
		"[plugins]|clpreauth = {|enable_only = pkinit|}":         "plugins.clpreauth.enable_only: ",
	} {
		if _, err := load(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", text, err, want)
		}
	}
}

func TestWarnings(t *testing.T) {
	for text, want := range map[string]string{
		"[libdefaults]|default_realm = A|[realms]|B = {|admin_server = b|}|[domain_realm]|.b = B": "[]",
		"includedir /not/mounted|[libdefaults]|default_realm = A":                                 "[these includes do not exist and are skipped: /not/mounted]",
		"[libdefaults]|default_realm = A|rnds = no|[capaths]|A = {|B = C|}":                       "[these settings have no effect: capaths.b, libdefaults.rnds]",
		"[libdefaults]": "[default_realm is not set; set it, or give the user's realm]",
		"[libdefaults]|default_realm = A|dns_lookup_kdc = false": `[[realms] has no kdc for "A", and dns_lookup_kdc is false]`,
	} {
		expect(t, text, mustLoad(t, text).Warnings, want)
	}
}

func TestEveryHonouredDefaultIsRead(t *testing.T) {
	for _, row := range clientoptions.Rows(clientoptions.Krb5) {
		for _, name := range row.Options() {
			tag, ok := strings.CutPrefix(name, "libdefaults.")
			if !ok || row.Handling != clientoptions.Honoured {
				continue
			}
			var results []string
			for _, text := range []string{"0", "1", "17", "192.0.2.1"} {
				c, err := load(t, "[libdefaults]|"+tag+" = "+text)
				if err == nil {
					c.domains = nil
					results = append(results, fmt.Sprint(*c))
				}
			}
			unset := mustLoad(t, "[libdefaults]")
			unset.domains = nil
			if !slices.ContainsFunc(results, func(result string) bool { return result != fmt.Sprint(*unset) }) {
				t.Errorf("%s has no effect", name)
			}
		}
	}
}

func TestRealmOfAHost(t *testing.T) {
	c := mustLoad(t, "[domain_realm]|one.a.test = HOST|.dev.a.test = SUB|a.test = A|a.test = LATER")
	for host, realm := range map[string]string{
		"one.a.test": "HOST", "x.y.dev.a.test": "SUB", "dev.a.test": "A", "Two.A.test.": "A", "a.test": "A", "xa.test": "", "test": "",
	} {
		expect(t, host, c.RealmOf(host), realm)
	}
}

// fakeDNS gives every host the same names, and counts lookups.
type fakeDNS struct{ lookups int }

func (d *fakeDNS) LookupCNAME(context.Context, string) (string, error) {
	d.lookups++
	return "Forward.test.", nil
}

func (d *fakeDNS) LookupHost(context.Context, string) ([]string, error) {
	d.lookups++
	return []string{"192.0.2.1"}, nil
}

func (d *fakeDNS) LookupAddr(context.Context, string) ([]string, error) {
	d.lookups++
	return []string{"reverse.test."}, nil
}

func TestHostNames(t *testing.T) {
	for text, want := range map[string]string{
		"": "[Broker broker forward.test reverse.test]",
		"dns_canonicalize_hostname = fallback|rdns = false":            "[Broker broker forward.test]",
		"dns_canonicalize_hostname = false|qualify_shortname = a.test": "[Broker broker broker.a.test]",
		`dns_canonicalize_hostname = false|qualify_shortname = ""`:     "[Broker broker]",
	} {
		expect(t, text, slices.Collect(mustLoad(t, "[libdefaults]|"+text).HostNames(t.Context(), &fakeDNS{}, "Broker")), want)
	}
	withoutDNS := mustLoad(t, "[libdefaults]|dns_canonicalize_hostname = false|rdns = false")
	expect(t, "an IP address", slices.Collect(withoutDNS.HostNames(t.Context(), &fakeDNS{}, "192.0.2.1")), "[192.0.2.1 reverse.test]")
	dns := &fakeDNS{}
	for range mustLoad(t, "[libdefaults]").HostNames(t.Context(), dns, "broker") {
		break
	}
	expect(t, "lookups for the first name", dns.lookups, "0")
}
