package doctor

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/advice/lowering"
	"kafka-retention-exporter/advice/raised"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/protect/admin"
	"kafka-retention-exporter/verdict/unread"
	"kafka-retention-exporter/verdict/wording"
)

// safeReplicas is the replication factor that the state topic should have if there are as many brokers.
const safeReplicas = 3

// protectCheck tests what protect needs beyond the exporter.
type protectCheck struct {
	Config
	client *admin.Client
	to     grantee
	snap   *model.Snapshot
	// extended has the settings that protect will restore, by topic.
	extended map[string]raised.Originals
	results  []diagnosis.Result
}

// checkProtect leaves out the missing ACLs that earlier results name.
func checkProtect(ctx context.Context, c Config, to grantee, snap *model.Snapshot, report *forecast.Report, earlier []diagnosis.Result) ([]diagnosis.Result, error) {
	connector, err := collector.NewConnector(c.Cluster)
	if err != nil {
		return nil, err
	}
	p := &protectCheck{Config: c, client: admin.New(connector, c.Policy.StateTopic), to: to, snap: snap}
	defer p.client.Close()
	if c.Policy.DryRun {
		p.add(passed(diagnosis.Protect, "the policy is a dry run; the checks are those for dry_run: false"))
	}
	if c.Cluster.DivisionGroup != "" || len(c.Cluster.LogDirs) > 0 && !c.Cluster.AllLeaders {
		p.add(failure(diagnosis.Protect, diagnosis.Sharded, "a shard or sidecar does not see all groups and partitions, so it raises nothing",
			"Run protect as an instance of its own, without --cluster.group and --no-log.dirs.all-leaders."))
	}
	p.checkStore(ctx, report)
	p.checkRules(ctx)
	p.checkTopics(ctx)
	p.checkOffsets(ctx)
	return slices.DeleteFunc(p.results, func(r diagnosis.Result) bool {
		return r.Cause == diagnosis.MissingACL && slices.ContainsFunc(earlier, func(e diagnosis.Result) bool {
			return e.Subject == r.Subject && e.Status == diagnosis.Failed
		})
	}), nil
}

func (p *protectCheck) add(r diagnosis.Result) { p.results = append(p.results, r) }

// limit bounds a few requests.
func (p *protectCheck) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, 2*p.Cluster.BrokerDeadline)
}

// addDenied reports a missing ACL with the command that grants it on these names alone.
func (p *protectCheck) addDenied(a acl.ACL, names ...string) {
	if a.Resource == acl.Cluster {
		names = nil
	}
	r := p.to.missingOn(a, names)
	r.Step = diagnosis.Protect
	p.add(r)
}

func (p *protectCheck) checkStore(ctx context.Context, report *forecast.Report) {
	ctx, cancel := p.limit(ctx)
	defer cancel()
	subject := "state topic " + p.Policy.StateTopic
	note := func(r diagnosis.Result) {
		r.Subject = subject
		p.add(r)
	}
	replicas, errs := p.client.CheckStore(ctx)
	untested := "a commit, which would fence a running instance; protect makes one at its start"
	for _, err := range errs {
		if denied, ok := errors.AsType[*admin.DeniedError](err); ok {
			p.addDenied(denied.ACL, denied.Name)
			if denied.ACL == acl.WriteTransactions {
				untested = "Write on it, which brokers check after Write on the transactional ID; and " + untested
			}
		} else if unsuited, ok := errors.AsType[*admin.StateTopicError](err); ok {
			r := failure(diagnosis.Protect, diagnosis.StateTopic, unsuited.Problem, strings.ToUpper(unsuited.Advice[:1])+unsuited.Advice[1:]+", and run doctor again.")
			r.Command = unsuited.Command(p.to.connection())
			note(r)
		} else {
			note(failure(diagnosis.Protect, diagnosis.StateTopic, err.Error(), ""))
		}
	}
	if len(errs) == 0 {
		note(passed(diagnosis.Protect, "compacted, one partition, readable; the ACLs allow transactions on it"))
	}
	if want := min(safeReplicas, len(p.snap.Brokers)); replicas > 0 && replicas < want {
		note(warning(diagnosis.Protect, diagnosis.StateTopic, fmt.Sprintf("its replication factor is %d; while it is offline, nothing is raised or restored", replicas),
			fmt.Sprintf("Give it %d replicas with kafka-reassign-partitions.sh.", want)))
	}
	note(diagnosis.Result{Step: diagnosis.Protect, Status: diagnosis.Skipped, Message: "not tested: " + untested})

	controller := protect.Controller{Policy: p.Policy, Cluster: p.client, Store: p.client, Instance: "doctor", Clock: time.Now}
	p.addExtensions(controller.Inspect(ctx, lowering.Poll{Snapshot: p.snap, Report: report, Predictor: noForecasts{}, Readers: &unread.Requirements{}}))
}

