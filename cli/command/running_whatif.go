package command

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
)

// configsRoute is missing from an exporter that cannot judge a file.
const configsRoute = "configs"

// WhatIf returns what the proposals would delete. It asks once for each topic, apart from those that a file leaves unchanged.
func (r Running) WhatIf(ctx context.Context, request query.WhatIfRequest) (answers.WhatIf, error) {
	all := answers.NewWhatIf(nil, request.Factor, request.FromFile)
	var configs answers.Configs
	if request.FromFile {
		err := r.request(ctx, configsRoute, nil, func(res *http.Response) error {
			if err := (target{result: &configs}).decode(res); err != nil || configs.Topics != nil {
				return err
			}
			return errNotAnExporter
		})
		if err != nil {
			return all, err
		}
	}
	for _, p := range request.Proposals {
		if request.FromFile && p.ChangesNothing(configs.Of(p.Topic)) {
			all.Unchanged++
			continue
		}
		var one answers.WhatIf
		if err := r.get(ctx, "whatif", whatIfParams(request, p), &one.Exit, target{result: &one}); err != nil {
			return all, err
		}
		// An older exporter ignores the parameters that it does not know, and so answers another question.
		lacksCaveats := func(o answers.Outcome) bool { return o.Caveats == nil }
		if slices.ContainsFunc(one.Topics, lacksCaveats) || len(one.Topics)+one.Unchanged != 1 {
			return all, errTooOld
		}
		all.Merge(one)
	}
	return all, nil
}

func whatIfParams(request query.WhatIfRequest, p whatif.Proposal) url.Values {
	params := url.Values{
		"topic": {p.Topic}, "delete": {strconv.FormatBool(p.Deletes)}, "resource": {p.Resource},
		"from_file": {strconv.FormatBool(request.FromFile)}, "factor": {strconv.FormatFloat(request.Factor, 'g', -1, 64)},
		"accept_loss": request.AcceptLoss,
	}
	for _, c := range p.Changes {
		params.Add("set", c.String())
	}
	if request.Outage > 0 {
		params.Set("outage", request.Outage.Duration().String())
	}
	if slices.Contains(request.AcceptNoReader, p.Topic) {
		params.Set("accept_no_reader", p.Topic)
	}
	return params
}
