// Package kubernetes installs and upgrades the chart and the manifests of examples/kubernetes with
// helm and kubectl, on an etcd and a kube-apiserver that it starts. No controller or kubelet runs, so
// each pod is only submitted for admission, and the exporter is run on a local copy of its volumes.
//
// Run it with test/full kubernetes, which provides the programs.
package kubernetes
