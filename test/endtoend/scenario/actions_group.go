package scenario

import (
	"context"
	"errors"
	"time"
)

// groupAction makes a an action on the named group.
func groupAction(name string, a Action, do func(context.Context, *group) error) Action {
	a.group = name
	a.do = func(ctx context.Context, p *runner) error {
		g, err := p.group(name)
		if err == nil {
			err = do(ctx, g)
		}
		return err
	}
	return a
}

// ConsumeAt sets a group's consumption rate in records per second. At 0 it stalls but keeps its members.
func ConsumeAt(name string, rate float64) Action {
	return groupAction(name, Action{name: "set rate of " + name, kind: ConsumptionRateChanged, resumes: rate > 0}, func(_ context.Context, g *group) error {
		g.setRate(rate)
		return nil
	})
}

// Leave shuts a group's clients down cleanly.
func Leave(name string) Action {
	return groupAction(name, Action{name: "stop " + name, kind: MembersChanged}, func(_ context.Context, g *group) error {
		g.leave()
		return nil
	})
}

// Kill stops a group's clients without letting them leave the group.
func Kill(name string) Action {
	return groupAction(name, Action{name: "kill " + name, kind: MembersChanged}, func(_ context.Context, g *group) error {
		g.kill()
		return nil
	})
}

// Join starts the clients of a group that has none.
func Join(name string) Action {
	return groupAction(name, Action{name: "start " + name, kind: MembersChanged, resumes: true}, func(_ context.Context, g *group) error {
		g.join()
		return nil
	})
}

// Roll restarts a group's members one at a time. Each is down for away.
func Roll(name string, away time.Duration) Action {
	return groupAction(name, Action{name: "restart " + name, kind: MembersChanged}, func(ctx context.Context, g *group) error {
		return g.roll(ctx, away)
	})
}

// Reset commits the log end or the log start for a memberless group.
func Reset(name string, toEnd bool) Action {
	return groupAction(name, Action{name: "reset " + name, kind: PositionReset}, func(ctx context.Context, g *group) error {
		g.runner.topic.RLock()
		defer g.runner.topic.RUnlock()
		log, ok := g.runner.truth.Last(g.key())
		if !ok {
			return errors.New("the log has not been sampled yet")
		}
		at := log.Start
		if toEnd {
			at = log.End
		}
		g.seek(at)
		return g.commit(ctx)
	})
}
