package doctor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/admin"
	"kafka-retention-exporter/verdict/topicconfig"
)

// topicsPerBatch topics are validated within one deadline.
const topicsPerBatch = 50

// topicFaults collects topics by what is wrong with them, so that each fault is reported once.
type topicFaults struct {
	denied  map[acl.ACL][]string
	results map[diagnosis.Result][]string // without a subject
	order   []diagnosis.Result
}

func (f *topicFaults) add(r diagnosis.Result, topics ...string) {
	if f.results[r] == nil {
		f.order = append(f.order, r)
	}
	f.results[r] = append(f.results[r], topics...)
}

// addError adds a missing ACL, or else r with the error's text.
func (f *topicFaults) addError(err error, r diagnosis.Result, topics ...string) {
	if denied, ok := errors.AsType[*admin.DeniedError](err); ok {
		f.denied[denied.ACL] = append(f.denied[denied.ACL], topics...)
		return
	}
	r.Message += err.Error()
	f.add(r, topics...)
}

// checkTopics asks the brokers whether they would raise each named topic to its caps.
func (p *protectCheck) checkTopics(ctx context.Context) {
	faults := &topicFaults{denied: map[acl.ACL][]string{}, results: map[diagnosis.Result][]string{}}
	suited := slices.DeleteFunc(p.namedTopics(), func(topic string) bool {
		why := protect.Obstacle(p.snap, p.Policy, topic)
		if why != "" {
			faults.add(warning(diagnosis.Protect, diagnosis.NotRaised, why, ""), topic)
		}
		return why != ""
	})
	for topics := range slices.Chunk(suited, topicsPerBatch) {
		p.checkBatch(ctx, topics, faults)
	}
	for _, r := range faults.order {
		r.Subject = human.List(faults.results[r], maxNames)
		p.add(r)
	}
	for _, a := range append(acl.All(), acl.AlterTopics) {
		if topics := faults.denied[a]; topics != nil {
			p.addDenied(a, topics...)
		}
	}
}

func (p *protectCheck) checkBatch(ctx context.Context, topics []string, faults *topicFaults) {
	ctx, cancel := p.limit(ctx)
	defer cancel()
	descriptions, changes := p.client.Describe(ctx, topics), map[string]map[topicconfig.Key]topicconfig.Setting{}
	for _, topic := range topics {
		d := descriptions[topic]
		if d.Err != nil {
			faults.addError(d.Err, failure(diagnosis.Protect, diagnosis.NotRaised, "its config cannot be read: ", ""), topic)
		}
		caps, room := p.caps(topic, d)
		for key, config := range firstReplica(d) {
			if _, hasCap := caps[key]; !hasCap && key.Normalize(config.Value) != topicconfig.Unlimited {
				faults.add(warning(diagnosis.Protect, diagnosis.NotRaised, "Its "+string(key)+" is not raised, so a raise keeps only the records within that limit.",
					"Add "+protect.CapName(key)+" to its rule."), topic)
			}
		}
		switch {
		case room || p.extended[topic] != nil:
			changes[topic] = caps
		case len(caps) == 0:
			faults.add(passed(diagnosis.Protect, "no retention limit, so nothing to raise"), topic)
		default:
			faults.add(warning(diagnosis.Protect, diagnosis.NotRaised, "It is not raised, because it is already at its caps or above: "+limitsText(caps)+".", "Raise the caps in the policy."), topic)
		}
	}
	refusals := p.client.Validate(ctx, changes)
	for _, topic := range slices.Sorted(maps.Keys(changes)) {
		if err := refusals[topic]; err != nil {
			faults.addError(err, failure(diagnosis.Protect, diagnosis.ChangeRefused, "a raise to the caps fails: ",
				"If the brokers' alter.config.policy.class.name refuses it, lower the caps or have that policy changed."), topic)
		} else {
			faults.add(passed(diagnosis.Protect, "the brokers would accept a raise to the caps"), topic)
		}
	}
	maps.DeleteFunc(changes, func(topic string, _ map[topicconfig.Key]topicconfig.Setting) bool { return refusals[topic] != nil })
	p.checkRestores(ctx, changes, descriptions, faults)
	p.checkDisks(ctx, topics, faults)
}

