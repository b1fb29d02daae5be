package command

import (
	"bytes"
	"context"
	"io"
	"time"

	"github.com/klauspost/compress/flate"

	"kafka-retention-exporter/internal/jsonstream"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

// Only returns a client whose Check and plans apply a filter.
func (r Running) Only(filter query.Filter) Running {
	r.filter = filter
	return r
}

// Check returns what is at risk within a horizon.
func (r Running) Check(ctx context.Context, within time.Duration) (answers.Check, error) {
	return r.check(ctx, within, true, func(c *answers.Check) target { return target{result: c} })
}

// CheckSummary is Check without the risks and unknown pairs that make no difference to [answers.Check.Summary].
// Its memory grows with the verdicts, not with the pairs.
func (r Running) CheckSummary(ctx context.Context, within time.Duration) (answers.Check, error) {
	return r.check(ctx, within, true, func(c *answers.Check) target { return target{result: c, keep: neededBySummary(c)} })
}

// neededBySummary returns whether the summary of c needs the next item.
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
			return isFirst(names{group: item.Group, topic: item.Topic}) || risks <= len(c.Verdicts)+1
		case *answers.Unsure:
			unsure++
			return isFirst(names{item.Group, item.Topic, item.Reason}) || unsure <= 2
		}
		return true
	}
}

// CheckJSON returns the exit code of Check, and a function that writes its JSON. It holds only the compressed response.
func (r Running) CheckJSON(ctx context.Context, within time.Duration) (exit int, write func(io.Writer) error, err error) {
	var text bytes.Buffer
	compressor, _ := flate.NewWriter(&text, flate.BestSpeed) // the level is valid
	out, err := r.check(ctx, within, false, func(c *answers.Check) target {
		return target{result: c, keep: func(any) bool { return false }, text: compressor}
	})
	if err != nil {
		return answers.ExitUnsure, nil, err
	}
	_ = compressor.Close() // writes to a buffer cannot fail
	return out.Exit, func(w io.Writer) error { return jsonstream.Indent(w, flate.NewReader(bytes.NewReader(text.Bytes()))) }, nil
}

// check asks for the result, which into says how to decode.
func (r Running) check(ctx context.Context, within time.Duration, addsLogin bool, into func(*answers.Check) target) (out answers.Check, err error) {
	params := r.filter.Params()
	if addsLogin {
		params.Set("login", "true")
	}
	if within != NoHorizon {
		params.Set("within", within.String())
	}
	err = r.get(ctx, "check", params, &out.Exit, into(&out))
	if err == nil && out.Verdicts == nil {
		return answers.Check{Exit: answers.ExitUnsure}, errTooOld
	}
	return out, err
}
