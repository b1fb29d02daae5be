// Package chart lints and renders examples/kubernetes/chart with Helm's packages, decodes the
// output into Kubernetes types, and checks that every value has an effect.
//
// It is a separate module to keep Helm out of the exporter's dependencies.
package chart
