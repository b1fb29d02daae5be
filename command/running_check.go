package command

import (
	"context"
	"errors"
	"net/http"
	"time"

	"kafka-retention-exporter/answers"
	"kafka-retention-exporter/internal/query"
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
	if r.filter == nil || r.filter.IsZero() {
		return r.check(ctx, within, Filter{})
	}
	out, err := r.check(ctx, within, *r.filter)
	if err == nil && out.Verdicts != nil {
		return out, nil
	}
	// An older exporter either ignores the filter's parameters or rejects them.
	status, failed := errors.AsType[*statusError](err)
	if failed && status.code == http.StatusBadRequest {
		rejection := err
		out, err = r.check(ctx, within, Filter{})
		if out.Verdicts != nil {
			return answers.Check{}, rejection
		}
	}
	if err != nil {
		return out, err
	}
	return r.filter.Apply(out, func() (query.Watched, error) { return r.watched(ctx) }), nil
}

func (r Running) check(ctx context.Context, within time.Duration, filter Filter) (out answers.Check, err error) {
	params := filter.Params()
	params.Set("within", within.String())
	err = r.get(ctx, "check", params, &out)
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
	err = r.request(ctx, "forecasts", nil, func(text []byte) error { return decode(text, &body) })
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
