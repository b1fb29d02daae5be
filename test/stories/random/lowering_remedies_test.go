package random

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// remedy is something that a refusal names, and that the operator then does.
type remedy struct {
	name  string
	words *regexp.Regexp
	// isAboutTopic is set if it applies to no group.
	isAboutTopic bool
	do           func(r *loweringRun, group string)
}

// remedies has the words by which a refusal names each remedy.
var remedies = []remedy{
	{name: "start", words: regexp.MustCompile(`\bStart (it|its|them|their|the|any|or restart)\b|recover, and start`), do: (*loweringRun).letCatchUp},
	{name: "--rewind", words: regexp.MustCompile(`recover with --rewind`), do: (*loweringRun).rewindAndStart},
	{name: "delete", words: regexp.MustCompile(`(?i)\bdelete (it|them|the group|(its|their) offsets)\b`), do: (*loweringRun).deleteOffsets},
	{name: "earliest", words: regexp.MustCompile(`auto_offset_reset: earliest`), do: (*loweringRun).declareEarliest},
	{name: "required: false", words: regexp.MustCompile(`required: false`), do: (*loweringRun).exempt},
	{name: "--accept-loss", words: regexp.MustCompile(`--accept-loss=[\w-]+`), do: (*loweringRun).acceptLoss},
	{name: "--topic", words: regexp.MustCompile(`with --topic`), isAboutTopic: true, do: (*loweringRun).nameTopic},
}

// asksForTime matches a refusal that time clears. The operator only waits if it names no remedy.
var asksForTime = regexp.MustCompile(`\bagain\b|if that lasts|release_after`)

// offer is a remedy for one group, or for the topic if the group is empty.
type offer struct {
	remedy *remedy
	group  string
}

func (o offer) String() string { return strings.TrimSpace(o.remedy.name + " " + o.group) }

// offersIn returns the remedies that a refusal names. Each is about the group that it names, or else the last before it.
func offersIn(refusal string, groups []string) (offers []offer) {
	mentions := regexp.MustCompile(`\b(`+strings.Join(groups, "|")+`)\b`).FindAllStringIndex(refusal, -1)
	for i := range remedies {
		for _, found := range remedies[i].words.FindAllStringIndex(refusal, -1) {
			o := offer{remedy: &remedies[i]}
			for _, mention := range mentions {
				if mention[0] < found[1] && !o.remedy.isAboutTopic {
					o.group = refusal[mention[0]:mention[1]]
				}
			}
			if (o.group != "" || o.remedy.isAboutTopic) && !slices.Contains(offers, o) {
				offers = append(offers, o)
			}
		}
	}
	return offers
}

// letCatchUp makes a group read all partitions of orders, much faster than records arrive.
func (r *loweringRun) letCatchUp(group string) {
	for _, command := range commandsToCatchUp(r.story.Consumer(group, "orders")) {
		r.inCluster("%s", command)
	}
}

func commandsToCatchUp(c *sim.Consumer) (commands []string) {
	name := c.Group + "/" + c.Topic.Name
	if len(c.Unnoticed) > 0 {
		commands = append(commands, "notice "+name)
	}
	if c.Turn > 0 {
		commands = append(commands, "turns "+name+" "+judges.Clock(judges.Defaults.Tick))
	}
	return append(commands, "read "+name+" 100")
}

// rewindAndStart stops all consumers of a group first, because Kafka takes no offsets for a group with members.
func (r *loweringRun) rewindAndStart(group string) {
	r.inCluster("stop %s", group)
	r.run("recover " + group + " --rewind")
	r.story.FinishTasks()
	r.inCluster("read %s 100", group)
	r.letCatchUp(group)
}

func (r *loweringRun) deleteOffsets(group string) {
	r.unneeded[group] = true
	r.inCluster("delete %s/orders", group)
}

func (r *loweringRun) declareEarliest(group string) {
	r.overrides[group] = append(r.overrides[group], "auto_offset_reset: earliest")
	r.run(r.overridesCommand())
}

func (r *loweringRun) exempt(group string) {
	r.unneeded[group] = true
	others := slices.DeleteFunc(r.overrides[group], func(setting string) bool { return setting == isRequiredSetting })
	r.overrides[group] = append(others, "required: false")
	r.run(r.overridesCommand())
}

func (r *loweringRun) acceptLoss(group string) {
	r.unneeded[group] = true
	r.flags = append(r.flags, player.AcceptLossFlag+group)
	if r.asker == byNotice { // A notice takes no flags.
		r.asker = byRollback
	}
}

func (r *loweringRun) nameTopic(string) { r.namesTopic, r.asker = true, byRollback }

const isRequiredSetting = "required: true"

// overridesCommand has an entry for each group with settings, and then the further ones.
func (s *loweringScript) overridesCommand(further ...string) string {
	var entries []string
	for _, group := range slices.Sorted(maps.Keys(s.overrides)) {
		entries = append(entries, fmt.Sprintf("{group: %s, %s}", group, strings.Join(s.overrides[group], ", ")))
	}
	return "overrides [" + strings.Join(append(entries, further...), ", ") + "]"
}
