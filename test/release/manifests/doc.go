// Package manifests strictly decodes the Kubernetes and Compose examples into their upstream types,
// and checks selectors, ports, probes, users and resource limits.
//
// It is a separate module to keep Kubernetes out of the exporter's dependencies.
package manifests
