package world

import "time"

// The simulated topic keeps records for a minute instead of a week.
const (
	Topic         = "orders"
	Retention     = 60 * time.Second
	CheckInterval = 2 * time.Second
	segmentTime   = 6 * time.Second
	// history is how far the initial records are backdated. It exceeds the retention, so that the
	// first retention check deletes something.
	history       = Retention + 4*segmentTime
	batchInterval = 250 * time.Millisecond
	batchSize     = 5   // records
	recordSize    = 120 // bytes
	perSecond     = float64(batchSize) * float64(time.Second) / float64(batchInterval)
)

// script describes a group: its initial lag and a cycle of phases.
type script struct {
	group      string
	initialLag time.Duration
	phases     []phase
}

// phase is a period of constant behaviour.
type phase struct {
	duration time.Duration
	speed    float64       // records read per record produced; 0 is stopped
	minLag   time.Duration // the group never gets closer to the log end
	// resets moves an out-of-range offset to the log start. Otherwise the group stays stuck, as with
	// auto.offset.reset=none.
	resets bool
}

const fast = 20 // a speed that catches up almost at once

// scripts returns five common consumer behaviours.
func scripts() []script {
	return []script{
		{group: "billing", phases: []phase{ // keeps up
			{duration: time.Hour, speed: fast, resets: true},
		}},
		{group: "analytics", initialLag: 20 * time.Second, phases: []phase{ // too slow until it is scaled out
			{duration: 140 * time.Second, speed: 0.6},
			{duration: 20 * time.Second, speed: fast, minLag: 20 * time.Second, resets: true},
		}},
		{group: "search", initialLag: 25 * time.Second, phases: []phase{ // catches up, and later slows down again
			{duration: 80 * time.Second, speed: 1.3},
			{duration: 80 * time.Second, speed: 0.7},
		}},
		{group: "audit", phases: []phase{ // stops after a deployment
			{duration: 25 * time.Second, speed: fast, resets: true},
			{duration: 110 * time.Second, speed: 0},
			{duration: 25 * time.Second, speed: fast, resets: true},
		}},
		{group: "exports", initialLag: 15 * time.Second, phases: []phase{ // hung before the demo began
			{duration: 70 * time.Second, speed: 0},
			{duration: 20 * time.Second, speed: fast, minLag: 15 * time.Second, resets: true},
		}},
	}
}

// at returns the phase that is active at a time since the start.
func (s script) at(since time.Duration) phase {
	cycle := time.Duration(0)
	for _, p := range s.phases {
		cycle += p.duration
	}
	since %= cycle
	for _, p := range s.phases {
		if since < p.duration {
			return p
		}
		since -= p.duration
	}
	return s.phases[0]
}
