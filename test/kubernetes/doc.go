// Package kubernetes installs and upgrades the chart and the manifests of examples/kubernetes with
// helm and kubectl, on an etcd and a kube-apiserver that it starts. No controller or kubelet runs, so
// each pod is only submitted for admission, and the exporter is run on a local copy of its volumes.
//
// Helm 3 only renders the chart, in test/chart. The Prometheus Operator's resources are only decoded with
// its types. Strimzi's CA Secret is imitated, and its KafkaUser was only read against its documentation.
// The brokers of sidecar.yml run on the log dir that the pod's command chooses, but not from their image.
//
// Run it with test/full kubernetes, which provides the programs.
package kubernetes
