package recover

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kafka-retention-exporter/test/helpers/harness"
)

// event is a request at the proxy, on its way to the broker or answered by it.
type event struct {
	request  kmsg.Key
	answered bool
}

func beforeBroker(request kmsg.Key) event { return event{request, false} }

func afterBroker(request kmsg.Key) event { return event{request, true} }

// killedAt returns a scene in which recover is killed once some events have happened in their order, and is then repeated. It
// must end with the retentions of the first plan, and with the offsets at the first unread records.
func killedAt(events ...event) func(*scene) {
	return func(s *scene) {
		command := s.stopAndLose()
		want := map[string]time.Duration{}
		for _, r := range harness.Plan(s.t, s.exporter, s.group).Raises {
			want[r.Topic] = time.Duration(r.Age.To) * time.Millisecond
		}

		s.executeUntil(events, command)
		s.execute(command).wantStart()
		if got := s.retentions(); !maps.Equal(got, want) {
			s.t.Errorf("the retentions are %v, want %v", got, want)
		}
		s.execute(command).wantStart().wantWrites()
		s.wantReadsFrom(s.firstUnread())
	}
}

// executeUntil runs recover with --execute, and kills it at the last of some events. The proxy passes nothing on after that.
func (s *scene) executeUntil(events []event, command string) {
	ctx, kill := context.WithCancel(s.t.Context())
	defer kill()
	var mu sync.Mutex
	s.proxy.setHook(func(request kmsg.Key, answered bool) bool {
		mu.Lock()
		defer mu.Unlock()
		if len(events) > 0 && events[0] == (event{request, answered}) {
			events = events[1:]
		}
		if len(events) == 0 {
			kill()
		}
		return len(events) > 0
	})
	defer s.proxy.setHook(nil)

	process := s.shell(s.proxy.address).Command(ctx, "exec "+harness.Executing(command))
	output, err := process.CombinedOutput()
	s.t.Logf("the first run has sent %q, and ended with %v:\n%s", s.proxy.takeWrites(), err, output)
	if process.ProcessState.Exited() {
		s.t.Fatal("invalid scene: recover has ended before it was killed")
	}
}
