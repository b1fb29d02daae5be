apiVersion: v2
name: kafka-retention-exporter
description: Forecasts when Kafka's retention deletes records that consumer groups have not read yet
type: application
version: 0.16.0
appVersion: 0.16.0
kubeVersion: ">=1.25.0-0"
keywords: [kafka, prometheus, retention]
