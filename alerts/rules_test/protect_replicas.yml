# 1e99 stands for +Inf.
evaluation_interval: 1m
tests:
  - name: a problem is one alert through new messages, replicas and a rolling update
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_topics{instance="a", pod="a"}', values: 1+0x9 stale}
      - {series: 'kafka_retention_protect_topics{instance="b", pod="b"}', values: _x3 1+0x6 stale}
      - {series: 'kafka_retention_protect_topics{instance="c", pod="c"}', values: _x11 1+0x9}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", pod="a", topic="t", consumergroup="g", severity="critical", reason="cap", message="One."}', values: 1e99 stale}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", pod="a", topic="t", consumergroup="g", severity="critical", reason="cap", message="Two."}', values: _ 1e99+0x8 stale}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="b", pod="b", topic="t", consumergroup="g", severity="critical", reason="cap", message="Three."}', values: _x3 1e99+0x6 stale}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="c", pod="c", topic="t", consumergroup="g", severity="critical", reason="cap", message="Four."}', values: _x11 1e99+0x9}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", pod="a", severity="warning", reason="state_topic", message="Why."}', values: 1e99+0x9 stale}
    promql_expr_test:
      - {eval_time: 1m, expr: 'ALERTS{alertname="KafkaRetentionProtectFailing", alertstate="firing"}', exp_samples: []}
      - eval_time: 2m
        expr: count by (reason) (ALERTS{alertname="KafkaRetentionProtectFailing", alertstate="firing", severity="critical"})
        exp_samples:
          - {labels: '{reason="cap"}', value: 1}
      - eval_time: 2m
        expr: count by (severity) (ALERTS{alertname="KafkaRetentionProtectFailing", alertstate="firing", reason="state_topic"})
        exp_samples:
          - {labels: '{severity="warning"}', value: 1}
      - eval_time: 20m
        expr: count(count_over_time(ALERTS{alertname="KafkaRetentionProtectFailing", alertstate="firing", severity="critical"}[21m]))
        exp_samples:
          - {labels: '{}', value: 1}
      - eval_time: 20m
        expr: sum by (topic) (count_over_time(ALERTS{alertname="KafkaRetentionProtectFailing", alertstate="firing", severity="critical"}[21m]))
        exp_samples:
          - {labels: '{topic="t"}', value: 19}

  - name: one failed request pages nobody, and a failed scrape does not restart the wait
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_topics{instance="a", kafka_cluster="once"}', values: 1+0x30}
      - {series: 'kafka_retention_up{instance="a", kafka_cluster="once"}', values: 1+0x30}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="a", kafka_cluster="once", topic="t", severity="critical", reason="refused", message="Why."}', values: 1e99 1e99 stale _ 1e99 stale}
      - {series: 'kafka_retention_protect_topics{instance="b", kafka_cluster="lasts"}', values: 1 stale 1+0x28}
      - {series: 'kafka_retention_up{instance="b", kafka_cluster="lasts"}', values: 1 stale 1+0x28}
      - {series: 'kafka_retention_verdict_alert{alert="ProtectFailing", instance="b", kafka_cluster="lasts", topic="t", severity="critical", reason="refused", message="Why."}', values: 1e99 stale 1e99+0x3 stale}
    promql_expr_test:
      - eval_time: 2m
        expr: count by (kafka_cluster) (ALERTS{alertname="KafkaRetentionProtectFailing", alertstate="firing", severity="critical"})
        exp_samples:
          - {labels: '{kafka_cluster="lasts"}', value: 1}
      - {eval_time: 10m, expr: 'count_over_time(ALERTS{alertname="KafkaRetentionProtectFailing", alertstate="firing", kafka_cluster="once"}[11m])', exp_samples: []}
      - {eval_time: 23m, expr: 'ALERTS{alertname="KafkaRetentionProtectFailing", alertstate="firing"}', exp_samples: []}

  - name: a rollback that becomes safe is a new alert
    interval: 1m
    input_series:
      - {series: 'kafka_retention_verdict_alert{alert="Raised", instance="a", topic="t", severity="info", reason="unsafe", message="No."}', values: 1e99+0x4 stale}
      - {series: 'kafka_retention_verdict_alert{alert="Raised", instance="b", topic="t", severity="info", reason="unsafe", message="Not yet."}', values: 1e99+0x4 stale}
      - {series: 'kafka_retention_verdict_alert{alert="Raised", instance="a", topic="t", severity="info", reason="safe", message="Yes."}', values: _x5 1e99+0x9 stale}
    promql_expr_test:
      - eval_time: 4m
        expr: count by (reason, severity) (ALERTS{alertname="KafkaRetentionRaised", alertstate="firing"})
        exp_samples:
          - {labels: '{reason="unsafe", severity="info"}', value: 1}
      - eval_time: 13m
        expr: count by (reason, severity) (ALERTS{alertname="KafkaRetentionRaised", alertstate="firing"})
        exp_samples:
          - {labels: '{reason="safe", severity="info"}', value: 1}
      - {eval_time: 22m, expr: 'ALERTS{alertname="KafkaRetentionRaised", alertstate="firing"}', exp_samples: []}

  - name: protect is gone during an extension, whatever else runs
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="alone", instance="a", pod="a"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="alone", instance="a", pod="a"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="replaced", instance="b", pod="b"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="replaced", instance="b", pod="b"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_up{kafka_cluster="replaced", instance="b", pod="b"}', values: 1+0x30}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="updated", instance="c", pod="c"}', values: 0+0x1 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="updated", instance="c", pod="c"}', values: 1+0x1 stale}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="updated", instance="d", pod="d"}', values: _x2 2+0x2 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="updated", instance="d", pod="d"}', values: _x2 1+0x2 stale}
      - {series: 'kafka_retention_up{kafka_cluster="updated", instance="e", pod="e"}', values: 1+0x30}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="returns", instance="f", pod="f"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="returns", instance="f", pod="f"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="returns", instance="g", pod="g"}', values: _x12 1+0x18}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="returns", instance="g", pod="g"}', values: _x12 1+0x18}
    promql_expr_test:
      - {eval_time: 9m, expr: 'ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"}', exp_samples: []}
      - eval_time: 10m
        expr: sum without (alertname, alertstate) (ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"})
        exp_samples:
          - {labels: '{kafka_cluster="alone", severity="critical"}', value: 1}
          - {labels: '{kafka_cluster="replaced", severity="critical"}', value: 1}
          - {labels: '{kafka_cluster="returns", severity="critical"}', value: 1}
          - {labels: '{kafka_cluster="updated", severity="critical"}', value: 1}
      - eval_time: 20m
        expr: count by (kafka_cluster) (ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"})
        exp_samples:
          - {labels: '{kafka_cluster="alone"}', value: 1}
          - {labels: '{kafka_cluster="replaced"}', value: 1}
          - {labels: '{kafka_cluster="updated"}', value: 1}

  - name: protect may restart, be updated, or be removed after the restore
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="calm", instance="a", pod="a"}', values: 0+0x4 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="calm", instance="a", pod="a"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="restart", instance="b", pod="b"}', values: 1+0x4 stale _x3 1+0x20}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="restart", instance="b", pod="b"}', values: 1+0x4 stale _x3 1+0x20}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="updated", instance="c", pod="c"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="updated", instance="c", pod="c"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="updated", instance="d", pod="d"}', values: _x8 1+0x20}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="updated", instance="d", pod="d"}', values: _x8 1+0x20}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="removed", instance="e", pod="e"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="removed", instance="e", pod="e"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="removed", instance="f", pod="f"}', values: _x5 1+0x2 0+0x0 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="removed", instance="f", pod="f"}', values: _x5 1+0x2 1+0x0 stale}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="unread", instance="g", pod="g"}', values: 1+0x4 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="unread", instance="g", pod="g"}', values: 1+0x30}
    promql_expr_test:
      - {eval_time: 25m, expr: 'count_over_time(ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"}[26m])', exp_samples: []}

  - name: the last scrape before the removal counts, although it falls between two minutes
    interval: 15s
    input_series:
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="c", instance="a", pod="a"}', values: 1+0x8 0+0x0 stale}
      - {series: 'kafka_retention_protect_topics{kafka_cluster="c", instance="a", pod="a"}', values: 1+0x8 1+0x0 stale}
    promql_expr_test:
      - {eval_time: 15m, expr: 'count_over_time(ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"}[16m])', exp_samples: []}

  - name: ProtectDown ends when a plain exporter shows the original retention on every topic
    interval: 1m
    input_series:
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="all", instance="a"}', values: 2+0x4 stale}
      - {series: 'kafka_retention_protect_original_retention_seconds{kafka_cluster="all", instance="a", topic="t"}', values: 86400+0x4 stale}
      - {series: 'kafka_retention_topic_retention_seconds{kafka_cluster="all", instance="plain", topic="t"}', values: 129600+0x11 86400+0x8}
      - {series: 'kafka_retention_protect_original_retention_bytes{kafka_cluster="all", instance="a", topic="u"}', values: 1000+0x4 stale}
      - {series: 'kafka_retention_topic_retention_bytes{kafka_cluster="all", instance="plain", topic="u"}', values: 1499+0x11 1000+0x8}
      - {series: 'kafka_retention_protect_extensions{kafka_cluster="one", instance="a"}', values: 2+0x4 stale}
      - {series: 'kafka_retention_protect_original_retention_seconds{kafka_cluster="one", instance="a", topic="t"}', values: 86400+0x4 stale}
      - {series: 'kafka_retention_topic_retention_seconds{kafka_cluster="one", instance="plain", topic="t"}', values: 129600+0x11 86400+0x8}
      - {series: 'kafka_retention_protect_original_retention_bytes{kafka_cluster="one", instance="a", topic="u"}', values: 1000+0x4 stale}
      - {series: 'kafka_retention_topic_retention_bytes{kafka_cluster="one", instance="plain", topic="u"}', values: 1499+0x20}
    promql_expr_test:
      - eval_time: 11m
        expr: count by (kafka_cluster) (ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"})
        exp_samples:
          - {labels: '{kafka_cluster="all"}', value: 1}
          - {labels: '{kafka_cluster="one"}', value: 1}
      - eval_time: 20m
        expr: count by (kafka_cluster) (ALERTS{alertname="KafkaRetentionProtectDown", alertstate="firing"})
        exp_samples:
          - {labels: '{kafka_cluster="one"}', value: 1}
