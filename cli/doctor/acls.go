package doctor

import (
	"context"

	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/collector/positions"
	"kafka-retention-exporter/connection/acl"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// unusedName stands for any topic or group: only a wildcard ACL covers it.
const unusedName = "_kafka-retention-exporter-doctor"

// aclCheck finds the missing ACLs. A poll alone does not show all of them: brokers silently omit
// topics and groups without Describe, and no other request is then made for those.
type aclCheck struct {
	prober   *collector.Prober
	config   Config
	endpoint diagnosis.Endpoint // a working one
	snap     *model.Snapshot
	warnings []diagnosis.Result
}

func (c *aclCheck) run(ctx context.Context) (results []diagnosis.Result) {
	missing := acl.Denied(c.snap.Problems)
	missing.AddHidden(c.snap)
	c.addUnlisted(ctx, missing, acl.DescribeTopics, len(c.snap.Topics))
	c.addUnlisted(ctx, missing, acl.DescribeGroups, c.snap.GroupsSeen)
	c.addTopicConfigs(ctx, missing)
	c.addSharding(ctx, missing)

	to := newGrantee(c.config, c.endpoint)
	for a, denial := range missing.Sorted() {
		result := to.missing(a, c.resourceName(a), denial.Names)
		if len(denial.Names) > 0 && c.resourceName(a) == wildcard && !c.denies(ctx, a, unusedName) {
			result.Fix = "Other names are allowed, so look for a Deny rule, or use --" + string(a.Resource) + ".exclude."
			result.Command = to.list(a, denial.Names[0])
		}
		results = append(results, result)
	}
	for _, p := range c.snap.Problems {
		if source := deniedConnectSource(p, c.config.Cluster); source != nil {
			results = append(results, to.on(source.Brokers).missing(acl.ReadConnectTopic, source.Topic, []string{source.Topic}))
		}
	}
	if results = append(results, c.warnings...); len(results) == 0 {
		results = append(results, passed(diagnosis.ACLs, "none is missing"))
	}
	return results
}

// denies tests one ACL. A test that fails gives a warning and counts as not denied.
func (c *aclCheck) denies(ctx context.Context, a acl.ACL, name string) bool {
	denied, err := c.prober.Denies(ctx, c.endpoint.Address, a, name)
	if err != nil {
		c.warnings = append(c.warnings, warning(diagnosis.ACLs, diagnosis.NoResponse, "could not test "+a.Name+": "+err.Error(), ""))
	}
	return denied
}

// addUnlisted adds a Describe ACL if nothing is visible for lack of it. ACLs for single names or
// prefixes may be intended, and give only a warning.
func (c *aclCheck) addUnlisted(ctx context.Context, missing acl.Missing, a acl.ACL, visible int) {
	if _, known := missing[a]; known || !c.denies(ctx, a, unusedName) {
		return
	}
	if visible == 0 {
		missing[a] = acl.Denial{}
		return
	}
	partial := newGrantee(c.config, c.endpoint).missing(a, wildcard, nil)
	partial.Status = diagnosis.Warning
	partial.Message = "granted only for some names; " + human.Count(visible, string(a.Resource)) + " visible, any others are not monitored"
	c.warnings = append(c.warnings, partial)
}

// addTopicConfigs names the topics that lack DescribeConfigs. It also tests the ACL if there are
// topics that the poll could not see, so that one round of grants is enough.
func (c *aclCheck) addTopicConfigs(ctx context.Context, missing acl.Missing) {
	if _, known := missing[acl.TopicConfigs]; known {
		var names []string
		for name, topic := range c.snap.Topics {
			if topic.Unreadable {
				names = append(names, name)
			}
		}
		missing.Add(acl.TopicConfigs, names...)
		return
	}
	example := unusedName
	if hidden := missing[acl.DescribeTopics].Names; len(hidden) > 0 {
		example = hidden[0]
	} else if len(c.snap.Topics) > 0 {
		return
	}
	if c.denies(ctx, acl.TopicConfigs, example) {
		missing[acl.TopicConfigs] = acl.Denial{}
	}
}

func (c *aclCheck) addSharding(ctx context.Context, missing acl.Missing) {
	group := c.config.Cluster.DivisionGroup
	if group == "" {
		return
	}
	if c.denies(ctx, acl.ReadShardGroup, group) {
		missing.Add(acl.ReadShardGroup, group)
	}
	if c.denies(ctx, acl.DescribeTopics, model.OffsetsTopic) { // its partitions are the shards
		missing.Add(acl.DescribeTopics, model.OffsetsTopic)
	}
}

// resourceName returns the name to grant a on. Read is never granted on a wildcard.
func (c *aclCheck) resourceName(a acl.ACL) string {
	switch a {
	case acl.ReadShardGroup:
		return c.config.Cluster.DivisionGroup
	case acl.ReadOffsetsTopic:
		return model.OffsetsTopic
	}
	return wildcard
}

// deniedConnectSource returns the Kafka Connect source whose topic p reports as denied, or nil.
func deniedConnectSource(p model.Problem, c collector.Config) *positions.Connect {
	for _, source := range c.Positions {
		if source.Name == p.Group && p.Class == model.ProblemSourceDenied {
			return source.Connect
		}
	}
	return nil
}
