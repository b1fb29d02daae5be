package page

import (
	"fmt"

	"kafka-retention-exporter/model"
)

func settings(age model.Millis, size model.Bytes, segment model.Millis) model.Settings {
	s := model.DefaultSettings()
	s.RetentionMs, s.RetentionBytes, s.SegmentMs = age, size, segment
	s.RetentionMsSource = model.SourceTopic
	return s
}

// threePairs has one slow group, one stalled group and one that keeps up.
func threePairs() *cluster {
	return &cluster{
		topics: map[string]topic{
			"orders":   {partitions: 1, perSecond: 40, recordSize: 900, settings: settings(day, -1, hour)},
			"payments": {partitions: 1, perSecond: 12, recordSize: 1400, settings: settings(3*day, 3<<30, 2*hour)},
		},
		groups: map[string][]consumer{
			"search-index": {{topic: "orders", behind: 22*hour + 20*60_000, speed: 0.45, state: "Stable"}},
			"fraud-report": {{topic: "payments", behind: 31 * hour, state: "Stable"}},
			"billing":      {{topic: "payments", behind: 2000, speed: 1, state: "Stable"}},
		},
		overrides: "overrides: [{group: 'billing|fraud-.*', owner: payments}, {group: 'search-.*', owner: search}]",
	}
}

// manyPairs has 10,000 pairs, a few of them at risk.
func manyPairs() *cluster {
	c := &cluster{topics: map[string]topic{}, groups: map[string][]consumer{}}
	topics := []string{"orders", "payments", "shipments", "stock-levels", "price-changes", "page-views", "sessions", "mail-events", "audit-log", "telemetry"}
	teams := []string{"billing", "search", "fraud", "reports", "archive", "mail", "forecast", "export", "profile", "support"}
	tasks := []string{"writer", "index", "cache", "enrich", "score", "notify", "sync", "copy", "daily", "replay"}
	for i, name := range topics {
		c.topics[name] = topic{partitions: 10, perSecond: float64(5 + 7*i), recordSize: 700, settings: settings(day*model.Millis(1+i%3), -1, hour)}
	}
	for i, team := range teams {
		for j, task := range tasks {
			group := team + "-" + task
			for k, name := range topics {
				c.groups[group] = append(c.groups[group], consumerFor(name, i, j, k))
			}
		}
	}
	return c
}

func consumerFor(topic string, i, j, k int) consumer {
	r := consumer{topic: topic, behind: 2000, speed: 1, state: "Stable"}
	switch n := i*100 + j*10 + k; {
	case n == 731:
		r.behind, r.speed, r.spread = 44*hour, 0.5, 10*60_000
	case n == 203:
		r.behind, r.speed, r.spread = 14*hour, 0, hour
	case n == 512:
		r.behind, r.speed, r.only = 5*day, 0, model.Known(int32(3))
	case n%97 == 5:
		r.behind, r.speed = 3*hour, 0.9
	case n%41 == 7:
		r.behind, r.speed = 20*60_000, 1.2
	}
	return r
}

// unusualNames adds group IDs with markup, invalid UTF-8 and great length.
func unusualNames() *cluster {
	c := threePairs()
	c.groups["<img src=x onerror=alert(1)>"] = []consumer{{topic: "orders", behind: 20 * hour, speed: 0.2, state: "Stable"}}
	c.groups["a\xffb"] = []consumer{{topic: "orders", behind: 3 * hour, speed: 0.2, state: "Stable"}}
	c.groups[fmt.Sprintf("%0200d", 7)] = []consumer{{topic: "orders", behind: 4 * hour, speed: 0.2, state: "Stable"}}
	return c
}

// wideTopic adds long names, a topic with 2,000 partitions and an abandoned group.
func wideTopic() *cluster {
	const clicks, changes = "prod.eu-west-1.storefront.clickstream.enriched.v2", "cdc.inventory.public.warehouse_stock_movements"
	c := threePairs()
	c.topics[clicks] = topic{partitions: 2000, perSecond: 20, recordSize: 500, settings: settings(day, -1, hour)}
	c.topics[changes] = topic{partitions: 3, perSecond: 5, recordSize: 500, settings: settings(day, -1, hour)}
	c.groups["connect-s3-sink-datalake-raw-clickstream-production"] = []consumer{{topic: clicks, behind: 2 * hour, spread: 30_000, speed: 0.5, state: "Stable"}}
	c.groups["inventory-replenishment-planner"] = []consumer{{topic: changes, behind: 9 * hour, spread: 7 * hour, speed: 0.3, state: "Stable"}}
	c.groups["console-consumer-48213"] = []consumer{{topic: changes, behind: 5 * day, state: "Empty"}}
	return c
}

const minute = model.Millis(60_000)

// shop has four topics and three groups that keep up.
func shop() *cluster {
	c := &cluster{topics: map[string]topic{}, groups: map[string][]consumer{}}
	for i, name := range []string{"orders", "payments", "refunds", "shipments"} {
		c.topics[name] = topic{partitions: 3, perSecond: float64(40 - 9*i), recordSize: 900, settings: settings(day, -1, hour)}
		c.groups["archive"] = append(c.groups["archive"], consumer{topic: name, behind: 2000, speed: 1, state: "Stable"})
	}
	c.groups["search-index"] = []consumer{{topic: "orders", behind: 2000, speed: 1, state: "Stable"}}
	c.groups["fraud-report"] = []consumer{{topic: "payments", behind: 2000, speed: 1, state: "Stable"}}
	return c
}

// shopWith adds the group billing, which reads the topics alike.
func shopWith(billing consumer, topics ...string) *cluster {
	c := shop()
	for _, name := range topics {
		billing.topic = name
		c.groups["billing"] = append(c.groups["billing"], billing)
	}
	return c
}

const connector = "connect-s3-sink-datalake-raw-clickstream-production"

// teams has a loss, a page, warnings and healthy groups, with three owners. The group archive has two, and adhoc-export none.
func teams() *cluster {
	const clicks = "prod.eu-west-1.storefront.clickstream.enriched.v2"
	c := shopWith(consumer{behind: 24*hour + 30*minute, speed: 0.1, state: "Stable", stopsAfter: minute, stoppedState: "Empty"}, "orders")
	c.topics[clicks] = topic{partitions: 12, perSecond: 200, recordSize: 500, settings: settings(day, -1, hour)}
	c.topics["audit-log"] = topic{partitions: 1, perSecond: 3, recordSize: 500, settings: settings(day, -1, 4*day)}
	c.groups["search-index"] = []consumer{{topic: "orders", behind: 22*hour + 20*minute, speed: 0.45, state: "Stable"}}
	c.groups[connector] = []consumer{{topic: clicks, behind: 15 * hour, speed: 1.2, state: "Stable"}}
	c.groups["compliance"] = []consumer{{topic: "audit-log", behind: 27 * hour, speed: 0.5, state: "Stable"}}
	c.groups["adhoc-export"] = []consumer{{topic: "shipments", behind: 2000, speed: 1, state: "Stable"}}
	c.overrides = `overrides:
- {group: 'billing|fraud-.*', owner: payments}
- {group: archive, topic: 'payments|refunds', owner: payments}
- {group: compliance, owner: data-platform, severity: warning} # It would page by its records' age.
- {group: 'archive|connect-.*', owner: data-platform}
- {group: 'search-.*', owner: search}
`
	return c
}
