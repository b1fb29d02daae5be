// Package clientoptions is the table of what the exporter does with each documented login and TLS
// option of Kafka's clients. An option that decides who logs in or who is trusted is honoured or
// refused, never ignored.
package clientoptions

import (
	"path"
	"slices"
	"strings"
)

// Place is where an option is written.
type Place string

// The places.
const (
	Property Place = "property"  // of Kafka's Java client or librdkafka
	JAAS     Place = "JAAS"      // in sasl.jaas.config
	Provider Place = "provider"  // a property that starts with config.providers
	Krb5     Place = "krb5.conf" // as section.name
)

// Handling is what the exporter does with an option.
type Handling string

// The handlings.
const (
	Honoured Handling = "honoured" // a value that cannot be honoured is refused
	Ignored  Handling = "ignored"  // with a warning
	Refused  Handling = "refused"  // by name
)

// Row is a set of options with the same handling and reason.
type Row struct {
	Place    Place
	Handling Handling
	Names    string // separated by white space; * matches any text
	// Reason is what honoured options set, why others can be ignored, or what to write instead of
	// refused ones. That of a refusal follows the option's name in the error.
	Reason string
}

var table = slices.Concat(properties, jaas, providers, krb5)

// Rows returns the rows of one place.
func Rows(place Place) []Row {
	return slices.DeleteFunc(slices.Clone(table), func(row Row) bool { return row.Place != place })
}

// Options returns the row's names.
func (r Row) Options() []string { return strings.Fields(r.Names) }

// Find returns the first row that matches an option, or a zero Row.
func Find(place Place, name string) Row {
	matches := func(pattern string) bool {
		matched, _ := path.Match(pattern, name) // a test checks the patterns
		return matched
	}
	for _, row := range table {
		if row.Place == place && slices.ContainsFunc(row.Options(), matches) {
			return row
		}
	}
	return Row{}
}
