package pipelines

import (
	"fmt"
	"strings"
	"testing"

	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
)

const month = `"retention.ms": "2592000000"`

func kafkaTopic(name, config string) string {
	return fmt.Sprintf("apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: {name: %s}\nspec:\n  config: {%s}\n", name, config)
}

func planOf(name, config string) string {
	return fmt.Sprintf(`{"format_version": "1.2", "planned_values": {}, "resource_changes": [{
		"address": "kafka_topic.%[1]s", "mode": "managed", "type": "kafka_topic",
		"change": {"actions": ["update"], "before": {"name": %[1]q, "config": {%[2]s}}, "after": {"name": %[1]q, "config": {%[3]s}}}
	}]}`, name, month, config)
}

// imitatedTerraform takes the file plan.json for the result of its plan.
const imitatedTerraform = `case "$*" in
"plan -input=false -out=plan.tfplan") cp plan.json plan.tfplan ;;
"show -json plan.tfplan") cat plan.tfplan ;;
*) exit 64 ;;
esac`

func TestScriptsOfTheGuide(t *testing.T) {
	tier.Run(t)
	exporter := startExporter(t)
	strimzi, terraform := scriptWith(t, "guide/team.md", "--before-file"), scriptWith(t, "guide/team.md", "terraform plan")

	for name, tool := range map[string]struct {
		script    string
		configure func(r *repository, topic, config string)
	}{
		"Strimzi": {strimzi, func(r *repository, topic, config string) {
			r.write("topics/a team/"+topic+".yaml", kafkaTopic(topic, config))
		}},
		"Terraform": {terraform, func(r *repository, topic, config string) { r.write("plan.json", planOf(topic, config)) }},
	} {
		// removeRetention returns a pull request that only removes a topic's retention.ms.
		removeRetention := func(t *testing.T, topic string) *repository {
			r := newRepository(t, exporter)
			r.install("terraform", imitatedTerraform)
			tool.configure(r, topic, month)
			r.commit("Add the topic")
			r.beginPullRequest()
			r.check(tool.script, answers.ExitSafe)
			tool.configure(r, topic, "")
			r.commit("Remove a line")
			return r
		}
		t.Run(name+"/an acceptance holds for one change", func(t *testing.T) {
			r := removeRetention(t, "orders")
			r.check(tool.script, answers.ExitRisk, "old-billing")
			r.commit("Give it up", "Accept-Loss: old-billing")
			r.commit("Go on")
			r.check(tool.script, answers.ExitSafe, "old-billing")
			r.beginPullRequest()
			tool.configure(r, "orders", `"retention.ms": "3600000"`)
			r.commit("Lower the limit")
			r.check(tool.script, answers.ExitRisk, "old-billing")
		})
		t.Run(name+"/no reader", func(t *testing.T) {
			r := removeRetention(t, "clicks")
			r.check(tool.script, answers.ExitUnsure, "--accept-no-reader")
			r.commit("Nobody reads it", "Accept-No-Reader: clicks")
			r.check(tool.script, answers.ExitSafe)
		})
		t.Run(name+"/an empty trailer is ignored", func(t *testing.T) {
			r := removeRetention(t, "orders")
			r.commit("Use the template", "Accept-Loss:", "Accept-Loss: \t", "Accept-No-Reader:")
			if out := r.check(tool.script, answers.ExitRisk, "argument: whatif"); strings.Contains(out, "argument: --accept") {
				t.Errorf("an empty trailer became a flag:\n%s", out)
			}
		})
		t.Run(name+"/names stay text", func(t *testing.T) {
			r := removeRetention(t, "odd")
			for _, group := range oddGroups {
				r.check(tool.script, answers.ExitRisk)
				r.commit("Give up a group", "Accept-Loss: "+group)
			}
			r.check(tool.script, answers.ExitSafe)
			r.run("test ! -e injected")
		})
	}

	t.Run("Strimzi/the first and the last resource", func(t *testing.T) {
		r := newRepository(t, exporter)
		r.beginPullRequest()
		r.check(strimzi, answers.ExitUnsure, "no topic") // The script may name the wrong folder.
		r.write("topics/orders.yml", kafkaTopic("orders", month))
		r.commit("Add the folder")
		r.check(strimzi, answers.ExitSafe)
		r.beginPullRequest()
		r.run("git mv topics/orders.yml topics/renamed.yaml")
		r.commit("Rename the file")
		r.check(strimzi, answers.ExitSafe)
		r.run("git rm --quiet -r topics")
		r.commit("Delete the topic")
		r.check(strimzi, answers.ExitRisk, "old-billing")
		r.commit("Give it up", "Accept-Loss: old-billing")
		r.check(strimzi, answers.ExitSafe)
		if worktrees := r.run("git worktree list"); strings.Count(worktrees, "\n") != 1 {
			t.Errorf("the script has left worktrees:\n%s", worktrees)
		}
	})
	t.Run("Strimzi/an unknown target fails", func(t *testing.T) {
		r := newRepository(t, exporter)
		r.write("topics/orders.yml", kafkaTopic("orders", month))
		r.check("TARGET=absent\n"+strimzi, 128)
	})
	t.Run("Terraform/an update without configs needs its topic", func(t *testing.T) {
		r := newRepository(t, exporter)
		r.install("terraform", imitatedTerraform)
		const plan = `{"format_version": "1.2", "planned_values": {}, "resource_changes": [{
			"address": "aws_msk_topic.x", "mode": "managed", "type": "aws_msk_topic",
			"change": {"actions": ["update"], "before": {"name": %[1]q}, "after": {"name": %[1]q}}
		}]}`
		r.write("plan.json", fmt.Sprintf(plan, "orders"))
		r.check(terraform, answers.ExitSafe)
		r.write("plan.json", fmt.Sprintf(plan, "absent"))
		r.check(terraform, answers.ExitUnsure, "aws_msk_topic.x", "another cluster")
	})
	t.Run("Terraform/a failed plan fails", func(t *testing.T) {
		r := newRepository(t, exporter)
		r.install("terraform", imitatedTerraform)
		r.write("plan.tfplan", planOf("orders", month)) // from an earlier run
		r.check(terraform, 1, "plan.json")
	})
}
