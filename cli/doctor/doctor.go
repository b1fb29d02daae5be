// Package doctor checks step by step whether the exporter can work with a configuration, and says
// how to fix what fails. It changes nothing on the cluster and joins no group.
package doctor

import (
	"context"
	"regexp"
	"time"

	"kafka-retention-exporter/cli/command"
	"kafka-retention-exporter/collector"
	"kafka-retention-exporter/connection/diagnosis"
	"kafka-retention-exporter/protect/policy"
	"kafka-retention-exporter/verdict/alertconfig"
)

// maxNames limits a list of names in a message.
const maxNames = 10

// Config selects what to examine.
type Config struct {
	Cluster        collector.Config // as the exporter would use it
	ClockTolerance time.Duration
	User           string               // the SASL user name, for the commands that grant ACLs
	Policy         *policy.Policy       // adds the checks for protect, unless it is nil
	Alerts         alertconfig.Settings // its required groups are looked for
	State          *diagnosis.Result    // the check of the state file, which needs no cluster; may be nil
	// LookupHost replaces the system's resolver in tests, together with Cluster.Dial.
	LookupHost func(ctx context.Context, host string) ([]string, error)
}

// Run examines the cluster. It returns an error only if c is invalid or ctx ends.
func Run(ctx context.Context, c Config) (Report, error) {
	prober, err := collector.NewProber(c.Cluster)
	if err != nil {
		return Report{}, err
	}
	if c.LookupHost != nil {
		prober.LookupHost = c.LookupHost
	}
	results, working := checkBootstrap(ctx, prober, c.Cluster.Brokers)
	if len(working) == 0 {
		return c.newReport(results, nil), ctx.Err()
	}
	advertised, usable := checkAdvertised(ctx, prober, working)
	results = append(results, advertised...)
	if !usable {
		return c.newReport(results, nil), ctx.Err()
	}

	cluster, err := command.Look(ctx, wholeCluster(c.Cluster), c.ClockTolerance, nil)
	if err != nil {
		return Report{}, err
	}
	defer cluster.Close()
	snap, forecasts := cluster.Result()
	if !snap.Reached {
		return c.newReport(append(results, checkPoll(snap, c.Cluster, true)...), nil), ctx.Err()
	}
	acls := aclCheck{prober: prober, config: c, endpoint: working[0], snap: snap}
	summary := cluster.Coverage()
	results = append(results, checkPoll(snap, c.Cluster, summary.TimedOut)...)
	results = append(results, describeLogDirs(snap)...)
	results = append(results, acls.run(ctx)...)
	results = append(results, describePlatform(snap)...)
	results = append(results, describeForecasts(snap, summary)...)
	results = append(results, checkOverrides(snap, c.Alerts)...)
	if c.Policy != nil {
		more, err := checkProtect(ctx, c, newGrantee(c, working[0]), snap, forecasts, results)
		if err != nil {
			return Report{}, err
		}
		results = append(results, more...)
	}
	return c.newReport(results, &summary), ctx.Err()
}

// wholeCluster widens a shard's or sidecar's configuration. The exporters' own group stays unwatched.
func wholeCluster(c collector.Config) collector.Config {
	if c.DivisionGroup != "" {
		pattern := "^" + regexp.QuoteMeta(c.DivisionGroup) + "$"
		if c.GroupExclude != nil {
			pattern += "|" + c.GroupExclude.String()
		}
		if exclude, err := regexp.Compile(pattern); err == nil { // fails for invalid UTF-8
			c.GroupExclude = exclude
		}
	}
	c.DivisionGroup, c.AllLeaders = "", true
	return c
}

func passed(step diagnosis.Step, message string) diagnosis.Result {
	return diagnosis.Result{Step: step, Status: diagnosis.OK, Message: message}
}

func warning(step diagnosis.Step, cause diagnosis.Cause, message, fix string) diagnosis.Result {
	return diagnosis.Result{Step: step, Status: diagnosis.Warning, Cause: cause, Message: message, Fix: fix}
}

func failure(step diagnosis.Step, cause diagnosis.Cause, message, fix string) diagnosis.Result {
	return diagnosis.Result{Step: step, Status: diagnosis.Failed, Cause: cause, Message: message, Fix: fix}
}
