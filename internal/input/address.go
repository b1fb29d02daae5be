package input

import (
	"errors"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

var (
	listenerPrefix = regexp.MustCompile(`^[\w.%+-]*://`)
	hostPattern    = regexp.MustCompile(`^[\pL\d_.:%-]*$`)
)

// Address reads a broker's host:port. Like Kafka's tools, it ignores a listener name such as
// PLAINTEXT://.
func Address(text string) (string, error) {
	const want = "host:port, such as kafka-1:9092 or [::1]:9092"
	address := strings.TrimSuffix(listenerPrefix.ReplaceAllString(strings.TrimSpace(text), ""), "/")
	host, port, err := net.SplitHostPort(address)
	switch {
	case !strings.Contains(address, ":"):
		return "", invalid(text, "lacks the host or the port", want)
	case err != nil || host == "" || !hostPattern.MatchString(host):
		return "", invalid(text, "is not an address", want)
	case !isPort(port):
		return "", invalid(text, "has no valid port", want)
	}
	return address, nil
}

// Addresses reads a [List] of [Address] values. Spaces and semicolons also separate them.
func Addresses(text string) ([]string, error) {
	if strings.ContainsAny(text, "@=") { // splitting first could quote a part of a password
		return nil, errors.New("the value holds credentials or other settings; want only host:port, such as kafka-1:9092")
	}
	var addresses []string
	for _, item := range List(text) {
		for field := range strings.FieldsFuncSeq(item, func(r rune) bool { return r == ';' || unicode.IsSpace(r) }) {
			address, err := Address(field)
			if err != nil {
				return nil, err
			}
			addresses = append(addresses, address)
		}
	}
	return addresses, nil
}

// ListenAddress reads :port, host:port or vsock://:port. It rejects a bare port, which does not say
// which interfaces to expose.
func ListenAddress(text string) (string, error) {
	text = strings.TrimSpace(text)
	if isPort(text) {
		return "", invalid(text, "is only a port", ":"+text+" for all interfaces, or 127.0.0.1:"+text)
	}
	if strings.HasPrefix(text, "vsock://") {
		return text, nil
	}
	host, port, err := net.SplitHostPort(text)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil || !hostPattern.MatchString(host) {
		return "", invalid(text, "is not a listen address", ":port or host:port, such as :10059")
	}
	return text, nil
}

// URL reads an http or https URL. Without a scheme it assumes http, unless that would send a password to another
// machine unencrypted. Errors omit the text, because user info, path and query may hold secrets.
func URL(text string) (*url.URL, error) {
	const want = "; want a URL such as http://localhost:10059"
	text = strings.TrimSpace(text)
	hasScheme := listenerPrefix.MatchString(text)
	if !hasScheme {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	switch {
	case err != nil:
		return nil, errors.New("the URL is malformed (percent-encode special characters in a password)" + want)
	case u.Scheme != "http" && u.Scheme != "https":
		return nil, errors.New("the scheme is neither http nor https" + want)
	case u.Host == "":
		return nil, errors.New("the URL has no host" + want)
	case strings.HasSuffix(u.Host, ":") || u.Port() != "" && !isPort(u.Port()):
		return nil, errors.New("the URL has no valid port" + want)
	}
	if _, hasPassword := u.User.Password(); hasPassword && !hasScheme && !IsLoopback(u.Hostname()) {
		return nil, errors.New("the URL has a password but no scheme; want https:// before it, or http:// to send the password unencrypted")
	}
	return u, nil
}

// IsLoopback reports whether host is localhost or a loopback address.
func IsLoopback(host string) bool {
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

func isPort(text string) bool {
	_, err := strconv.ParseUint(text, 10, 16)
	return err == nil
}
