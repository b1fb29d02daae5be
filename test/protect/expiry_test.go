package protect

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func offsetsExpire(s *stage) {
	_, billing := expireDuringExtension(s)
	s.sleepUntil(returnsAt - 15)
	resetAsPaged(billing)
}

// The new instance knows the group only from the state topic.
func offsetsExpireBeforeRestart(s *stage) {
	controller, billing := expireDuringExtension(s)
	controller.kill()
	s.startController(nil)
	s.awaitAlert(billing.l.failingPage("offsets_expired", billing.resetFlags()))
	s.sleepUntil(120)
	resetAsPaged(billing)
}

// The consumer stops reading at stopsAt, and leaves 15 s later, so that its offsets expire after the first raise.
func expireDuringExtension(s *stage) (*instance, *consumer) {
	orders := s.createTopic("orders", byTime)
	controller, billing := s.begin(), orders.consume("billing")
	s.sleepUntil(stopsAt)
	billing.rate.Store(0)
	s.sleepUntil(stopsAt + 15)
	billing.leave()
	orders.awaitRaise()
	expired := func() bool {
		fetched, err := s.kafka.Admin().FetchOffsets(s.t.Context(), billing.group)
		if errors.Is(err, kerr.GroupIDNotFound) {
			return true
		}
		s.kafka.Must(err)
		return len(fetched) == 0
	}
	if expired() {
		s.t.Fatal("the offsets expired before the raise")
	}
	s.await("the offsets expire", expired)
	s.t.Logf("the offsets expired at %.0f", s.now())
	controller.awaitPolls(3)
	return controller, billing
}

// resetFlags are those of kafka-consumer-groups.sh that return the group to where it stopped.
func (c *consumer) resetFlags() string {
	return fmt.Sprintf("--topic %s:0 --reset-offsets --to-offset %d ", c.l.name, c.next())
}

var resetCommand = regexp.MustCompile(`kafka-consumer-groups\.sh .*--to-offset \d+ --dry-run`)

// resetAsPaged runs the command of the page. Without it, the consumer would resume at the log end.
func resetAsPaged(billing *consumer) {
	orders, s := billing.l, billing.l.s
	page := match{severity: "critical", topic: orders.name, saying: billing.resetFlags()}
	s.awaitAlert(page)
	if len(orders.restores()) > 0 || orders.setting() == orders.original() {
		s.t.Fatal("the extension has ended")
	}
	command := resetCommand.FindString(s.fired(ruleSets[0], page)[0].text)
	shell := exec.CommandContext(s.t.Context(), "bash", "-euc", strings.Replace(command, "--dry-run", "--execute", 1))
	shell.Dir, shell.Env = s.dir, append(os.Environ(), "PATH="+s.tools+":"+os.Getenv("PATH"), "BOOTSTRAP="+s.kafka.Addresses()[0])
	if out, err := shell.CombinedOutput(); err != nil || command == "" {
		s.t.Fatalf("the page's command %q: %v\n%s", command, err, out)
	}
	billing.rate.Store(fullSpeed)
	billing.joinOr(kgo.NewOffset().AtEnd())
	billing.wantSaved()
	orders.awaitRestore()
	s.awaitNoPage()
	orders.wantRestoredOnce()
}
