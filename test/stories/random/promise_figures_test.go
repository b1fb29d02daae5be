package random

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
)

// The types of this file have the JSON fields that a team's script would read. A pointer is nil if its figure is unknown.

type reportFigures struct {
	Groups []struct {
		Group      string        `json:"consumergroup"`
		SurvivesMs *model.Millis `json:"survives_ms"`
		WhyUnknown string        `json:"survives_unknown"`
	} `json:"groups"`
}

type outageFigures struct {
	Exit   int            `json:"exit"`
	Topics []topicFigures `json:"topics"`
}

type topicFigures struct {
	Topic      string        `json:"topic"`
	Fit        string        `json:"fit"`
	Readers    []string      `json:"readers"`
	SurvivesMs *model.Millis `json:"survives_ms"`
	MayRead    []struct {
		Group      string        `json:"consumergroup"`
		SurvivesMs *model.Millis `json:"survives_ms"`
	} `json:"may_read"`
	Needs      []string     `json:"needs"`
	Disk       *model.Bytes `json:"bytes_now_all_replicas"`
	DiskChange *model.Bytes `json:"bytes_change_all_replicas"`
}

type whatIfFigures struct {
	Exit   int `json:"exit"`
	Topics []struct {
		Survives struct {
			BeforeMs *model.Millis `json:"before_ms"`
			AfterMs  *model.Millis `json:"after_ms"`
		} `json:"survives"`
	} `json:"topics"`
}

type planFigures struct {
	Topics []struct {
		OnDisk     model.Bytes `json:"bytes_on_disk_all_replicas"`
		Incomplete bool        `json:"incomplete"`
	} `json:"topics"`
}

// reportFilters each hide a topic of the group that reads both. The first hides nothing.
var reportFilters = []string{"", "owner=shop", "owner=finance", "topic=payments", "q=orders"}

// figures has all that a team has read.
type figures struct {
	reports []reportFigures // by reportFilters
	outage  outageFigures
	whatIf  whatIfFigures
	plan    planFigures
}

func readFigures(s *promiseScript, story *player.Story) (f figures) {
	decode := func(answer, into any) {
		text, err := json.Marshal(answer)
		story.Out.Fail(err)
		story.Out.Fail(json.Unmarshal(text, into))
	}
	f.reports = make([]reportFigures, len(reportFilters))
	for i, filter := range reportFilters {
		params, err := url.ParseQuery(filter)
		story.Out.Fail(err)
		answer, err := story.Report(params)
		story.Out.Fail(err)
		decode(answer, &f.reports[i])
	}
	decode(story.PlanOutage(s.outage), &f.outage)
	decode(story.WhatIf("orders", append([]string{"--outage=" + judges.Clock(s.outage)}, s.proposal...)...), &f.whatIf)
	decode(story.PlanTopic("orders", s.proposal...), &f.plan)
	return f
}

// topic returns the row of a topic in plan --outage.
func (f figures) topic(name string) topicFigures {
	return f.outage.Topics[slices.IndexFunc(f.outage.Topics, func(t topicFigures) bool { return t.Topic == name })]
}

// promise says that some groups survive an outage on a topic, or on all their topics if that is empty.
type promise struct {
	source string
	groups []string
	topic  string
	outage model.Millis
	// isLongest is set if the answer says that they survive no more.
	isLongest bool
	// ignoresOffsets is set if it is only about records.
	ignoresOffsets bool
}

func (p promise) String() string {
	return fmt.Sprintf("%s promises an outage of %s", p.source, judges.Clock(p.outage))
}

func (p promise) covers(c *stoppedConsumer) bool {
	return slices.Contains(p.groups, c.Group) && (p.topic == "" || p.topic == c.Topic.Name)
}

// appendLongest adds the promise of a longest outage, unless that is unknown.
func appendLongest(to []promise, p promise, survives *model.Millis) []promise {
	if survives == nil {
		return to
	}
	p.outage, p.isLongest = *survives, true
	if isUnlimited := p.outage < 0; isUnlimited {
		p.outage = longestFuture
	}
	return append(to, p)
}

// promisesAsItIs returns those about the present configs.
func (f figures) promisesAsItIs(asked model.Millis) (all []promise) {
	for i, report := range f.reports {
		for _, g := range report.Groups {
			all = appendLongest(all, promise{source: strings.TrimSpace("report " + reportFilters[i]), groups: []string{g.Group}}, g.SurvivesMs)
		}
	}
	for _, t := range f.outage.Topics {
		all = appendLongest(all, promise{source: "plan --outage", groups: t.Readers, topic: t.Topic}, t.SurvivesMs)
		for _, may := range t.MayRead {
			all = appendLongest(all, promise{source: "plan --outage", groups: []string{may.Group}, topic: t.Topic}, may.SurvivesMs)
		}
		if f.outage.Exit == 0 {
			all = append(all, promise{source: "the exit code of plan --outage", groups: t.Readers, topic: t.Topic, outage: asked})
		}
	}
	return appendLongest(all, promise{source: "whatif", groups: f.topic("orders").Readers, topic: "orders"}, f.whatIf.Topics[0].Survives.BeforeMs)
}

// promisesOfProposal returns those about the configs after the proposed change.
func (f figures) promisesOfProposal(asked model.Millis) (all []promise) {
	readers := f.topic("orders").Readers
	if f.whatIf.Exit == 0 {
		all = append(all, promise{source: "the exit code of whatif --outage", groups: readers, topic: "orders", outage: asked})
	}
	return appendLongest(all, promise{source: "for its change, whatif", groups: readers, topic: "orders"}, f.whatIf.Topics[0].Survives.AfterMs)
}
