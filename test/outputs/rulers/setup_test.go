package rulers

import (
	"fmt"
	"os"
	"testing"

	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/tier"
	"kafka-retention-exporter/test/outputs/stack"
)

func TestAMisspeltFilterAndAnInvalidOverridesFileWarn(t *testing.T) {
	tier.Full(t)
	address, overrides := loopback(t), tempFile(t, "overrides: []")
	exporter := endtoend.RunAt(t, endtoend.Build(t), address, startCluster(t).Addresses(), nil,
		"--poll.interval=1s", "--topic.include=ordres", "--alerts.overrides="+overrides)
	exporter.Await(t, "its groups", endtoend.Patience, func(page endtoend.Page) bool { return len(page.Mentioning(`groups{kind="watched"}`)) > 0 })
	must(t, os.WriteFile(overrides, []byte("overrides: [{grup: a}]"), 0o644))

	const config = "scrape_configs: [{job_name: kre, scrape_interval: 2s, static_configs: [{targets: [%q], labels: {kafka_cluster: east}}]}]\n"
	var subjects []subject
	for _, f := range []form{{}, {portable: true}} {
		server := prometheus("prometheus")(t, fmt.Sprintf(config, address), renderAt(t, f, 1.0/speedup), stack.DiscardAlerts(t))
		subjects = append(subjects, subject{server, fmt.Sprintf("%+v", f), f})
	}
	await(t, subjects, func() expected {
		return expected{
			{name: "NothingWatched", severity: "warning", cluster: "east"}: "monitors no topics",
			{name: "SetupBroken", severity: "warning", cluster: "east"}:    "cannot load its overrides file",
		}
	})
}
