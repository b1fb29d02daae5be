package command

import (
	"context"
	"net/http"
	"net/url"

	"kafka-retention-exporter/query"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/verdict/plan"
)

// recoveryRoute answers with 404 and a reason for a group that the exporter does not watch.
const recoveryRoute = "recovery"

// Recovery returns the exporter's plan for a group.
func (r Running) Recovery(ctx context.Context, group string) (out answers.Recovery, err error) {
	err = r.request(ctx, recoveryRoute, url.Values{"group": {group}}, func(res *http.Response) error {
		if err := (target{result: &out}).decode(res); err != nil {
			return err
		}
		if !out.PollStarted.IsKnown() || !out.Now.IsKnown() {
			return errNotAnExporter
		}
		if out.Start.Answer == "" {
			return errTooOld
		}
		return nil
	})
	return out, err
}

// Recovery returns a group's plan. It is partial, because a few polls show no skip and no expiry. Each call after the
// first polls the cluster again.
func (c *Cluster) Recovery(ctx context.Context, group string) (answers.Recovery, error) {
	if c.hasPlanned {
		c.poll(ctx)
	}
	c.hasPlanned = true
	if err := c.connectionError(); err != nil {
		return answers.Recovery{}, err
	}
	return query.Recovery(c.engine.ResultUnder(*c.alerts), now(), group, plan.NoHistory)
}
