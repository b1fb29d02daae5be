package pipelines

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/cli/topicfile"
	"kafka-retention-exporter/query/answers"
	"kafka-retention-exporter/test/helpers/tier"
)

// asKafkaTopic is a jq filter. It gives two resources of testdata/main.tf the type kafka_topic, and their input as attributes.
const asKafkaTopic = `(.resource_changes[] | select(.name != "source")) |= (.type = "kafka_topic" | .change |= (
	.before |= .input | .after |= .input | .after_unknown |= (.input // {})))`

// applied returns a repository in which a real OpenTofu has applied testdata/main.tf. It runs under the name terraform.
func applied(t *testing.T, environment []string) *repository {
	t.Helper()
	r := newRepository(t, environment)
	r.install("terraform", `exec tofu "$@"`)
	configuration, err := os.ReadFile("testdata/main.tf")
	must(t, err)
	r.write("main.tf", string(configuration))
	r.run("terraform init -input=false && terraform apply -input=false -auto-approve")
	return r
}

func read(text string) ([]whatif.Proposal, []string, error) {
	return topicfile.Read([]string{"-"}, nil, strings.NewReader(text))
}

func TestPlansOfOpenTofu(t *testing.T) {
	tier.Full(t)
	r := applied(t, nil)
	readPlan := func(flags string) ([]whatif.Proposal, []string, error) {
		return read(r.run("terraform plan -out=plan "+flags+` >/dev/null && terraform show -json plan | jq "$1"`, asKafkaTopic))
	}

	if proposals, notes, err := readPlan(""); err != nil || len(proposals)+len(notes) > 0 {
		t.Errorf("no change: have %v, %q, %v", proposals, notes, err)
	}
	proposals, _, err := readPlan("-var change=update")
	if err != nil || len(proposals) != 1 || proposals[0].Resource != "terraform_data.orders" {
		t.Fatalf("update: have %v, %v", proposals, err)
	}
	if changes := fmt.Sprint(proposals[0].Changes); !strings.Contains(changes, " retention.ms=default ") || !strings.Contains(changes, "segment.ms=3600000") {
		t.Errorf("update: have %s", changes)
	}
	if proposals, _, err := readPlan("-var change=replacement"); err != nil || len(proposals) != 1 || proposals[0].Topic != "orders" || !proposals[0].Deletes {
		t.Errorf("replacement: have %v, %v", proposals, err)
	}
	if proposals, _, err := readPlan("-destroy"); err != nil || len(proposals) != 2 || !proposals[0].Deletes || !proposals[1].Deletes {
		t.Errorf("deletion: have %v, %v", proposals, err)
	}
	if _, _, err := readPlan("-var change=unknown"); !strings.Contains(fmt.Sprint(err), "terraform_data.clicks: retention.ms is known only after apply") {
		t.Errorf("unknown value: have %v", err)
	}

	for command, want := range map[string]string{
		"terraform show -json":  "it is a state",
		"cat terraform.tfstate": "it is a state",
		"terraform plan -json":  "log lines",
		"cat plan":              "saved plan",
	} {
		if _, _, err := read(r.run(command)); !strings.Contains(fmt.Sprint(err), want) || strings.Contains(fmt.Sprint(err), "hunter2") {
			t.Errorf("%s: have %v, want %q", command, err, want)
		}
	}
}

func TestScriptOfTheGuideWithOpenTofu(t *testing.T) {
	tier.Full(t)
	r := applied(t, startExporter(t))
	script := "export TF_VAR_change=update\n" + scriptWith(t, "guide/team.md", "terraform plan")
	r.check(script, answers.ExitSafe, "did not judge 1 changed resource: terraform_data.orders")
}

func TestTheManualsFilterSelectsOneCluster(t *testing.T) {
	tier.Full(t) // It needs jq.
	r := newRepository(t, nil)
	r.install("terraform", imitatedTerraform)
	r.install("kafka-retention-exporter", "cat")
	script := scriptWith(t, "reference/topic-files.md", "jq --arg cluster")
	const fixtures = "../../../cli/topicfile/testdata/"
	clusters := map[string]string{
		"confluent_kafka_topic": "lkc-1", "aiven_kafka_topic": "kafka-1", "aws_msk_topic": "arn:aws:kafka:eu-west-1:111122223333:cluster/shop/1",
	}
	for kind := range clusters {
		plan, err := os.ReadFile(fixtures + kind + ".json")
		must(t, err)
		r.write(kind+".json", string(plan))
	}
	r.run(`jq --slurp '.[0] + {resource_changes: map(.resource_changes[])}' *.json >plan.tfplan`)
	for kind, cluster := range clusters {
		proposals, _, err := read(r.run("CLUSTER=$1\n"+script, cluster))
		if err != nil || len(proposals) != 4 || proposals[0].Resource != kind+".clicks" {
			t.Errorf("%s: have %v, %v", cluster, proposals, err)
		}
	}
}
