# Tests of the alert rules: `promtool test rules alerts-test.yml`. In each case the alert is quiet at one time, and fires
# at another.
rule_files: [alerts.yml]
tests:
  - name: MillraceDown
    interval: 1m
    input_series:
      - series: 'up{job="millrace",instance="n1"}'
        values: '1x9 0x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceDown",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceRestarts
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="millrace",instance="n1"}'
        values: '1x9 2 3 4x9'
    promql_expr_test:
      - {eval_time: 11m, expr: &alert 'count(ALERTS{alertname="MillraceRestarts",alertstate="firing"})'}
      - {eval_time: 13m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillracePartitionsOffline
    interval: 1m
    input_series:
      - series: 'millrace_partitions_offline{job="millrace",instance="n1"}'
        values: '0x9 1x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillracePartitionsOffline",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceNodeIsFenced
    interval: 1m
    input_series:
      - series: 'millrace_nodes_fenced{job="millrace",instance="n1"}'
        values: '0x9 1x9'
    promql_expr_test:
      - {eval_time: 13m, expr: &alert 'count(ALERTS{alertname="MillraceNodeIsFenced",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceNodeIsDemoted
    interval: 1m
    input_series:
      - series: 'millrace_node_demoted{job="millrace",instance="n1",node_id="3",evidence="nodes 1 and 2 cannot reach it"}'
        values: '_x10 1x9'
      - series: 'millrace_node_demoted{job="millrace",instance="n2",node_id="1",evidence="outdated"}'
        values: '1x19'
      - series: 'millrace_quorum_is_near{job="millrace",instance="n2"}'
        values: '0x19'
    promql_expr_test:
      - {eval_time: 10m, expr: 'count(ALERTS{alertname="MillraceNodeIsDemoted",alertstate="firing"})'}
    alert_rule_test:
      - eval_time: 12m
        alertname: MillraceNodeIsDemoted
        exp_alerts:
          - exp_labels: {severity: warning, node_id: "3", evidence: nodes 1 and 2 cannot reach it}
            exp_annotations:
              summary: "node 3 is demoted: nodes 1 and 2 cannot reach it"
              action: "Check its disk, network and clock; it returns by itself once it is healthy for its probation."

  - name: MillraceUnderReplicated
    interval: 1m
    input_series:
      - series: 'millrace_partitions_under_replicated{job="millrace",instance="n1"}'
        values: '0x9 1x20'
    promql_expr_test:
      - {eval_time: 23m, expr: &alert 'count(ALERTS{alertname="MillraceUnderReplicated",alertstate="firing"})'}
      - {eval_time: 26m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceReplicaConflict
    interval: 1m
    input_series:
      - series: 'millrace_replica_conflict{job="millrace",instance="n1",topic="orders",partition="0"}'
        values: '_x10 1x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceReplicaConflict",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceStrayDirectories
    interval: 1m
    input_series:
      - series: 'millrace_stray_directories{job="millrace",instance="n1",dir="d"}'
        values: '0x9 1x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceStrayDirectories",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceMissingReplicas
    interval: 1m
    input_series:
      - series: 'millrace_partitions_missing_replicas{job="millrace",instance="n1"}'
        values: '0x9 1x90'
    promql_expr_test:
      - {eval_time: 68m, expr: &alert 'count(ALERTS{alertname="MillraceMissingReplicas",alertstate="firing"})'}
      - {eval_time: 71m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceSinglePointOfFailure
    interval: 1m
    input_series:
      - series: 'millrace_failure_domains{job="millrace",instance="n1",kind="rack"}'
        values: '3x120'
      - series: 'millrace_failure_domains_critical{job="millrace",instance="n1",kind="rack"}'
        values: '0x19 1x100'
      - series: 'process_start_time_seconds{job="millrace",instance="n2"}'
        values: '0x120'
    promql_expr_test:
      - {eval_time: 48m, expr: &alert 'count(ALERTS{alertname="MillraceSinglePointOfFailure",alertstate="firing"})'}
      - {eval_time: 51m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceSinglePointOfFailure only with a second node
    interval: 1m
    input_series:
      - series: 'millrace_failure_domains{job="millrace",instance="n1",kind="node"}'
        values: '1x79 2x120'
      - series: 'millrace_failure_domains_critical{job="millrace",instance="n1",kind="node"}'
        values: '1x120'
      - series: 'process_start_time_seconds{job="millrace",instance="n2"}'
        values: '0x120'
    promql_expr_test:
      - {eval_time: 79m, expr: &alert 'count(ALERTS{alertname="MillraceSinglePointOfFailure",alertstate="firing"})'}
      - {eval_time: 111m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceSinglePointOfFailure only after a rolling restart
    interval: 1m
    input_series:
      - series: 'millrace_failure_domains{job="millrace",instance="n1",kind="node"}'
        values: '3x120'
      - series: 'millrace_failure_domains_critical{job="millrace",instance="n1",kind="node"}'
        values: '2x120'
      - series: 'process_start_time_seconds{job="millrace",instance="n2"}'
        values: '0x19 1200x19 2400x19 3600x60'
    promql_expr_test:
      - {eval_time: 100m, expr: &alert 'count(ALERTS{alertname="MillraceSinglePointOfFailure",alertstate="firing"})'}
      - {eval_time: 106m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceQuorumIsFar
    interval: 1m
    input_series:
      - series: 'millrace_quorum_is_near{job="millrace",instance="n1"}'
        values: '1x9 0x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceQuorumIsFar",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: errors that healthy clients get
    interval: 1m
    input_series:
      - series: 'millrace_request_errors_total{instance="n1",api="JoinGroup",error="MEMBER_ID_REQUIRED"}'
        values: '0+1x20'
      - series: 'millrace_requests_total{instance="n1",api="JoinGroup"}'
        values: '0+2x20'
      - series: 'millrace_request_errors_total{instance="n1",api="ConsumerGroupDescribe",error="GROUP_ID_NOT_FOUND"}'
        values: '0+2x20'
      - series: 'millrace_requests_total{instance="n1",api="ConsumerGroupDescribe"}'
        values: '0+2x20'
      - series: 'millrace_request_errors_total{instance="n1",api="DescribeAcls",error="SECURITY_DISABLED"}'
        values: '0+2x20'
      - series: 'millrace_requests_total{instance="n1",api="DescribeAcls"}'
        values: '0+2x20'
    promql_expr_test:
      - {eval_time: 20m, expr: 'count(ALERTS{alertname="MillraceRefusesRequests"})'}

  - name: MillraceRefusesRequests
    interval: 1m
    input_series:
      - series: 'millrace_requests_total{job="millrace",instance="n1",api="Produce"}'
        values: '0+100x40'
      - series: 'millrace_request_errors_total{job="millrace",instance="n1",api="Produce",error="NOT_LEADER_OR_FOLLOWER"}'
        values: '_x10 10+10x30'
    promql_expr_test:
      - {eval_time: 15m, expr: &alert 'count(ALERTS{alertname="MillraceRefusesRequests",alertstate="firing"})'}
      - {eval_time: 28m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceCorruptBatches, the first batch
    interval: 1m
    input_series:
      - series: 'millrace_request_errors_total{job="millrace",instance="n1",api="Produce",error="CORRUPT_MESSAGE"}'
        values: '_x20 1x20'
    promql_expr_test:
      - {eval_time: 35m, expr: &alert 'count(ALERTS{alertname="MillraceCorruptBatches",alertstate="firing"})'}
      - {eval_time: 21m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceCorruptBatches, a later batch
    interval: 1m
    input_series:
      - series: 'millrace_request_errors_total{job="millrace",instance="n1",api="Produce",error="CORRUPT_MESSAGE"}'
        values: '1x19 2x9'
    promql_expr_test:
      - {eval_time: 19m, expr: &alert 'count(ALERTS{alertname="MillraceCorruptBatches",alertstate="firing"})'}
      - {eval_time: 21m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceIsrShrinks
    interval: 1m
    input_series:
      - series: 'millrace_isr_shrinks_total{job="millrace",instance="n1"}'
        values: '0x4 300x24 301x6 302x6 303x6'
    promql_expr_test:
      - {eval_time: 13m, expr: &alert 'count(ALERTS{alertname="MillraceIsrShrinks",alertstate="firing"})'}
      - {eval_time: 21m, expr: *alert}
      - {eval_time: 47m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceRequestsQueued
    interval: 1m
    input_series:
      - series: 'millrace_requests_queued{job="millrace",instance="n1",api="Fetch"}'
        values: '9000x30'
      - series: 'millrace_requests_queued{job="millrace",instance="n1",api="Produce"}'
        values: '500x9 501x20'
    promql_expr_test:
      - {eval_time: 13m, expr: &alert 'count(ALERTS{alertname="MillraceRequestsQueued",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceProduceLatency
    interval: 1m
    input_series:
      - series: 'millrace_request_seconds_bucket{job="millrace",instance="n1",api="Produce",le="0.05"}'
        values: '0+96x19 1918+94x30'
      - series: 'millrace_request_seconds_bucket{job="millrace",instance="n1",api="Produce",le="0.1"}'
        values: '0+100x50'
      - series: 'millrace_request_seconds_bucket{job="millrace",instance="n1",api="Produce",le="+Inf"}'
        values: '0+100x50'
    promql_expr_test:
      - {eval_time: 25m, expr: &alert 'count(ALERTS{alertname="MillraceProduceLatency",alertstate="firing"})'}
      - {eval_time: 38m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceGroupLag
    interval: 1m
    input_series:
      - series: 'millrace_group_lag_records{job="millrace",instance="n1",group="g",topic="t",partition="0"}'
        values: '5000x40'
      - series: 'millrace_group_lag_records{job="millrace",instance="n1",group="g",topic="t",partition="1"}'
        values: '5000x19 5001x20'
    promql_expr_test:
      - {eval_time: 28m, expr: &alert 'count(ALERTS{alertname="MillraceGroupLag",alertstate="firing"})'}
      - {eval_time: 31m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceSlowProduce
    interval: 1m
    input_series:
      - series: 'millrace_request_seconds_bucket{job="millrace",instance="n1",api="Produce",le="0.1"}'
        values: '0+60x19 1140x40'
      - series: 'millrace_request_seconds_bucket{job="millrace",instance="n1",api="Produce",le="5"}'
        values: '0+60x60'
      - series: 'millrace_request_seconds_bucket{job="millrace",instance="n1",api="Produce",le="+Inf"}'
        values: '0+60x60'
    promql_expr_test:
      - {eval_time: 25m, expr: &alert 'count(ALERTS{alertname="MillraceSlowProduce",alertstate="firing"})'}
      - {eval_time: 38m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceGroupFallsBehind
    interval: 1m
    input_series:
      - series: 'millrace_group_lag_seconds{job="millrace",instance="n1",group="g",topic="t"}'
        values: '1x9 400x20'
    promql_expr_test:
      - {eval_time: 18m, expr: &alert 'count(ALERTS{alertname="MillraceGroupFallsBehind",alertstate="firing"})'}
      - {eval_time: 21m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceGroupWaitsAtSplit
    interval: 1m
    input_series:
      - series: 'millrace_group_split_wait_seconds{job="millrace",instance="n1",group="g"}'
        values: '0+60x20'
    promql_expr_test:
      - {eval_time: 14m, expr: &alert 'count(ALERTS{alertname="MillraceGroupWaitsAtSplit",alertstate="firing"})'}
      - {eval_time: 17m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceGroupNearsRetention
    interval: 1m
    input_series:
      - series: 'millrace_group_retention_used_percent{job="millrace",instance="n1",group="g",topic="t"}'
        values: '66+1x20'
    promql_expr_test:
      - {eval_time: 10m, expr: &alert 'count(ALERTS{alertname="MillraceGroupNearsRetention",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  # the count moves to another node after 80 minutes, and rises there
  - name: MillraceRecordsDeletedUnread
    interval: 1m
    input_series:
      - series: 'millrace_group_deleted_unread_records{job="millrace",instance="n1",group="g",topic="t",partition="0"}'
        values: '_x10 137x69'
      - series: 'millrace_group_deleted_unread_records{job="millrace",instance="n2",group="g",topic="t",partition="0"}'
        values: '_x80 137x9 140x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceRecordsDeletedUnread",alertstate="firing"})'}
      - {eval_time: 11m, expr: *alert, exp_samples: [{value: 1}]}
      - {eval_time: 82m, expr: *alert}
      - {eval_time: 91m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceQueueHeldUp
    interval: 1m
    input_series:
      - series: 'millrace_share_stalled{job="millrace",instance="n1",group="g",topic="t",partition="0",reason="locks"}'
        values: '_x10 1x9'
    promql_expr_test:
      - {eval_time: 11m, expr: &alert 'count(ALERTS{alertname="MillraceQueueHeldUp",alertstate="firing"})'}
      - {eval_time: 13m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceGroupStands
    interval: 1m
    input_series:
      - series: 'millrace_group_lag_records{job="millrace",instance="n1",group="g",topic="t"}'
        values: '5x9 10+10x60'
    promql_expr_test:
      - {eval_time: 35m, expr: &alert 'count(ALERTS{alertname="MillraceGroupStands",alertstate="firing"})'}
      - {eval_time: 42m, expr: *alert, exp_samples: [{value: 1}]}

  - name: a lag without anything to read
    interval: 1m
    input_series:
      - series: 'millrace_group_lag_records{instance="n1",group="g",topic="t",partition="0"}'
        values: '20000+100x60'
      - series: 'millrace_group_lag_seconds{instance="n1",group="g",topic="t",partition="0"}'
        values: '0+60x60'
      - series: 'millrace_group_unread_records{instance="n1",group="g",topic="t",partition="0"}'
        values: '0x60'
      - series: 'millrace_group_unread_seconds{instance="n1",group="g",topic="t",partition="0"}'
        values: '0x60'
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{group="g",alertstate="firing"})'}

  - name: a group that was used once, until it returns
    interval: 1m
    input_series:
      - series: 'millrace_group_lag_records{instance="n1",group="g",topic="t",partition="0"}'
        values: '0x20 20000+100x300'
      - series: 'millrace_group_lag_seconds{instance="n1",group="g",topic="t",partition="0"}'
        values: '0x20 0+60x300'
      - series: 'millrace_group_retention_used_percent{instance="n1",group="g",topic="t",partition="0"}'
        values: '_x20 90x300'
      - series: 'millrace_group_deleted_unread_records{instance="n1",group="g",topic="t",partition="0"}'
        values: '_x40 7x280'
      - series: 'millrace_group_idle_seconds{instance="n1",group="g"}'
        values: '_x10 0x2 60+60x91 0x70'
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{group="g",alertstate="firing"})'}
      - {eval_time: 104m, expr: 'count(ALERTS{group="g",alertstate="firing"})'}
      - {eval_time: 105m, expr: 'count(ALERTS{group="g",alertstate="firing"})', exp_samples: [{value: 1}]}
      - {eval_time: 140m, expr: 'count(ALERTS{group="g",alertstate="firing"})', exp_samples: [{value: 5}]}
      - {eval_time: 170m, expr: 'count(ALERTS{group="g",alertstate="firing"})', exp_samples: [{value: 4}]}

  - name: a service that has stopped
    interval: 1m
    input_series:
      - series: 'millrace_group_lag_records{instance="n1",group="g",topic="t",partition="0"}'
        values: '0x20 20000+100x300'
      - series: 'millrace_group_lag_seconds{instance="n1",group="g",topic="t",partition="0"}'
        values: '0x20 0+60x300'
      - series: 'millrace_group_retention_used_percent{instance="n1",group="g",topic="t",partition="0"}'
        values: '_x20 90x300'
      - series: 'millrace_group_deleted_unread_records{instance="n1",group="g",topic="t",partition="0"}'
        values: '_x40 7x280'
      - series: 'millrace_group_idle_seconds{instance="n1",group="g"}'
        values: '0x15 60+60x60'
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{group="g",alertstate="firing"})', exp_samples: [{value: 5}]}

  - name: MillraceClientStateNearLimit
    interval: 1m
    input_series:
      - series: 'millrace_client_state_used_percent{job="millrace",instance="n1",kind="groups"}'
        values: '80x9 81x9'
    promql_expr_test:
      - {eval_time: 14m, expr: &alert 'count(ALERTS{alertname="MillraceClientStateNearLimit",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceProducersRefused
    interval: 1m
    input_series:
      - series: 'millrace_producers_refused_total{job="millrace",instance="n1"}'
        values: '0x9 5x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceProducersRefused",alertstate="firing"})'}
      - {eval_time: 11m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceActiveProducersEvicted
    interval: 1m
    input_series:
      - series: 'millrace_producers_evicted_total{job="millrace",instance="n1",state="active"}'
        values: '0x9 5x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceActiveProducersEvicted",alertstate="firing"})'}
      - {eval_time: 11m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLoopBusy
    interval: 1m
    input_series:
      - series: 'millrace_loop_utilisation_percent{job="millrace",instance="n1",loop="0"}'
        values: '50x9 95x20'
    promql_expr_test:
      - {eval_time: 18m, expr: &alert 'count(ALERTS{alertname="MillraceLoopBusy",alertstate="firing"})'}
      - {eval_time: 21m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLoopFailures
    interval: 1m
    input_series:
      - series: 'millrace_loop_failures_total{job="millrace",instance="n1",loop="0"}'
        values: '0x9 1x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceLoopFailures",alertstate="firing"})'}
      - {eval_time: 11m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLoopFailures, before the first sample
    interval: 1m
    input_series:
      - series: 'millrace_loop_failures_total{job="millrace",instance="n1",loop="0"}'
        values: '_x5 1x20'
    promql_expr_test:
      - {eval_time: 20m, expr: &alert 'count(ALERTS{alertname="MillraceLoopFailures",alertstate="firing"})'}
      - {eval_time: 6m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceBadFrames
    interval: 1m
    input_series:
      - series: 'millrace_connections_closed_total{job="millrace",instance="n1",reason="tls"}'
        values: '0x4 2x4 30x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceBadFrames",alertstate="firing"})'}
      - {eval_time: 11m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceConnectionsRefused
    interval: 1m
    input_series:
      - series: 'millrace_connections_closed_total{job="millrace",instance="n1",reason="too_many"}'
        values: '0x9 1x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceConnectionsRefused",alertstate="firing"})'}
      - {eval_time: 11m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceConnectionsRefused, before the first sample
    interval: 1m
    input_series:
      - series: 'millrace_accept_failures_total{job="millrace",instance="n1"}'
        values: '_x5 1x20'
    promql_expr_test:
      - {eval_time: 20m, expr: &alert 'count(ALERTS{alertname="MillraceConnectionsRefused",alertstate="firing"})'}
      - {eval_time: 6m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLogCut, after a short stop
    interval: 1m
    input_series:
      - series: 'millrace_log_cut_bytes_total{job="millrace",instance="n1",dir="d"}'
        values: '0x9 _x2 500x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceLogCut",alertstate="firing"})'}
      - {eval_time: 14m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLogCut, after a long stop
    interval: 1m
    input_series:
      - series: 'millrace_log_cut_bytes_total{job="millrace",instance="n1",dir="d"}'
        values: '0x9 _x15 500x20'
    promql_expr_test:
      - {eval_time: 40m, expr: &alert 'count(ALERTS{alertname="MillraceLogCut",alertstate="firing"})'}
      - {eval_time: 28m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLogCut, as many bytes as at the last start
    interval: 1m
    input_series:
      - series: 'millrace_log_cut_bytes_total{job="millrace",instance="n1",dir="d"}'
        values: '500x30'
      - series: 'process_start_time_seconds{job="millrace",instance="n1"}'
        values: '0x19 1190x10'
    promql_expr_test:
      - {eval_time: 19m, expr: &alert 'count(ALERTS{alertname="MillraceLogCut",alertstate="firing"})'}
      - {eval_time: 22m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceSlowDisk
    interval: 1m
    input_series:
      - series: 'millrace_log_sync_seconds_bucket{job="millrace",instance="n1",dir="d",le="0.1"}'
        values: '0+60x19 1140x40'
      - series: 'millrace_log_sync_seconds_bucket{job="millrace",instance="n1",dir="d",le="5"}'
        values: '0+60x60'
      - series: 'millrace_log_sync_seconds_bucket{job="millrace",instance="n1",dir="d",le="+Inf"}'
        values: '0+60x60'
    promql_expr_test:
      - {eval_time: 25m, expr: &alert 'count(ALERTS{alertname="MillraceSlowDisk",alertstate="firing"})'}
      - {eval_time: 38m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDiskFillsUp
    interval: 1m
    input_series:
      - series: 'millrace_disk_size_bytes{job="millrace",instance="n1",dir="d"}'
        values: '100x40'
      - series: 'millrace_disk_free_bytes{job="millrace",instance="n1",dir="d"}'
        values: '21x9 19x30'
    promql_expr_test:
      - {eval_time: 18m, expr: &alert 'count(ALERTS{alertname="MillraceDiskFillsUp",severity="warning",alertstate="firing"})'}
      - {eval_time: 21m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDiskNearlyFull
    interval: 1m
    input_series:
      - series: 'millrace_disk_size_bytes{job="millrace",instance="n1",dir="d"}'
        values: '100x40'
      - series: 'millrace_disk_free_bytes{job="millrace",instance="n1",dir="d"}'
        values: '50x9 9x30'
    promql_expr_test:
      - {eval_time: 13m, expr: &alert 'count(ALERTS{alertname="MillraceDiskNearlyFull",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDiskQuotaNearlyUsed
    interval: 1m
    input_series:
      - series: 'millrace_disk_quota_bytes{job="millrace",instance="n1",prefix="a."}'
        values: '100x20'
      - series: 'millrace_disk_quota_used_bytes{job="millrace",instance="n1",prefix="a."}'
        values: '50x9 95x10'
    promql_expr_test:
      - {eval_time: 13m, expr: &alert 'count(ALERTS{alertname="MillraceDiskQuotaNearlyUsed",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDiskFailed
    interval: 1m
    input_series:
      - series: 'millrace_disk_failed{job="millrace",instance="n1",dir="d"}'
        values: '0x9 1x2'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceDiskFailed",alertstate="firing"})'}
      - {eval_time: 10m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDiskStalled
    interval: 1m
    input_series:
      - series: 'millrace_disk_stalled{job="millrace",instance="n1",dir="d"}'
        values: '0x9 1x2'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceDiskStalled",alertstate="firing"})'}
      - {eval_time: 10m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDiskFull
    interval: 1m
    input_series:
      - series: 'millrace_disk_full{job="millrace",instance="n1",dir="d"}'
        values: '0x9 1x2'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceDiskFull",alertstate="firing"})'}
      - {eval_time: 10m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceHeapFull
    interval: 1m
    input_series:
      - series: 'jvm_memory_max_bytes{job="millrace",instance="n1",area="heap"}'
        values: '100x30'
      - series: 'jvm_memory_used_bytes{job="millrace",instance="n1",area="heap"}'
        values: '50x9 95x20'
    promql_expr_test:
      - {eval_time: 23m, expr: &alert 'count(ALERTS{alertname="MillraceHeapFull",alertstate="firing"})'}
      - {eval_time: 26m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceGarbage
    interval: 1m
    input_series:
      - series: 'jvm_gc_collection_seconds_sum{job="millrace",instance="n1",gc="Copy"}'
        values: '0x9 30+30x30'
    promql_expr_test:
      - {eval_time: 15m, expr: &alert 'count(ALERTS{alertname="MillraceGarbage",alertstate="firing"})'}
      - {eval_time: 28m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceFilesRunOut
    interval: 1m
    input_series:
      - series: 'process_max_fds{job="millrace",instance="n1"}'
        values: '100x30'
      - series: 'process_open_fds{job="millrace",instance="n1"}'
        values: '50x9 90x20'
    promql_expr_test:
      - {eval_time: 18m, expr: &alert 'count(ALERTS{alertname="MillraceFilesRunOut",alertstate="firing"})'}
      - {eval_time: 21m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceCannotCompact
    interval: 1m
    input_series:
      - series: 'millrace_log_cleaner_uncleanable_partitions{job="millrace",instance="n1",dir="d"}'
        values: '0x9 1x2'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceCannotCompact",alertstate="firing"})'}
      - {eval_time: 10m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDamagedRecords, found by the scrubber
    interval: 1m
    input_series:
      - series: 'millrace_log_scrub_damaged_total{job="millrace",instance="n1",dir="d"}'
        values: '0x9 1x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceDamagedRecords",alertstate="firing"})'}
      - {eval_time: 11m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDamagedRecords, found at the start of a pod with a new address
    interval: 1m
    input_series:
      - series: 'millrace_log_quarantined_offsets_total{job="millrace",instance="n1",dir="d"}'
        values: '_x10 500x70'
    promql_expr_test:
      - {eval_time: 75m, expr: &alert 'count(ALERTS{alertname="MillraceDamagedRecords",alertstate="firing"})'}
      - {eval_time: 13m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceDiskMisreads, before the first sample
    interval: 1m
    input_series:
      - series: 'millrace_log_scrub_misread_total{job="millrace",instance="n1",dir="d"}'
        values: '_x5 1x5'
    promql_expr_test:
      - {eval_time: 4m, expr: &alert 'count(ALERTS{alertname="MillraceDiskMisreads",alertstate="firing"})'}
      - {eval_time: 6m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceCannotMend
    interval: 1m
    input_series:
      - series: 'millrace_log_scrub_failing_partitions{job="millrace",instance="n1",dir="d"}'
        values: '0x9 1x90'
    promql_expr_test:
      - {eval_time: 68m, expr: &alert 'count(ALERTS{alertname="MillraceCannotMend",alertstate="firing"})'}
      - {eval_time: 71m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceVerifiesTooSlowly
    interval: 1m
    input_series:
      - series: 'millrace_log_scrub_oldest_seconds{job="millrace",instance="n1",dir="d"}'
        values: '1000x9 2600000x2'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceVerifiesTooSlowly",alertstate="firing"})'}
      - {eval_time: 10m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceObjectStoreUnusable
    interval: 1m
    input_series:
      - series: 'millrace_object_store_usable{job="millrace",instance="n1"}'
        values: '1x9 0x9'
    promql_expr_test:
      - {eval_time: 14m, expr: &alert 'count(ALERTS{alertname="MillraceObjectStoreUnusable",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceObjectStoreHeld
    interval: 1m
    input_series:
      - series: 'millrace_object_store_holds{job="millrace",instance="n1"}'
        values: '0x9 1x9'
    promql_expr_test:
      - {eval_time: 9m, expr: &alert 'count(ALERTS{alertname="MillraceObjectStoreHeld",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceUploadsBehind
    interval: 1m
    input_series:
      - series: 'millrace_object_store_upload_lag_seconds{job="millrace",instance="n1"}'
        values: '210x9 400x9'
    promql_expr_test:
      - {eval_time: 14m, expr: &alert 'count(ALERTS{alertname="MillraceUploadsBehind",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceBackupTooOld
    interval: 1m
    input_series:
      - series: 'millrace_object_store_backup_age_seconds{job="millrace",instance="n1"}'
        values: '30x9 400x9'
    promql_expr_test:
      - {eval_time: 14m, expr: &alert 'count(ALERTS{alertname="MillraceBackupTooOld",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLinkBehind
    interval: 1m
    input_series:
      - series: 'millrace_link_lag_seconds{job="millrace",instance="n1",link="east"}'
        values: '5x9 90x9'
    promql_expr_test:
      - {eval_time: 14m, expr: &alert 'count(ALERTS{alertname="MillraceLinkBehind",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLinkLagUnknown
    interval: 1m
    input_series:
      - series: 'millrace_link_lag_seconds{job="millrace",instance="n1",link="east"}'
        values: '0x9 -1x9'
      - series: 'millrace_link_lag_seconds{job="millrace",instance="n1",link="paused"}'
        values: '-1x19'
      - series: 'millrace_link_paused{job="millrace",instance="n1",link="paused"}'
        values: '1x19'
    promql_expr_test:
      - {eval_time: 14m, expr: &alert 'count(ALERTS{alertname="MillraceLinkLagUnknown",alertstate="firing"})'}
      - {eval_time: 16m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLinkStopped
    interval: 1m
    input_series:
      - series: 'millrace_link_stopped_partitions{job="millrace",instance="n1",link="east"}'
        values: '0x9 2x9'
    promql_expr_test:
      - {eval_time: 10m, expr: &alert 'count(ALERTS{alertname="MillraceLinkStopped",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLinkLacksTopics
    interval: 1m
    input_series:
      - series: 'millrace_link_uncopied_topics{job="millrace",instance="n1",link="east"}'
        values: '0x9 1x9'
    promql_expr_test:
      - {eval_time: 10m, expr: &alert 'count(ALERTS{alertname="MillraceLinkLacksTopics",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLinkTroubled
    interval: 1m
    input_series:
      - series: 'millrace_link_troubles{job="millrace",instance="n1",link="east"}'
        values: '0x9 1x19'
    promql_expr_test:
      - {eval_time: 24m, expr: &alert 'count(ALERTS{alertname="MillraceLinkTroubled",alertstate="firing"})'}
      - {eval_time: 26m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLinkPaused
    interval: 1m
    input_series:
      - series: 'millrace_link_paused{job="millrace",instance="n1",link="east"}'
        values: '0x9 1x69'
    promql_expr_test:
      - {eval_time: 69m, expr: &alert 'count(ALERTS{alertname="MillraceLinkPaused",alertstate="firing"})'}
      - {eval_time: 71m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLinkStrayWrites
    interval: 1m
    input_series:
      - series: 'millrace_link_stray_records{job="millrace",instance="n1",link="east"}'
        values: '0x9 3x9'
    promql_expr_test:
      - {eval_time: 10m, expr: &alert 'count(ALERTS{alertname="MillraceLinkStrayWrites",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillracePartitionersDisagree
    interval: 1m
    input_series:
      - series: 'millrace_partitioner_conflict{job="millrace",instance="n1",topic="orders",client_id="shop",partitioner="crc32"}'
        values: '_x10 1x9'
    promql_expr_test:
      - {eval_time: 10m, expr: &alert 'count(ALERTS{alertname="MillracePartitionersDisagree",alertstate="firing"})'}
      - {eval_time: 12m, expr: *alert, exp_samples: [{value: 1}]}

  - name: MillraceLateBatches
    interval: 1m
    input_series:
      - series: 'millrace_late_batches_total{job="millrace",instance="n1",topic="orders"}'
        values: '0x19 1x29'
      # late before the first scrape of its series
      - series: 'millrace_late_batches_total{job="millrace",instance="n1",topic="payments"}'
        values: '_x20 1x29'
    promql_expr_test:
      - {eval_time: 19m, expr: &alert 'count(ALERTS{alertname="MillraceLateBatches",alertstate="firing"})'}
      - {eval_time: 22m, expr: *alert, exp_samples: [{value: 2}]}
      - {eval_time: 40m, expr: *alert}
