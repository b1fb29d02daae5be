package world

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"time"

	"kafka-retention-exporter/protect/policy"
)

const policyFile = `
dry_run: false
rules:
  - {topic: orders, group: exports, max_retention_ms: 4m, max_duration: 10m, release_after: 10s}
`

// protectedScripts has no group that stays behind, which would keep the extension from ending. The stalled group never
// resets its offset, so it catches up only if it has lost nothing.
func protectedScripts() []script {
	return []script{
		{group: "billing", phases: []phase{{duration: time.Hour, speed: fast}}},
		{group: "exports", initialLag: 15 * time.Second, phases: []phase{
			{duration: 70 * time.Second, speed: 0},
			{duration: 30 * time.Second, speed: fast},
		}},
	}
}

// BeginProtected is like [Begin], with two groups and an exporter that runs protect for the one that stalls.
func BeginProtected(ctx context.Context, listener net.Listener, logger *slog.Logger) (*World, error) {
	rules, err := policy.Decode([]byte(policyFile))
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	// The disk budget needs the size of every replica, and fakebroker has only those of leaders.
	w, err := begin(ctx, listener, logger, setup{brokers: 1, groups: protectedScripts(), rules: rules})
	if err != nil {
		return nil, err
	}
	if err := w.cluster.CreateTopic(ctx, rules.StateTopic, 1, map[string]string{"cleanup.policy": "compact"}); err != nil {
		return nil, errors.Join(err, listener.Close(), w.close())
	}
	return w, nil
}
