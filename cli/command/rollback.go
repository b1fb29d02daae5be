package command

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query/answers"
)

// rollbackRoute answers with 404 and a reason for a group or a topic that the exporter does not watch.
const rollbackRoute = "rollback"

// errJudgesByGuesses refuses an exporter before 0.15.0, which ignores accept_loss and can approve the deletion of unread records.
var errJudgesByGuesses = errors.New("the exporter is too old for this command; upgrade it, and keep its state file, which has the old limits")

// Raises returns the exporter's raises in a scope.
func (r Running) Raises(ctx context.Context, scope rollback.Scope) (rollback.Raises, error) {
	params := url.Values{"topic": scope.Topics, "unjudged": scope.Unjudged, "accept_loss": scope.AcceptLoss}
	if scope.Group != "" {
		params.Set("group", scope.Group)
	}
	var out answers.Rollback
	err := r.request(ctx, rollbackRoute, params, func(res *http.Response) error {
		if err := (target{result: &out}).decode(res); err != nil {
			return err
		}
		if !out.PollStarted.IsKnown() || !out.Now.IsKnown() || out.Topics == nil {
			return errNotAnExporter
		}
		if out.EndlessRebalances == nil {
			return errJudgesByGuesses
		}
		return nil
	})
	return out.Raises(), err
}
