package integration

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"testing"
	"time"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/query/report"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/helpers/wait"
)

// At the log's mean rate, retention.bytes keeps two and a half days. The producer now writes twenty times as much, so every
// output must promise about three hours.
func TestOutageFollowsARiseInTraffic(t *testing.T) {
	tier.Full(t)
	const (
		recordSize = 2000
		interval   = 200 * time.Millisecond // This is the time between two records after the rise.
		truth      = 3 * time.Hour
	)
	c := shared(t)
	ctx, topic, group := c.Context(waitTimeout), c.Name("orders"), c.Name("billing")
	limit := strconv.Itoa(int(truth/interval) * recordSize)
	c.Must(c.CreateTopic(ctx, kafkatest.Topic{Name: topic, Configs: map[string]string{"retention.ms": "-1", "retention.bytes": limit}}))
	var past []time.Time
	for at := time.Now().Add(-6 * time.Hour); at.Before(time.Now()); at = at.Add(20 * interval) {
		past = append(past, at)
	}
	_, err := c.Produce(ctx, topic, 0, recordSize, past...)
	c.Must(err)
	produceEvery(t, c, topic, interval, recordSize)
	exporter := startExporter(t, c)

	get := func(path string, into any) error {
		body, _ := exporter.Get(path)
		return json.Unmarshal(body, into)
	}
	wait.NoError(t, waitTimeout, func() error {
		ends, err := c.Admin().ListEndOffsets(ctx, topic)
		c.Must(err)
		c.Must(c.Commit(ctx, group, topic, 0, ends[topic][0].Offset))
		var team report.Report
		var plan answers.OutagePlan
		var trial answers.WhatIf
		err = errors.Join(get("/api/v1/report", &team), get("/api/v1/plan?outage=1d", &plan), get("/api/v1/whatif?set=retention.ms=-1&topic="+topic, &trial))
		if err != nil || len(team.Groups) == 0 || len(plan.Topics) == 0 || len(trial.Topics) == 0 || trial.Topics[0].Survives == nil {
			return errors.Join(errors.New("an output lacks the group"), err)
		}
		promised := map[string]answers.Number{"report": team.Groups[0].SurvivesMs, "plan": plan.Topics[0].SurvivesMs, "whatif": trial.Topics[0].Survives.BeforeMs}
		for output, ms := range promised {
			if outage := time.Duration(ms.Or(0)) * time.Millisecond; outage < truth*8/10 || outage > truth*11/10 {
				return fmt.Errorf("%s promises %v, and the limit keeps %v", output, outage, truth)
			}
		}
		if plan.Exit != answers.ExitRisk {
			return fmt.Errorf("plan --outage=1d exits with %d", plan.Exit)
		}
		t.Logf("promised: %v", promised)
		return nil
	})
}
