package rollback

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/protect/execute"
)

// objection is a reason why a group fails the last look at Kafka. A refusal gives the first that applies.
type objection int

const (
	isUnjudged objection = iota
	isMovedBack
	isUnproven
	isBeforeEnd
	isPending
	isJoining
	numObjections
)

// objectionTable has the text of each objection, which takes the groups and says what clears it. mayPass is set if a commit,
// or the end of a transaction or a rebalance, can lift it while the command waits.
var objectionTable = [numObjections]struct {
	text    string
	mayPass bool
}{
	isUnjudged: {text: "Kafka has offsets or members of %s on it, which the exporter has not judged. Its filters or its ACLs may hide a group. " +
		"Run this command again once the exporter shows the group, or delete the group."},
	isMovedBack: {text: "An offset of %s has moved back or is gone since the exporter's poll." + runAgain},
	isUnproven:  {"No commit has shown that %s can keep up with it. Start the consumers, and run this command again once they have caught up.", true},
	isBeforeEnd: {"No commit has shown that %s can read the last offsets of a partition, which may be records or transaction markers. " +
		"Start the consumers, and run this command again once they have committed a newer record.", true},
	isPending: {"An open transaction holds the first offset of %s on a partition. Run this command again once that transaction has ended.", true},
	isJoining: {"Kafka does not show which topics the members of %s read, as during a rebalance. Run this command again once that has ended.", true},
}

// objections has the groups with each objection to the restore of one topic.
type objections [numObjections][]string

// leaveOut removes some groups from one objection, and returns those that had it.
func (all *objections) leaveOut(kind objection, groups []string) (had []string) {
	had = slices.DeleteFunc(slices.Clone(groups), func(group string) bool { return !slices.Contains(all[kind], group) })
	all[kind] = slices.DeleteFunc(all[kind], func(group string) bool { return slices.Contains(had, group) })
	return had
}

// excuse removes the objections that block nothing, and names them in the outcome. unsettled has the groups whose
// rebalances are endless or repeated.
func (all *objections) excuse(o *Outcome, acceptLoss, unsettled []string) {
	var givenUp []string
	for kind := range numObjections {
		givenUp = append(givenUp, all.leaveOut(kind, acceptLoss)...)
	}
	if len(givenUp) > 0 {
		o.GivesUp = append(slices.Clip(o.GivesUp), "any records that Kafka does not show as read by "+groupList(givenUp))
	}
	if named := all.leaveOut(isJoining, unsettled); len(named) > 0 {
		o.Notes = append(slices.Clip(o.Notes), "Endless or repeated rebalances hide which topics the members of "+groupList(named)+" read.")
	}
}

// refusal returns the first objection in whole sentences, or "".
func (all *objections) refusal() (refusal string, mayPass bool) {
	for kind, groups := range all {
		if len(groups) == 0 {
			continue
		}
		flag := "--accept-loss for each group"
		if groups = sortedSet(groups); len(groups) == 1 {
			flag = "--accept-loss=" + human.ShellWord(groups[0])
		}
		row := objectionTable[kind]
		return fmt.Sprintf(row.text, groupList(groups)) + " To give up the unread records instead, add " + flag + ".", row.mayPass
	}
	return "", false
}

func groupList(names []string) string {
	if names = sortedSet(names); len(names) == 1 {
		return "group " + human.Name(names[0])
	}
	return "groups " + execute.List(names)
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
