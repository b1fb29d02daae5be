package api

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/internal/input"
)

// filterName matches the names of filters and topic configs. A route that ignored one would describe
// other pairs or settings than the client expects.
var filterName = regexp.MustCompile(`^(topic|group|consumergroup|partition|set)$|^(topic|group|retention|segment|cleanup|file\.delete|message\.timestamp)\.`)

// readParams parses a query string for a route that takes the given parameters. It rejects a
// parameter if ignoring it would give a misleading result. Others are left alone, because
// proxies and browsers add their own.
func readParams(req *http.Request, single, repeatable []string) (url.Values, error) {
	known := slices.Concat(single, repeatable)
	isOurs := func(param string) bool {
		name, _, _ := strings.Cut(param, "=")
		closest := input.Closest(name, known) // a typo keeps the first letter: "date" is not "rate"
		return filterName.MatchString(name) || closest != "" && strings.HasPrefix(strings.ToLower(strings.TrimLeft(name, "-")), closest[:1])
	}
	for param := range strings.SplitSeq(req.URL.RawQuery, "&") {
		if _, err := url.ParseQuery(param); err != nil && slices.ContainsFunc(strings.Split(param, ";"), isOurs) {
			return nil, errors.New("the query string is malformed; separate parameters with &, and write % as %25 and ; as %3B")
		}
	}
	params := req.URL.Query()
	for _, name := range slices.Sorted(maps.Keys(params)) {
		switch {
		case slices.Contains(single, name) && slices.Min(params[name]) != slices.Max(params[name]):
			return nil, fmt.Errorf("%s: given twice with different values; keep one", name)
		case !slices.Contains(known, name) && isOurs(name) && slices.Max(params[name]) != "":
			return nil, fmt.Errorf("unknown parameter %s; this route takes %s", input.Name(name), strings.Join(known, ", "))
		}
	}
	return params, nil
}

// param parses the named parameter, or returns fallback if it is absent or empty.
func param[T any](params url.Values, name string, fallback T, parse func(string) (T, error)) (T, error) {
	text := params.Get(name)
	if text == "" {
		return fallback, nil
	}
	value, err := parse(text)
	if err != nil {
		return value, fmt.Errorf("%s: %w", name, err)
	}
	return value, nil
}
