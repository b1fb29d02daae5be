package random

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/test/stories/player"
)

// askAboutPullRequest applies the pull request after an all-clear. Otherwise it returns the text of the refusal. The author
// at once accepts what the change is meant to do, which is never a loss for the suspect.
func (r *loweringRun) askAboutPullRequest() (refusal string, _ error) {
	isHarmless := !r.mayDeleteSooner()
	arguments := r.writeFiles()
	if isHarmless {
		r.kinds = append(r.kinds, "files that delete nothing sooner")
		if r.pullRequest.asksAboutOutage {
			arguments = append(arguments, "--outage=1d")
		}
	}
	refusal, err := r.askAboutFiles(arguments, r.flags)
	if err == nil && refusal != "" {
		if isHarmless {
			return "", fmt.Errorf("a pull request that deletes nothing sooner is refused: %s", refusal)
		}
		refusal, err = r.acceptIntendedLosses(arguments, refusal)
	}
	if err == nil && refusal == "" {
		r.applyPullRequest()
	}
	return refusal, err
}

// writeFiles returns the arguments that name the files.
func (r *loweringRun) writeFiles() (arguments []string) {
	after, before := r.pullRequest.format.write(&r.script, r.definedTopics())
	write := func(name, text string) {
		for _, command := range player.FileCommands(name, text) {
			r.run(command)
		}
	}
	write("after", after)
	if before == "" {
		return []string{"after"}
	}
	write("before", before)
	return []string{"after", "--before-file=before"}
}

func (r *loweringRun) askAboutFiles(arguments, flags []string) (refusal string, _ error) {
	arguments = slices.Concat(arguments, flags)
	answer, err := r.story.WhatIfFiles(arguments...)
	if err != nil {
		return "", err
	}
	return r.refusalIn(answer, "whatif-file "+strings.Join(arguments, " "))
}

// acceptIntendedLosses requires that the flags which a refusal names clear it. It keeps only those that the author means: for a
// topic without a reader, and for the known readers of a deleted topic. It returns what is still refused then.
func (r *loweringRun) acceptIntendedLosses(arguments []string, refusal string) (remaining string, _ error) {
	named := r.flagsIn(refusal)
	if len(named) == 0 {
		return "", errors.New("the refusal names no flag that clears it: " + refusal)
	}
	remaining, err := r.askAboutFiles(arguments, slices.Concat(r.flags, named))
	if err != nil {
		return "", err
	}
	if remaining != "" {
		return "", fmt.Errorf("the refusal names %v, and those do not clear it: %s", named, remaining)
	}
	r.kinds = append(r.kinds, "refusals that their flags clear")

	deletesOrders := slices.ContainsFunc(r.pullRequest.definitions, func(d *definition) bool { return d.topic == "orders" && d.deletesTopic() })
	flagsBefore := len(r.flags)
	for _, flag := range named {
		if group, isAboutGroup := strings.CutPrefix(flag, player.AcceptLossFlag); !isAboutGroup {
			r.flags = append(r.flags, flag)
			r.kinds = append(r.kinds, "topics that need --accept-no-reader")
		} else if deletesOrders && group != r.suspect {
			r.acceptLoss(group)
		}
	}
	if len(r.flags) == flagsBefore {
		return refusal, nil
	}
	return r.askAboutFiles(arguments, r.flags)
}

var acceptingFlag = regexp.MustCompile(`--accept-(loss|no-reader)=[a-z][\w-]*`)

// flagForEach is how a refusal names the flags of many groups.
const flagForEach = "--accept-loss=GROUP for each group"

// flagsIn returns the flags that a refusal names. It leaves out that for stuckGroup, from which the pull request takes nothing.
func (r *loweringRun) flagsIn(refusal string) []string {
	flags := acceptingFlag.FindAllString(refusal, -1)
	for _, group := range r.groups {
		if strings.Contains(refusal, flagForEach) && strings.Contains(refusal, group) {
			flags = append(flags, player.AcceptLossFlag+group)
		}
	}
	flags = slices.DeleteFunc(flags, func(flag string) bool { return flag == player.AcceptLossFlag+stuckGroup })
	return slices.Compact(slices.Sorted(slices.Values(flags)))
}
