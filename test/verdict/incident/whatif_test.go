package incident

import (
	"os/exec"
	"strings"
	"time"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/harness"
	"kafka-retention-exporter/test/helpers/wait"
)

// ask runs a command of the exporter with --from, and returns its exit code and its output.
func (m *monitor) ask(p programs, args ...string) (exit int, text string) {
	command := exec.CommandContext(m.t.Context(), p.exporter, append(args, "--from="+m.address)...)
	output, _ := command.CombinedOutput() // The exit code is the result.
	return command.ProcessState.ExitCode(), string(output)
}

// expiredReaderCounts lets the offsets of one of two readers expire. A shorter retention is then no longer safe.
func expiredReaderCounts(in *incident, p programs) {
	const group = "dormant"
	l := in.createSteady("dormant-orders", 30*day, time.Hour, time.Second, time.Now().Add(-time.Minute))
	l.join("dormant-neighbor", latest(), 0)
	leave := l.join(group, earliest(), 0)
	harness.Await(in.t, "the group commits", func() bool { return len(l.committed(group)) > 0 })
	m := in.monitor()
	cut := []string{"whatif", "--topic=" + l.name, "--set=retention.ms=14d"}
	if exit, text := m.ask(p, cut...); exit != answers.ExitSafe {
		in.t.Errorf("while both groups read, whatif exits with %d:\n%s", exit, text)
	}

	leave()
	wait.Until(in.t, 2*offsetsRetention, "the exporter reports the expiry", func() bool {
		return len(m.query(`kafka_retention_verdict_severity{risk="offsets_expired"}`)) > 0
	})
	if exit, text := m.ask(p, cut...); exit != answers.ExitUnsure || !strings.Contains(text, "the offsets of group dormant have expired") {
		in.t.Errorf("whatif exits with %d:\n%s", exit, text)
	}
	if _, text := m.ask(p, "plan", "--outage=1m", "--topic="+l.name); !strings.Contains(text, "group dormant (survives 0s on "+l.name+"): it only may read, because its offsets have expired") || !strings.Contains(text, "do not shorten") {
		in.t.Errorf("plan says:\n%s", text)
	}
}

// slowReaderCounts lets a group read half of what is written. Its first loss under the new limit is over a day away.
func slowReaderCounts(in *incident, p programs) {
	l := in.createSteady("sluggish-orders", 0, time.Hour, 100*time.Millisecond, time.Now().Add(-time.Minute))
	l.join("sluggish", earliest(), 200*time.Millisecond)
	m := in.monitor()
	time.Sleep(2 * time.Minute) // The exporter measures both rates.
	exit, text := m.ask(p, "whatif", "--topic="+l.name, "--set=retention.ms=1d")
	if exit != answers.ExitUnsure || !strings.Contains(text, "group sluggish: it falls behind") {
		in.t.Errorf("whatif exits with %d:\n%s", exit, text)
	}
}
