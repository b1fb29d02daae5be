package cli

import (
	"testing"

	"kafka-retention-exporter/cli/command"
)

func TestPasswordNeedsASchemeUnlessTheHostIsLoopback(t *testing.T) {
	const want = "has a password but no scheme"
	for _, args := range [][]string{{"check"}, {"plan"}, {"whatif", "--topic=orders", "--set=retention.ms=1d"}} {
		checkRefused(t, nil, "from: the URL "+want, append(args, "--from=me:hush@exporter.invalid:10059")...)
	}
	checkRefused(t, nil, want, "--kafka.brokers=a:1", "--config.file="+savedFile(t, "positions: [{name: job, url: 'me:hush@job.invalid/offsets'}]"))

	for from, accepted := range map[string]bool{ // Ask does not connect.
		"me:hush@localhost:10059": true, "me:hush@127.0.0.2:10059": true, "me:hush@[::1]:10059": true,
		"https://me:hush@exporter.invalid": true, "http://me:hush@exporter.invalid": true, "exporter.invalid:10059": true,
		"me:hush@localhost.invalid": false, ":hush@192.0.2.1:10059": false,
	} {
		if _, err := command.Ask(from); (err == nil) != accepted {
			t.Errorf("%s: %v", from, err)
		}
	}
}
