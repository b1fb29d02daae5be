package brokers

import (
	"sync"
	"syscall"

	"kafka-retention-exporter/test/helpers/harness"
)

// Scenarios in which an instance is killed or paused.

// killer kills an instance before one kind of write, and its successor after it, for each change of a topic.
type killer struct {
	l      *topic
	around write
	mu     sync.Mutex
	kills  map[killPoint]bool
}

type killPoint struct {
	change int // counted from 1
	done   bool
}

func (k *killer) fault(in *instance, w write, done bool) bool {
	at := killPoint{len(k.l.changes()), done}
	if w == intentCommit || w == configChange && !done {
		at.change++
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if w != k.around || at.change == 0 || k.kills[at] {
		return true
	}
	k.kills[at] = true
	in.kill()
	return false
}

// One scenario cannot take all six kills of a change, because each successor waits 5 s for the heartbeat.
func killedAround(w write) func(*stage) {
	return func(s *stage) {
		orders := s.createTopic("orders", byTime)
		k := &killer{l: orders, around: w, kills: map[killPoint]bool{}}
		s.prepare()
		controller := s.startController(k.fault)
		s.startClock(controller)
		defer s.restartAfterKills(controller)()
		billing := orders.consume("billing")
		s.sleepUntil(stopsAt)
		billing.leave()
		wantStopSurvived(billing)

		k.mu.Lock()
		defer k.mu.Unlock()
		s.t.Logf("%d kills", len(k.kills))
		if want := 2 * len(orders.changes()); len(k.kills) != want {
			s.t.Errorf("the kills were at %v, want %d", k.kills, want)
		}
	}
}

func (s *stage) restartAfterKills(controller *instance) (stop func()) {
	var running sync.WaitGroup
	stopped := make(chan struct{})
	running.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-controller.process.Done():
			}
			if !controller.killed.Load() {
				return // its cleanup reports the exit
			}
			controller = s.startController(controller.fault)
		}
	})
	return func() {
		close(stopped)
		running.Wait()
	}
}

// The old instance is paused with its first raise on the way. Both go on after the successor's restore.
func replacedInstanceRaises(s *stage) {
	orders := s.createTopic("orders", byTime)
	held, deliver := make(chan struct{}), make(chan struct{})
	hold := sync.OnceFunc(func() { close(held) })
	s.prepare()
	old := s.startController(func(in *instance, w write, done bool) bool {
		if w != configChange || done || isClosed(held) {
			return true
		}
		if err := in.process.Signal(syscall.SIGSTOP); err != nil {
			s.t.Error(err)
		}
		hold()
		select {
		case <-deliver:
			return true
		case <-s.t.Context().Done():
			return false
		}
	})
	s.startClock(old)
	billing := orders.consume("billing")
	s.sleepUntil(stopsAt)
	billing.leave()
	s.sleepUntil(70)
	s.await("the old instance sends its raise", func() bool { return isClosed(held) })
	successor := s.serve(s.addresses[1], nil, "protect", s.policyFlag())
	s.sleepUntil(returnsAt)
	billing.join()
	orders.awaitRestore()
	s.await("the successor has committed the result", func() bool { return successor.seen().committed != intentCommit })

	before, commits := len(orders.changes()), old.seen().commits
	close(deliver)
	s.await("the broker has the late raise", func() bool { return len(orders.changes()) > before && orders.changes()[before].responded })
	harness.Must(s.t, old.process.Signal(syscall.SIGCONT))
	s.await("the topic is restored again", func() bool { return len(orders.restores()) > 1 })
	s.sleep(afterwards)

	late := orders.changes()[before:]
	if len(late) != 2 || late[0].by != old || late[0].value() <= byTime.original || late[1].by != successor {
		s.t.Errorf("the changes after the restore are %v, want the old instance's raise and the successor's restore", late)
	}
	if n := old.seen().commits - commits; n > 0 {
		s.t.Errorf("the old instance made %d commits after it was replaced", n)
	}
	orders.wantSetting(orders.original())
	billing.wantSaved()
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// The plain exporter takes the controller's place, so that the page cannot be about a missing exporter.
func noInstanceIsActive(s *stage) {
	orders := s.createTopic("orders", byTime)
	controller, billing := s.beginAndStop(orders)
	orders.awaitRaise()
	s.awaitAlert(orders.lossPage()) // Prometheus has then seen the extension
	controller.kill()
	plain := s.serve(s.addresses[0], nil)
	s.awaitAlert(match{name: "ProtectDown", severity: "critical"})

	s.sleepUntil(110)
	status, _ := s.inspect("protect", "status")
	s.wantText("the status", status, orders.name, "no instance")
	refused, exit := s.run("protect", "release", "--all")
	if exit == 0 {
		s.t.Error("a release that loses records has exit code 0")
	}
	s.wantText("the refusal", refused.log(), billing.group, "--force")
	orders.wantChanges(1, 0)

	// The release must come before retention deletes the saved offset, at about 149 s. After that, it cannot tell whether
	// the group has read its backlog or skipped it.
	s.sleepUntil(115)
	billing.join()
	billing.wantSaved()
	s.sleep(2) // for its commit
	if release, exit := s.run("protect", "release", "--all"); exit != 0 {
		s.t.Errorf("the release has exit code %d:\n%s", exit, release.log())
	}
	orders.wantChanges(1, 1)
	orders.wantSetting(orders.original())
	s.sleep(10)
	billing.wantNothingMissed()
	plain.wantNoWrites()
}
