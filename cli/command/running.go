package command

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"kafka-retention-exporter/collector/address"
	"kafka-retention-exporter/internal/input"
	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/selector"
)

// maxMessage is how many bytes of an error response are read.
const maxMessage = 1000

// Running is a client of a running exporter's HTTP API.
type Running struct {
	base   *url.URL
	filter query.Filter // of Check, Plan and PlanOutage
}

// Ask returns a client for the exporter at a URL such as http://localhost:10059. Without a scheme, http is assumed;
// but with a password, only a loopback address may omit it. Ask does not connect.
func Ask(text string) (Running, error) {
	base, err := input.URL(text)
	if err != nil {
		return Running{}, fmt.Errorf("from: %w", err)
	}
	// A "/", "?" or "#" in a password makes its start parse as the host, which errors would show.
	if strings.Contains(base.EscapedPath()+base.RawQuery+base.Fragment, "@") {
		return Running{}, errors.New(`from: the URL has "@" after its host; percent-encode special characters, as in http://user:a%2Fb@localhost:10059`)
	}
	return Running{base: base}, nil
}

// Plan is like [Cluster.Plan].
func (r Running) Plan(ctx context.Context, rate float64, settings []string, within time.Duration) (out answers.Plan, err error) {
	query := r.topicParams(within)
	query["set"] = settings
	if rate != 0 {
		query.Set("rate", strconv.FormatFloat(rate, 'g', -1, 64))
	}
	err = r.get(ctx, "plan", query, &out.Exit, target{result: &out})
	return out, err
}

// PlanOutage is like [Cluster.PlanOutage].
func (r Running) PlanOutage(ctx context.Context, outage, within time.Duration) (out answers.OutagePlan, err error) {
	query := r.topicParams(within)
	query.Set("outage", outage.String())
	err = r.get(ctx, "plan", query, &out.Exit, target{result: &out})
	if err == nil && isOutdatedOutagePlan(out) {
		return answers.OutagePlan{Exit: answers.ExitUnsure}, errTooOld
	}
	return out, err
}

// topicParams returns the parameters that both kinds of plan have.
func (r Running) topicParams(within time.Duration) url.Values {
	params := query.Filter{Selector: r.filter.Selector, TopicPatterns: r.filter.TopicPatterns}.Params()
	params.Set("within", within.String())
	return params
}

// Report writes the report on a period, in the format markdown or json.
func (r Running) Report(ctx context.Context, only selector.Selector, period time.Duration, format string, w io.Writer) error {
	params := only.Values()
	params.Set("since", period.String())
	params.Set("format", format)
	return r.request(ctx, reportRoute, params, func(res *http.Response) error {
		if !strings.Contains(res.Header.Get("Content-Type"), format) {
			return errNotAnExporter
		}
		text, err := input.ReadAll(res.Body, exporterLimits.Kept)
		if err != nil {
			return err
		}
		if format == "json" {
			return jsonstream.Indent(w, bytes.NewReader(text))
		}
		_, err = w.Write(text)
		return err
	})
}

const reportRoute = "report"

// get decodes the response of check, whatif or plan. exit points into the target's result.
func (r Running) get(ctx context.Context, route string, query url.Values, exit *int, to target) error {
	*exit = -1 // stays if the response has no such field
	err := r.request(ctx, route, query, func(res *http.Response) error {
		err := to.decode(res)
		valid := *exit >= answers.ExitSafe && *exit <= answers.ExitUnsure
		if !valid && (err == nil || errors.Is(err, errUnexpectedType)) {
			return errNotAnExporter
		}
		return err
	})
	if err != nil {
		*exit = answers.ExitUnsure
	}
	return err
}

// request passes a route's response to read. Errors show only the scheme and host of the URL.
func (r Running) request(ctx context.Context, route string, query url.Values, read func(*http.Response) error) error {
	endpoint := r.base.JoinPath("api/v1", route)
	endpoint.RawQuery = query.Encode()
	err := whileBusy(ctx, func() error { return fetch(ctx, endpoint, read) })
	if err != nil {
		return fmt.Errorf("query exporter at %w", address.Failed(r.base.String(), err))
	}
	return nil
}

func fetch(ctx context.Context, endpoint *url.URL, read func(*http.Response) error) error {
	ctx, deadline := withDeadline(ctx)
	defer deadline.stop()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, endpoint.String(), nil)
	if err != nil {
		return err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer func() { _ = res.Body.Close() }()
	if res.StatusCode != http.StatusOK {
		err := fmt.Errorf("%d %s: %s", res.StatusCode, http.StatusText(res.StatusCode), explainStatus(res, endpoint))
		return statusError{err, res.Header.Get("Retry-After")}
	}
	if strings.HasPrefix(res.Header.Get("Content-Type"), "text/html") {
		return errors.New("the response is HTML, perhaps a login page: the server is not a kafka-retention-exporter")
	}
	res.Body = deadline.extendedBy(res.Body)
	return read(res)
}

// explainStatus returns one line on a failed response. It quotes only what looks like the exporter's
// own message, because the error page of a proxy may repeat the request's credentials.
func explainStatus(res *http.Response, endpoint *url.URL) string {
	route := path.Base(endpoint.Path)
	lacksPlan := res.StatusCode == http.StatusNotFound && slices.Contains([]string{recoveryRoute, rollbackRoute, reportRoute, configsRoute}, route)
	switch code := res.StatusCode; {
	case code == http.StatusUnauthorized, code == http.StatusForbidden:
		return "check the credentials, given as --from=https://USER:PASSWORD@HOST:PORT"
	case code == http.StatusBadRequest, code == http.StatusServiceUnavailable, lacksPlan:
		body, _ := io.ReadAll(io.LimitReader(res.Body, maxMessage)) // best effort: the status is the error
		line := strings.TrimSpace(string(body))
		password, _ := endpoint.User.Password()
		token := strings.TrimPrefix(res.Request.Header.Get("Authorization"), "Basic ")
		echoes := slices.ContainsFunc([]string{password, token, "api/v1"}, func(s string) bool { return s != "" && strings.Contains(line, s) })
		isUnknownRoute := line == "404 page not found" // net/http writes this.
		if line != "" && line[0] != '<' && !echoes && !isUnknownRoute && !strings.ContainsFunc(line, unicode.IsControl) {
			return line
		}
	}
	if lacksPlan {
		return "the exporter is too old for this command, or --from is not its base URL"
	}
	return "check that the exporter is running and that --from is its base URL, without /metrics or /api/v1"
}