// noForecasts is enough to list the extensions.
type noForecasts struct{}

func (noForecasts) ReportUnder(string, model.Millis, model.Bytes, func(string, string) bool, model.Instant) *forecast.TopicReport {
	return nil
}

func (p *protectCheck) addExtensions(status *protect.Status) {
	p.extended = status.Originals()
	var extensions []string
	for _, t := range status.Topics {
		if t.Extended {
			extensions = append(extensions, t.Topic+" until "+wording.Timestamp(t.End))
		}
	}
	if len(extensions) > 0 {
		p.add(passed(diagnosis.Protect, "extended: "+strings.Join(extensions, ", ")+"; see protect status"))
	} else if status.StateKnown {
		p.add(passed(diagnosis.Protect, "no topic is extended"))
	}
	for _, problem := range status.Problems {
		r := failure(diagnosis.Protect, diagnosis.NoController, problem.Message, "")
		r.Subject = problem.Topic
		switch {
		case problem.Reason == protect.NoController:
			p.add(r)
		case problem.Reason == protect.StateTopic && problem.Topic == "" && status.StateErr == "":
			p.add(warning(diagnosis.Protect, diagnosis.StateTopic, problem.Message, ""))
		case problem.Reason == protect.StateTopic && problem.Topic != "":
			r.Cause, r.Fix = diagnosis.InvalidRecord, "Use the release that wrote it, or set the topic's retention yourself and write a tombstone for the key topic/"+problem.Topic+"."
			p.add(r)
		}
	}
}

// checkRules finds the rules that protect nothing, or less than they name.
func (p *protectCheck) checkRules(ctx context.Context) {
	ctx, cancel := p.limit(ctx)
	defer cancel()
	filtered, err := p.client.Topics(ctx)
	if err != nil {
		p.add(warning(diagnosis.Protect, diagnosis.NoResponse, "could not list the topics that the filters exclude: "+err.Error(), ""))
	}
	include, exclude := p.Cluster.TopicInclude, p.Cluster.TopicExclude
	filtered = slices.DeleteFunc(filtered, func(topic string) bool {
		return !p.Policy.MatchesTopic(topic) || (include == nil || include.MatchString(topic)) && (exclude == nil || !exclude.MatchString(topic))
	})
	unwatched := slices.DeleteFunc(slices.Clone(p.snap.GroupsUnwatched), func(group string) bool { return group == p.Cluster.DivisionGroup })
	topics, groups := p.namedTopics(), slices.Sorted(maps.Keys(p.snap.Groups))
	for i, rule := range p.Policy.Rules {
		for _, side := range []struct {
			noun              string
			matches           func(string) bool
			watched, filtered []string
		}{{"topic", rule.Topic.MatchString, topics, filtered}, {"group", rule.Group.MatchString, groups, unwatched}} {
			var r diagnosis.Result
			hidden := slices.DeleteFunc(slices.Clone(side.filtered), func(name string) bool { return !side.matches(name) })
			switch {
			case len(hidden) > 0:
				r = warning(diagnosis.Protect, diagnosis.Filtered, "does not apply to "+human.List(hidden, maxNames)+", which the "+side.noun+" filters exclude",
					fmt.Sprintf("Change --%[1]s.include or --%[1]s.exclude. A restore does not wait for what is not watched.", side.noun))
			case !slices.ContainsFunc(side.watched, side.matches):
				r = warning(diagnosis.Protect, diagnosis.NoMatch, "matches no watched "+side.noun, "Check the spelling; a pattern must match the whole name.")
			default:
				continue
			}
			r.Subject = fmt.Sprint("rule ", i+1)
			p.add(r)
		}
	}
}

func (p *protectCheck) namedTopics() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.snap.Topics)), func(topic string) bool { return !p.Policy.MatchesTopic(topic) })
}
