package player

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/internal/shell"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect/execute"
	"kafka-retention-exporter/protect/rollback"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/verdict/topicconfig"
)

const (
	// pollsPerNoticeCheck is how often a notice is compared while it does not change. It is a prime, so that it keeps in step
	// with no schedule.
	pollsPerNoticeCheck = 89
	// maxNoticesChecked limits the notices of one poll that are compared, because an incident may have hundreds.
	maxNoticesChecked = 3
)

// checkNoticesAgree makes the story fail if the notice of a raise contradicts a dry run of rollback, or whatif.
func (s *Story) checkNoticesAgree() {
	type notice struct {
		isSafe  bool
		message string
	}
	lastChecked := map[string]notice{}
	s.Exporter.Polled = append(s.Exporter.Polled, func(result *engine.Result) {
		if result.LastPollFailed() { // The exporter then serves an outdated notice, and rollback fails.
			return
		}
		checked := 0
		for _, raise := range result.Raises {
			now := notice{raise.Safe, raise.Message}
			isDue := now != lastChecked[raise.Topic] || result.Polls%pollsPerNoticeCheck == 0
			if !isDue || checked == maxNoticesChecked {
				continue
			}
			checked++
			lastChecked[raise.Topic] = now
			if err := s.compareNotice(raise); err != nil {
				s.Out.Fail(fmt.Errorf("at %s, the notice of %s says %q, and %w", judges.Clock(s.Elapsed()), raise.Topic, raise.Message, err))
			}
		}
	})
}

func (s *Story) compareNotice(raise raised.Raise) error {
	if notice := raise.Notice("", shell.NoLogin); writingCommand.MatchString(notice) || !strings.HasSuffix(notice, "--topic="+raise.Topic) {
		return fmt.Errorf("its alert must have no command but the dry run of rollback: %s", notice)
	}
	dryRun := s.previewRollback(rollback.Scope{Topics: model.Selection{raise.Topic}})
	if len(dryRun.Topics) != 1 {
		return fmt.Errorf("rollback does not list the topic: %v", dryRun.Errors)
	}
	outcome := dryRun.Topics[0]
	switch isPlanned := outcome.Status == execute.Planned; {
	case raise.Safe && !isPlanned:
		return fmt.Errorf("rollback refuses: %s", outcome.Detail())
	case !raise.Safe && isPlanned:
		return errors.New("rollback plans the restore")
	case !raise.Safe && hasLoweringCommand(raise):
		return errors.New("it has a command that lowers the limit")
	case !raise.Safe:
		return nil
	}
	var oldLimits []string
	for i, key := range topicconfig.Keys() {
		if limit := outcome.Limits[i]; limit.Raised {
			oldLimits = append(oldLimits, fmt.Sprintf("%s=%d", key, limit.Old.Value))
		}
	}
	if answer := s.WhatIf(raise.Topic, oldLimits...); answer.Exit == answers.ExitRisk {
		return fmt.Errorf("whatif predicts a loss under %v: %+v", oldLimits, answer.Topics[0].Losing)
	}
	return nil
}

// writingCommand matches Kafka's tools, a value to set, and a rollback that is no dry run.
var writingCommand = regexp.MustCompile(`kafka-[a-z-]+\.sh|retention\.(ms|bytes)=|--execute`)

// hasLoweringCommand reports whether a raise has Kafka's command or a patch for Strimzi.
func hasLoweringCommand(raise raised.Raise) bool {
	return !raise.Command.IsEmpty() || raise.Strimzi != "" || strings.Contains(raise.Message, "kafka-configs") || strings.Contains(raise.Message, "--execute")
}
