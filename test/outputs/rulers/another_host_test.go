package rulers

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/endtoend"
	"kafka-retention-exporter/test/helpers/fakebroker"
	"kafka-retention-exporter/test/helpers/tier"
)

const (
	serverName, serverIP = "retention-1", "198.51.100.1"
	// binaryVariable has the exporter's path once the test runs in its own namespaces.
	binaryVariable = "KRE_BINARY_IN_NAMESPACES"
)

// twoHosts runs in new namespaces, which are the server. It adds the network namespace laptop, which reaches only the server,
// and then runs its arguments. The first one is the file to use as /etc/hosts.
const twoHosts = `set -e
mount --bind "$1" /etc/hosts
mount -t tmpfs none /run
hostname ` + serverName + `
ip link set lo up
ip netns add laptop
ip link add name server type veth peer name laptop netns laptop
ip address add ` + serverIP + `/24 dev server
ip link set server up
nsenter --net=/run/netns/laptop sh -ec 'ip link set lo up; ip address add 198.51.100.2/24 dev laptop; ip link set laptop up'
shift
exec "$@"`

// The exporter gets only --kafka.brokers, and the rules get no flag. Prometheus scrapes localhost.
func TestAPageWorksFromAnotherHost(t *testing.T) {
	tier.Full(t)
	binary := os.Getenv(binaryVariable)
	if binary == "" {
		runOnTwoHosts(t)
		return
	}
	cluster := startClusterOnTheServer(t)
	broker := cluster.Addresses()[0]
	serve(t, binary, "--kafka.brokers="+broker)
	rules, err := exec.CommandContext(t.Context(), binary, "rules").Output()
	must(t, err)
	pager := startPager(t)
	api := prometheus("prometheus")(t, scrapesOf(`{targets: ["localhost:10059"]}`), string(rules), pager.alertmanager)
	api.awaitSeries(t, "kafka_retention_up == 1")
	must(t, cluster.DeleteRecords(t.Context(), "orders", 0, 2))
	pager.await(t, "billing", "firing")

	onLaptop := func(script string) (string, error) {
		cmd := exec.CommandContext(t.Context(), "nsenter", "--net=/run/netns/laptop", "sh", "-c", script)
		cmd.Env = []string{"BOOTSTRAP=" + broker, "PATH=" + filepath.Dir(binary) + ":" + os.Getenv("PATH")}
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	expect := func(script, want string) {
		t.Helper()
		if out, err := onLaptop(script); err != nil || !strings.Contains(out, want) {
			t.Errorf("%s: %v, want %q in:\n%.3000s", script, err, want, out)
		}
	}
	if _, err := onLaptop("curl -fsS http://localhost:10059/"); err == nil {
		t.Fatal("the laptop reaches the exporter as localhost")
	}
	text := pager.To("/page")[0].Text
	find := func(pattern string) string {
		t.Helper()
		found := regexp.MustCompile(`(?m)` + pattern).FindStringSubmatch(text)
		if found == nil {
			t.Fatalf("the page has no %s:\n%s", pattern, text)
		}
		return found[1]
	}
	expect("curl -fsS '"+find(`^(http\S+name=billing)$`)+"'", "billing")
	expect("curl -fsSL "+find(`^Runbook: (\S+)$`), "KafkaRetentionRecordsLost")
	command := find(`^(kafka-retention-exporter recover .*--from=http://` + serverName + `:10059 .*)$`)
	expect(command+"; test $? = 1", "To carry out this plan") // The exit code 1 says that something is left to do.
	expect(command+" --execute", "Offsets to set: 1 partition of 1 topic (done)")
}

// runOnTwoHosts runs the test again, in namespaces of its own.
func runOnTwoHosts(t *testing.T) {
	binary := endtoend.Build(t)
	t.Parallel()
	hosts := tempFile(t, "127.0.0.1 localhost\n"+serverIP+" "+serverName+"\n")
	cmd := exec.CommandContext(t.Context(), "unshare", "--map-root-user", "--net", "--uts", "--mount",
		"sh", "-c", twoHosts, "sh", hosts, os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(cmd.Environ(), binaryVariable+"="+binary)
	if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), "--- PASS: "+t.Name()) {
		t.Errorf("%v:\n%s", err, out)
	}
}

// startClusterOnTheServer starts a broker that the laptop can reach. The group billing is at the log start of orders.
func startClusterOnTheServer(t *testing.T) *fakebroker.Cluster {
	listen := func(network, _ string) (net.Listener, error) { return net.Listen(network, serverIP+":9092") }
	c, err := fakebroker.Start(t.Context(), fakebroker.Options{Kfake: []kfake.Opt{kfake.ListenFn(listen)}})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close()) })
	must(t, c.CreateTopic(t.Context(), "orders", partitions, map[string]string{"retention.ms": "86400000"}))
	for p := range int32(partitions) {
		for age := records / 2 * time.Hour; age > 0; age -= time.Hour {
			_, err := c.Produce(t.Context(), "orders", p, fakebroker.Record{Timestamp: model.InstantOf(time.Now().Add(-age))})
			must(t, err)
		}
	}
	commit(t, c, "billing", "orders", 0)
	return c
}
