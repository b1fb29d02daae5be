package kubernetes

import (
	"crypto/tls"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"kafka-retention-exporter/collector/disk"
	"kafka-retention-exporter/test/helpers/harness"
	kafkatest "kafka-retention-exporter/test/helpers/kafka"
	"kafka-retention-exporter/test/helpers/process"
)

// manifests are the sets of files that examples/kubernetes offers.
var manifests = map[string][]string{
	"deployment": {"deployment.yml", "service.yml", "servicemonitor.yml"},
	"sharded":    {"sharded.yml", "service.yml", "podmonitor.yml"},
	"strimzi":    {"strimzi/kafkauser.yml", "strimzi/deployment.yml", "service.yml", "servicemonitor.yml"},
	"sidecar":    {"sidecar.yml"},
}

// mountedClaims are the claims that the pods of each set have at the state directory.
var mountedClaims = map[string][]string{
	"deployment": {"kafka-retention-exporter"},
	"sharded":    {"state-kafka-retention-exporter-0", "state-kafka-retention-exporter-1", "state-kafka-retention-exporter-2"},
	"strimzi":    {"kafka-retention-exporter"},
	"sidecar":    {"exporter-state-kafka-0", "exporter-state-kafka-1", "exporter-state-kafka-2"},
}

// addStrimziSecrets creates what the operator would, with the given CA certificates.
func (n namespace) addStrimziSecrets(certificates map[string]string) {
	certificates["ca.p12"], certificates["ca.password"] = "not PEM", "secret"
	n.addSecret("my-cluster-cluster-ca-cert", certificates)
	n.addSecret("kafka-retention-exporter", map[string]string{"password": "secret"})
}

func manifestsInstall(t *testing.T, s *server) {
	for name, files := range manifests {
		t.Run(name, func(t *testing.T) {
			n := s.namespace(t)
			n.addStrimziSecrets(map[string]string{"ca.crt": selfSigned(t).certificate})
			n.applyExamples(examples, files...)
			n.checkPods(1)
			n.awaitClaims(mountedClaims[name]...)
		})
	}
}

func manifestsUpgrade(t *testing.T, s *server) {
	for _, release := range upgradedReleases() {
		released := examplesOf(t, release.Commit)
		for name, files := range manifests {
			releasedFiles := files
			if name == "sidecar" && release.Before("0.13.0") {
				// The sidecar.yml of these releases has no claim. runningBrokersGetAClaim upgrades it.
				releasedFiles = []string{"sidecar-recommended.yml"}
				if release.Before("0.9.0") {
					continue
				}
			}
			t.Run(release.Number+"/"+name, func(t *testing.T) {
				n := s.namespace(t)
				n.addStrimziSecrets(map[string]string{"ca.crt": selfSigned(t).certificate})
				n.applyExamples(released, releasedFiles...)
				upgrade := func() { n.applyExamples(examples, files...) }
				if name == "sharded" && release.Before("0.6.0") {
					// The StatefulSet starts beside the Deployment, which the file says to delete.
					n.checkUpgrade(2, upgrade)
					output(t, n.kubectl(nil, "delete", "deployment", "kafka-retention-exporter"))
				} else {
					n.checkUpgrade(1, upgrade)
				}
				n.awaitClaims(mountedClaims[name]...)
			})
		}
	}
}

// strimziCAKeyIsReplaced lets the exporter connect while the Secret has the new CA and the previous one.
func strimziCAKeyIsReplaced(t *testing.T, s *server) {
	n := s.namespace(t)
	previous, current := selfSigned(t), selfSigned(t)
	n.addStrimziSecrets(map[string]string{"ca.crt": current.certificate, "ca-2027-01-02T03-04-05Z.crt": previous.certificate})
	n.applyExamples(examples, manifests["strimzi"]...)
	all := n.objects()
	for name, c := range map[string]struct {
		broker  keyPair
		trusted bool
	}{"previous": {previous, true}, "current": {current, true}, "unrelated": {selfSigned(t), false}} {
		t.Run(name, func(t *testing.T) {
			pair, err := tls.X509KeyPair([]byte(c.broker.certificate), []byte(c.broker.key))
			harness.Must(t, err)
			listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}})
			harness.Must(t, err)
			defer listener.Close()
			cmd := localPod(t, all["Deployment/kafka-retention-exporter"], all).exporter(s.exporter, "--kafka.brokers="+listener.Addr().String(), "--web.listen-address=127.0.0.1:0")
			log := filepath.Join(t.TempDir(), "log")
			exporter, err := process.Start(cmd, log)
			harness.Must(t, err)
			defer exporter.Kill()
			go func() {
				<-exporter.Done()
				listener.Close()
			}()
			conn, err := listener.Accept()
			if err != nil {
				t.Fatalf("%v\n%s", err, readFile(t, log))
			}
			defer conn.Close()
			if err := conn.(*tls.Conn).HandshakeContext(t.Context()); (err == nil) != c.trusted {
				t.Errorf("handshake: %v, want trusted = %t", err, c.trusted)
			}
		})
	}
}

// brokerStartsOnANewVolume gives a real broker the log dir that the pod's command chooses on a volume
// with lost+found, and reads it from the sidecar's path.
func brokerStartsOnANewVolume(t *testing.T, s *server) {
	n := s.namespace(t)
	n.applyExamples(examples, "sidecar.yml")
	all := n.objects()
	p := localPod(t, all["StatefulSet/kafka"], all)
	broker, sidecar := p.container("kafka"), p.container("exporter")
	harness.Must(t, os.Mkdir(filepath.Join(p.root, "data", "lost+found"), 0o700))
	script := strings.Replace(broker.Command[2], "/etc/kafka/docker/run", "printenv KAFKA_LOG_DIRS", 1)
	logDir := strings.TrimSpace(string(output(t, broker.run(broker.Command[0], broker.Command[1], script))))

	c := kafkatest.Start(t, kafkatest.Options{Properties: map[string]string{"log.dirs": logDir}})
	c.Must(c.CreateTopic(c.Context(time.Minute), kafkatest.Topic{Name: "orders"}))
	flag := sidecar.Args[slices.IndexFunc(sidecar.Args, func(arg string) bool { return strings.HasPrefix(arg, "--log.dirs=") })]
	reader := disk.NewScanner(strings.TrimPrefix(flag, "--log.dirs="))
	harness.Await(t, "the sidecar to read the topic", func() bool {
		local, problems := reader.Read(time.Now())
		return len(problems) == 0 && len(local.Replicas) > 0
	})
}
