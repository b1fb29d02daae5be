package cli

import (
	"context"
	"errors"
	"fmt"
	"io"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/collector/login"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/query/answers"
)

// runRelease restores the topics, prints a line for each and returns the exit code.
func runRelease(ctx context.Context, s *settings, env login.Lookup, stdout, stderr io.Writer) (exit int, err error) {
	request := s.protect
	if request.all == (request.topic != "") {
		return answers.ExitUnsure, errors.New("give either --topic=NAME or --all")
	}
	// Nothing says that the filters are those of the running instance, and a hidden group would lose records.
	if s.topics != (filter{}) || s.groups != (filter{}) {
		s.topics, s.groups = filter{}, filter{}
		fmt.Fprintf(stderr, "%s: note: the topic and group filters do not apply, because a restore affects all groups\n", program)
	}
	err = s.withController(ctx, env, stdout, stderr, func(ctx context.Context, c *protect.Controller, poll lowering.Poll) error {
		outcomes, err := c.Release(ctx, poll, request.topic, request.force)
		if err != nil {
			return fmt.Errorf("cannot use the state topic: %w", err)
		}
		if len(outcomes) == 0 && request.all {
			fmt.Fprintln(stdout, "No topic is extended.")
		} else if len(outcomes) == 0 {
			outcomes = []protect.Outcome{{Topic: request.topic, Message: "It is not extended, so there is nothing to restore."}}
		}
		for _, o := range outcomes {
			fmt.Fprintln(stdout, human.Escape(o.Topic+": "+o.Message))
			if !o.Restored {
				exit = answers.ExitRisk
			}
		}
		return nil
	})
	if err != nil {
		return answers.ExitUnsure, err
	}
	return exit, nil
}
