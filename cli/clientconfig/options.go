package clientconfig

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// options holds properties or JAAS options. It records which keys were read, so that no other one
// goes unnoticed, and keeps the first error.
type options struct {
	values   map[string]string
	read     map[string]bool
	expand   func(value string) (string, error) // nil: no placeholders
	err      error
	warnings []string
}

func newOptions(values map[string]string) *options {
	return &options{values: values, read: map[string]bool{}}
}

func (o *options) fail(key, reason string) {
	if o.err == nil {
		o.err = fmt.Errorf("%s: %s", key, reason)
	}
}

func (o *options) warn(key, text string) {
	if warning := key + " " + text; !slices.Contains(o.warnings, warning) {
		o.warnings = append(o.warnings, warning)
	}
}

func (o *options) has(key string) bool {
	_, ok := o.values[key]
	return ok
}

// get returns the value of a setting that may have several names. They must agree.
func (o *options) get(keys ...string) (found string) {
	var foundKey string
	for _, key := range keys {
		o.read[key] = true
		value := o.values[key]
		if o.expand != nil {
			var err error
			if value, err = o.expand(value); err != nil {
				o.fail(key, err.Error())
			}
		}
		if found == "" {
			found, foundKey = value, key
		} else if value != "" && value != found {
			o.fail(key, "differs from "+foundKey+"; keep one of them")
		}
	}
	return found
}

// oneOf returns the choice that the key's value equals in any case, or "" if it has no value.
func (o *options) oneOf(key string, choices ...string) string {
	value := o.get(key)
	for _, choice := range choices {
		if strings.EqualFold(value, choice) {
			return choice
		}
	}
	if value != "" {
		o.fail(key, "unsupported value; want "+strings.Join(choices, " or ")+", without quotes or a comment")
	}
	return ""
}

// boolean returns the key's value in any spelling of the clients, or unset if it has none.
func (o *options) boolean(key string, unset bool) bool {
	value := o.get(key)
	if value == "" {
		return unset
	}
	on, err := strconv.ParseBool(strings.ToLower(value))
	if err != nil {
		o.fail(key, "unsupported value; want true or false, without quotes or a comment")
	}
	return on
}

// only accepts no value or one of the choices, and otherwise fails with the reason.
func (o *options) only(key, reason string, choices ...string) {
	value := unshaded(o.get(key))
	if value != "" && !slices.ContainsFunc(choices, func(choice string) bool { return strings.EqualFold(value, choice) }) {
		o.fail(key, reason)
	}
}

// setting is one of the places where a value may be written.
type setting struct {
	in  *options
	key string
}

// first returns the value of the first setting that has one. The later ones stay unread.
func first(settings ...setting) string {
	for _, s := range settings {
		if value := s.in.get(s.key); value != "" {
			return value
		}
	}
	return ""
}

var shading = regexp.MustCompile(`^[\w.]+\.((org\.apache\.kafka|software\.amazon\.msk)\.)`)

// unshaded returns a class name without the prefix that Flink and Databricks add.
func unshaded(class string) string { return shading.ReplaceAllString(class, "$1") }

// unread returns the sorted keys that have a value and were not read.
func (o *options) unread() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(o.values)), func(key string) bool { return o.read[key] || o.values[key] == "" })
}

func splitList(text string) []string { return strings.Fields(strings.ReplaceAll(text, ",", " ")) }
