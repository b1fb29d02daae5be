package krb5conf

import (
	"errors"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
)

func parseText(text string) (string, error) { return text, nil }

func parseBoolean(text string) (bool, error) {
	switch strings.ToLower(text) {
	case "y", "yes", "true", "t", "1", "on":
		return true, nil
	case "n", "no", "false", "f", "nil", "0", "off":
		return false, nil
	}
	return false, errors.New("want true or false")
}

// parseCanonicalize reports whether a value of dns_canonicalize_hostname allows DNS lookups.
func parseCanonicalize(text string) (bool, error) {
	on, err := parseBoolean(text)
	if err != nil && !strings.EqualFold(text, "fallback") {
		return false, errors.New("want true, false or fallback")
	}
	return on || err != nil, nil
}

func parseNumber(text string) (uint32, error) {
	n, err := strconv.ParseUint(text, 0, 32)
	if err != nil {
		return 0, errors.New("want a whole number")
	}
	return uint32(n), nil
}

// durationForms capture days, hours, minutes and seconds.
var durationForms = []*regexp.Regexp{
	regexp.MustCompile(`^()()()(\d+)$`),
	regexp.MustCompile(`^(?:(\d+)-)?(\d+):(\d\d?)(?::(\d\d?))?$`),
	regexp.MustCompile(`^(?:([\d.]+) *d(?:ays?)? *)?(?:([\d.]+) *h(?:rs?|ours?)? *)?(?:([\d.]+) *m(?:ins?|inutes?)? *)?(?:([\d.]+) *s(?:ecs?|econds?)?)?$`),
}

func parseDuration(text string) (time.Duration, error) {
	invalid := errors.New("want a duration such as 24h, 1d 12h, 36:00 or 3600, below 68 years")
	for _, form := range durationForms {
		parts := form.FindStringSubmatch(text)
		if parts == nil || text == "" {
			continue
		}
		var seconds float64
		for i, unit := range []float64{86400, 3600, 60, 1} {
			n, err := strconv.ParseFloat("0"+parts[i+1], 64)
			if seconds += n * unit; err != nil || seconds >= 1<<31 {
				return 0, invalid
			}
		}
		return time.Duration(seconds) * time.Second, nil
	}
	return 0, invalid
}

func splitList(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }

func parseAddresses(text string) (addresses []net.IP, err error) {
	for _, item := range splitList(text) {
		if ip := net.ParseIP(item); ip != nil { // without the others, a ticket is valid in fewer places
			addresses = append(addresses, ip)
		}
	}
	return addresses, nil
}

// enctype is an encryption type that the Kerberos library implements.
type enctype struct {
	id    int32
	names string // with aliases and the family
}

// enctypes is in the order of MIT Kerberos' default list. None counts as weak there.
var enctypes = []enctype{
	{etypeID.AES256_CTS_HMAC_SHA1_96, "aes aes256-cts-hmac-sha1-96 aes256-cts aes256-sha1"},
	{etypeID.AES128_CTS_HMAC_SHA1_96, "aes aes128-cts-hmac-sha1-96 aes128-cts aes128-sha1"},
	{etypeID.AES256_CTS_HMAC_SHA384_192, "aes aes256-cts-hmac-sha384-192 aes256-sha2"},
	{etypeID.AES128_CTS_HMAC_SHA256_128, "aes aes128-cts-hmac-sha256-128 aes128-sha2"},
	{etypeID.DES3_CBC_SHA1_KD, "des3 des3-cbc-sha1 des3-hmac-sha1 des3-cbc-sha1-kd"},
	{etypeID.RC4_HMAC, "rc4 arcfour-hmac rc4-hmac arcfour-hmac-md5"},
}

// parseEnctypes reads a list such as "DEFAULT -rc4". It skips other types, as MIT Kerberos does.
func parseEnctypes(text string) (ids []int32, err error) {
	for _, item := range splitList(strings.ToLower(text)) {
		name := strings.TrimLeft(item, "+-")
		for _, e := range enctypes {
			switch {
			case name != "default" && name != strconv.Itoa(int(e.id)) && !slices.Contains(strings.Fields(e.names), name):
			case item[0] == '-':
				ids = slices.DeleteFunc(ids, func(id int32) bool { return id == e.id })
			case !slices.Contains(ids, e.id):
				ids = append(ids, e.id)
			}
		}
	}
	if len(ids) == 0 {
		return nil, errors.New("leaves no supported encryption type; add aes")
	}
	return ids, nil
}

// kdcAddress returns host:port, or false for an HTTPS proxy or a Unix socket.
func kdcAddress(text string) (string, bool) {
	text = strings.TrimPrefix(strings.TrimPrefix(text, "tcp/"), "udp/") // Heimdal's form
	if strings.Contains(text, "/") {
		return "", false
	}
	if _, _, err := net.SplitHostPort(text); err == nil {
		return text, true
	}
	return net.JoinHostPort(strings.Trim(text, "[]"), "88"), true
}
