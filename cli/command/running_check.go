package command

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/klauspost/compress/flate"

	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

// Filter limits a check to some of the groups and topics that an exporter watches.
type Filter = query.Filter

// Only returns a client whose Check applies a filter.
func (r Running) Only(filter Filter) Running {
	r.filter = &filter
	return r
}

// Check returns what is at risk within a horizon. The result of an older exporter has nil Verdicts.
func (r Running) Check(ctx context.Context, within time.Duration) (answers.Check, error) {
	return r.filteredCheck(ctx, within, func(c *answers.Check) target { return target{result: c} })
}

// CheckSummary is Check without the risks and unknown pairs that make no difference to [answers.Check.Summary].
// Its memory grows with the verdicts, not with the pairs.
func (r Running) CheckSummary(ctx context.Context, within time.Duration) (answers.Check, error) {
	return r.filteredCheck(ctx, within, func(c *answers.Check) target { return target{result: c, keep: neededBySummary(c)} })
}

// neededBySummary returns whether the summary of c needs the next item. Those of an older exporter are all needed.
func neededBySummary(c *answers.Check) func(item any) bool {
	type names struct{ group, topic, reason string }
	seen := map[names]bool{}
	isFirst := func(n names) bool {
		first := !seen[n]
		seen[n] = true
		return first
	}
	var risks, unsure int // Summary suggests --detail by their numbers
	return func(item any) bool {
		switch item := item.(type) {
		case *answers.Risk:
			risks++
			return c.Verdicts == nil || isFirst(names{group: item.Group, topic: item.Topic}) || risks <= len(c.Verdicts)+1
		case *answers.Unsure:
			unsure++
			return c.Verdicts == nil || isFirst(names{item.Group, item.Topic, item.Reason}) || unsure <= 2
		}
		return true
	}
}

// CheckJSON returns the exit code of Check, and a function that writes its JSON. It holds only the compressed response.
func (r Running) CheckJSON(ctx context.Context, within time.Duration) (exit int, write func(io.Writer) error, err error) {
	var text bytes.Buffer
	compressor, _ := flate.NewWriter(&text, flate.BestSpeed) // the level is valid
	out, err := r.filteredCheck(ctx, within, func(c *answers.Check) target {
		text.Reset()
		compressor.Reset(&text)
		fromOlderExporter := func(item any) bool {
			_, isVerdict := item.(*answers.Verdict)
			return !isVerdict && c.Verdicts == nil
		}
		return target{result: c, keep: fromOlderExporter, text: compressor}
	})
	if err != nil {
		return answers.ExitUnsure, nil, err
	}
	if out.Verdicts == nil { // the filter may have changed it
		return out.Exit, func(w io.Writer) error { return jsonstream.Encode(w, out, nil) }, nil
	}
	_ = compressor.Close() // writes to a buffer cannot fail
	return out.Exit, func(w io.Writer) error {
		_, err := io.Copy(w, flate.NewReader(bytes.NewReader(text.Bytes())))
		return err
	}, nil
}

// checkTarget returns how to decode one response into c.
type checkTarget func(c *answers.Check) target

func (r Running) filteredCheck(ctx context.Context, within time.Duration, into checkTarget) (answers.Check, error) {
	if r.filter == nil || r.filter.IsZero() {
		return r.check(ctx, within, Filter{}, into)
	}
	out, err := r.check(ctx, within, *r.filter, into)
	if err == nil && out.Verdicts != nil {
		return out, nil
	}
	// An older exporter either ignores the filter's parameters or rejects them.
	status, failed := errors.AsType[*statusError](err)
	if failed && status.code == http.StatusBadRequest {
		rejection := err
		out, err = r.check(ctx, within, Filter{}, into)
		if out.Verdicts != nil {
			return answers.Check{}, rejection
		}
	}
	if err != nil {
		return out, err
	}
	return r.filter.Apply(out, func() (query.Watched, error) { return r.watched(ctx) }), nil
}

func (r Running) check(ctx context.Context, within time.Duration, filter Filter, into checkTarget) (out answers.Check, err error) {
	params := filter.Params()
	if within != NoHorizon {
		params.Set("within", within.String())
	}
	err = r.get(ctx, "check", params, &out.Exit, into(&out))
	return out, err
}

// watched lists the groups and topics that /api/v1/forecasts names.
func (r Running) watched(ctx context.Context) (all query.Watched, err error) {
	type names struct {
		Group string `json:"consumergroup"`
		Topic string
	}
	var body struct {
		Pairs, Findings []names
		UnknownGroups   []names `json:"unknown_groups"`
	}
	var last names
	isNew := func(item any) bool { // the partitions of a group and topic follow each other
		previous := last
		last = *item.(*names)
		return last != previous
	}
	err = r.request(ctx, "forecasts", nil, target{result: &body, keep: isNew}.decode)
	if err != nil {
		return all, err
	}
	if body.Pairs == nil {
		return all, errNotAnExporter
	}
	for _, p := range body.Pairs {
		all.Groups, all.Topics = append(all.Groups, p.Group), append(all.Topics, p.Topic)
	}
	for _, f := range body.Findings { // a topic without a group has the finding uncovered
		all.Topics = append(all.Topics, f.Topic)
	}
	for _, g := range body.UnknownGroups {
		all.Groups = append(all.Groups, g.Group)
	}
	return all, nil
}