// checkRestores asks the brokers whether they would undo some raises.
func (p *protectCheck) checkRestores(ctx context.Context, raises map[string]raised.Originals, descriptions map[string]protect.Description, faults *topicFaults) {
	restores, untested := map[string]raised.Originals{}, map[string]bool{}
	for topic, caps := range raises {
		restores[topic] = raised.Originals{}
		for key := range caps {
			present := firstReplica(descriptions[topic])[key].Setting
			original, raised := p.extended[topic][key]
			if !raised {
				original = present
			}
			restores[topic][key], untested[topic] = original, untested[topic] || present.Inherited()
		}
	}
	refusals := p.client.Validate(ctx, restores)
	for _, topic := range slices.Sorted(maps.Keys(restores)) {
		switch err := refusals[topic]; {
		case err != nil:
			faults.addError(err, failure(diagnosis.Protect, diagnosis.ChangeRefused, "the restore fails: ",
				"The brokers' alter.config.policy.class.name must accept the original value, and a null value for a deleted override."), topic)
		case untested[topic]:
			faults.add(diagnosis.Result{
				Step: diagnosis.Protect, Status: diagnosis.Skipped,
				Message: "not fully tested: the restore, because brokers show the deletion of an override to their policy only if it exists",
				Fix:     "If the brokers have an alter.config.policy.class.name, set the present limits on the topic.",
			}, topic)
		default:
			faults.add(passed(diagnosis.Protect, "the brokers would accept the restore"), topic)
		}
	}
}

// firstReplica returns nil if no replica responded.
func firstReplica(d protect.Description) map[topicconfig.Key]protect.Config {
	if len(d.Replicas) == 0 {
		return nil
	}
	return d.Replicas[slices.Min(slices.Collect(maps.Keys(d.Replicas)))]
}

func limitsText(limits map[topicconfig.Key]topicconfig.Setting) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(limits)) {
		parts = append(parts, string(key)+" is "+key.Format(limits[key].Value))
	}
	return strings.Join(parts, " and ")
}

// checkDisks finds the topics with a replica on a file system that has no space for an extension.
func (p *protectCheck) checkDisks(ctx context.Context, topics []string, faults *topicFaults) {
	dirs, err := p.client.LogDirs(ctx, topics)
	if err != nil {
		faults.addError(err, failure(diagnosis.Protect, diagnosis.NotRaised, "a topic is not raised while the disk space of a replica is unknown: ", ""), topics...)
	}
	for _, dir := range dirs {
		if float64(dir.Usable) >= p.Policy.MinFree*float64(dir.Total) {
			continue
		}
		hosted := map[string]bool{}
		for partition := range dir.Sizes {
			hosted[partition.Topic] = true
		}
		why := fmt.Sprintf("It is not raised, because broker %d (%s) has %d%% of free space, and min_free is %.3g%%.",
			dir.Broker, dir.Path, int(100*float64(dir.Usable)/float64(dir.Total)), 100*p.Policy.MinFree)
		for _, topic := range topics {
			if hosted[topic] {
				faults.add(warning(diagnosis.Protect, diagnosis.NotRaised, why, "Add or free disk space, or lower min_free."), topic)
			}
		}
	}
}

// caps returns the highest values that protect would write, and whether one is above the present value. Without a
// description, every cap counts.
func (p *protectCheck) caps(topic string, d protect.Description) (caps map[topicconfig.Key]topicconfig.Setting, room bool) {
	present := firstReplica(d)
	caps = map[topicconfig.Key]topicconfig.Setting{}
	for _, rule := range p.Policy.Rules {
		for key, limit := range map[topicconfig.Key]int64{topicconfig.RetentionMs: int64(rule.Caps.Age), topicconfig.RetentionBytes: int64(rule.Caps.Size)} {
			if value := present[key].Value; limit > 0 && value >= 0 && rule.Topic.MatchString(topic) {
				caps[key] = topicconfig.Setting{Value: max(caps[key].Value, limit-1, value), Source: model.SourceTopic}
				room = room || limit-1 > value
			}
		}
	}
	return caps, room
}
