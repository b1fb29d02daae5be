package scenario

import (
	"math"
	"time"
)

// Rule is the retention limit that applies to a scenario.
type Rule int

// The rules; ByNone is a topic on which retention deletes nothing.
const (
	ByTime Rule = iota + 1
	BySize
	ByBoth
	ByNone
)

// String names the rule in tables.
func (r Rule) String() string {
	return map[Rule]string{ByTime: "time", BySize: "size", ByBoth: "both", ByNone: "none"}[r]
}

// Scenario is the script for one single-partition topic.
type Scenario struct {
	Name      string // also the topic name
	Rule      Rule
	Retention time.Duration     // nominal record lifetime, to which tolerances are relative
	Configs   map[string]string // of the topic
	History   time.Duration     // age of the oldest initial record; 0 for an empty topic
	Producer  Producer
	Groups    []Group
	Events    []Event
}

// Producer appends one batch per tick. It also writes the History.
type Producer struct {
	Every time.Duration
	Size  int           // bytes of the value
	Late  time.Duration // how far timestamps lag behind the clock
	// Count returns the records in a tick, given the time since Set was called (negative for
	// History). If nil, each tick has one.
	Count         func(at time.Duration) int
	Transactional bool // one transaction per tick
}

func (p Producer) count(at time.Duration) int {
	if p.Count == nil {
		return 1
	}
	return p.Count(at)
}

// Kind is how a group commits.
type Kind int

// A Memberless group only commits. Classic and Consumer (KIP-848) groups have members that fetch.
const (
	Memberless Kind = iota + 1
	Classic
	Consumer
)

// Group is a consumer group on the scenario's topic. Its name in the cluster is unique to the scenario.
type Group struct {
	Name            string
	Kind            Kind
	Behind          time.Duration // initial lag in time
	ConsumptionRate float64       // records per second; 0 is stopped, Keep is unlimited
	Every           time.Duration // commit interval
	Silent          bool          // never commits
	// Members is the number of clients (default 1); one of them owns the partition. Cooperative
	// selects cooperative rebalancing for a classic group.
	Members     int
	Cooperative bool
	// Runs, if set, reports whether a memberless group is consuming, given the time since Set was
	// called.
	Runs func(at time.Duration) bool
	// ToEnd makes a memberless group reset to the log end after a loss, instead of the log start.
	ToEnd bool
	// Stuck is how long a memberless group waits before that reset, like a consumer with
	// auto.offset.reset=none that needs an operator.
	Stuck time.Duration
	// Loses is true if the script should make the group lose records.
	Loses bool
	// Healthy is true if the group keeps up, so that no imminent loss may be forecast.
	Healthy bool
}

// Keep is the consumption rate of a group that always keeps up.
const Keep = math.MaxFloat64

// Event is an action at a time after the start.
type Event struct {
	At     time.Duration
	Action Action
}

// Pair names a group on a scenario's partition 0.
type Pair struct {
	Group, Topic string
}

// pairOf prefixes the group name with the scenario name to make it unique.
func pairOf(s Scenario, g Group) Pair {
	return Pair{Group: s.Name + "." + g.Name, Topic: s.Name}
}
