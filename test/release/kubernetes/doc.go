// Package kubernetes installs and upgrades the chart and the manifests of examples/kubernetes with
// helm and kubectl, on an etcd, a kube-apiserver and a kube-controller-manager that it starts. The
// controllers create and replace pods, but no scheduler, kubelet or storage driver runs. The exporter
// is run on a local copy of a pod's volumes.
//
// TestReplacedPodInterruptsNoPage runs each pod's exporter as the pod's user, in a read-only root, with a
// directory for each claim. It has a real broker, Prometheus and Alertmanager, and default timings.
// It needs root, and takes about 20 minutes.
//
// Helm 3 only renders the chart, in test/release/chart. The Prometheus Operator's resources are only decoded with
// its types. Strimzi's CA Secret is imitated, and its KafkaUser was only read against its documentation.
// The brokers of sidecar.yml run on the log dir that the pod's command chooses, but not from their image.
//
// Run it with test/full kubernetes, which provides the programs.
package kubernetes
