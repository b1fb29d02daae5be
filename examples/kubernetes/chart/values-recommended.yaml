# The recommended setup. Give this file first, and your own values after it:
#
#   helm install kafka-retention examples/kubernetes/chart \
#     --values examples/kubernetes/chart/values-recommended.yaml --values clusters.yaml

defaults:
  config:
    metrics:
      detail: summary # no series per partition
  state:
    # Each replica keeps its state file on a claim, so that a replaced pod interrupts no page.
    # If Kubernetes has no default storage class, set storageClass, or the pod stays pending.
    # Some classes also need a size of 4Gi.
    claim:
      enabled: true

# These two need the Prometheus Operator. Without it, set both to enabled: false, and load the rules
# that `kafka-retention-exporter rules --compact` prints.
serviceMonitor:
  enabled: true
prometheusRule:
  enabled: true
  compact: true
