# Run by "promtool test rules", from the directory "overlay/server".
rule_files: [ ../../../../../../../../../conf/alerts.yml ]
evaluation_interval: 1m
tests:
  - name: nothing is wrong
    interval: 1m
    input_series:
      - { series: 'up{job="banyan", instance="a"}', values: '1x60' }
      - { series: 'banyan_node_info{job="banyan", instance="a", name="a", cluster="c", group="g"}', values: '1x60' }
      - { series: 'banyan_node_info{job="banyan", instance="b", name="b", cluster="c", group="g"}', values: '1x60' }
      - { series: 'banyan_tree_attached{job="banyan", instance="a"}', values: '1x60' }
      - { series: 'banyan_tree_subtree_members{job="banyan", instance="a"}', values: '1x60' }
      - { series: 'banyan_tree_subtree_members{job="banyan", instance="b"}', values: '0x60' }
      - { series: 'banyan_transfer_idle_seconds{job="banyan", instance="a"}', values: '0+2x60' }
      - { series: 'banyan_certificate_end_timestamp_seconds{job="banyan", instance="a", of="node"}', values: '9000000x60' }
      - { series: 'banyan_disk_free_bytes{job="banyan", instance="a", directory="/srv", use="received"}', values: '50x60' }
      - { series: 'banyan_disk_size_bytes{job="banyan", instance="a", directory="/srv", use="received"}', values: '100x60' }
      - { series: 'banyan_disk_reserve_bytes{job="banyan", instance="a", directory="/srv", use="received"}', values: '5x60' }
      - { series: 'banyan_link_protocol_errors_total{job="banyan", instance="a"}', values: '7x60' }
      - { series: 'jvm_gc_collection_seconds_sum{job="banyan", instance="a", gc="Copy"}', values: '0+1x60' }
      - { series: 'banyan_pause_seconds_total{job="banyan", instance="a"}', values: '0+1x60' }
      - { series: 'banyan_event_loop_stall_seconds_total{job="banyan", instance="a"}', values: '0+1x60' }
    promql_expr_test:
      - { expr: 'count(ALERTS)', eval_time: 50m, exp_samples: [] }

  - name: a node is down, another one detached, and a third has a tree of its own
    interval: 1m
    input_series:
      - { series: 'up{job="banyan", instance="a"}', values: '0x60' }
      - { series: 'banyan_tree_attached{job="banyan", instance="b"}', values: '0x60' }
      - { series: 'banyan_node_info{job="banyan", instance="b", name="b", cluster="c", group="g"}', values: '1x60' }
      - { series: 'banyan_node_info{job="banyan", instance="c", name="c", cluster="c", group="g"}', values: '1x60' }
      - { series: 'banyan_tree_subtree_members{job="banyan", instance="b"}', values: '0x60' }
      - { series: 'banyan_tree_subtree_members{job="banyan", instance="c"}', values: '0x60' }
    promql_expr_test:
      - expr: 'sum by (alertname, instance, group) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="BanyanNodeDown", instance="a"}', value: 1 }
          - { labels: '{alertname="BanyanNodeDetached", instance="b"}', value: 1 }
          - { labels: '{alertname="BanyanGroupInParts", group="g"}', value: 1 }

  - name: files, certificates, disks and memory
    interval: 1m
    input_series:
      - { series: 'banyan_transfer_idle_seconds{job="banyan", instance="a"}', values: '0+60x60' }
      - { series: 'banyan_transfers_ended_total{job="banyan", instance="a", role="receiver", outcome="failed"}', values: '0x20 1x40' }
      - { series: 'banyan_certificate_end_timestamp_seconds{job="banyan", instance="a", of="node"}', values: '90000x60' }
      - { series: 'banyan_disk_free_bytes{job="banyan", instance="a", directory="/srv", use="received"}', values: '4x60' }
      - { series: 'banyan_disk_size_bytes{job="banyan", instance="a", directory="/srv", use="received"}', values: '100x60' }
      - { series: 'banyan_disk_reserve_bytes{job="banyan", instance="a", directory="/srv", use="received"}', values: '5x60' }
      - { series: 'jvm_gc_collection_seconds_sum{job="banyan", instance="a", gc="Copy"}', values: '0+20x60' }
      - { series: 'banyan_cluster_joined{job="banyan", instance="a"}', values: '1x60' }
      - { series: 'banyan_pause_seconds_total{job="banyan", instance="a"}', values: '0+20x60' }
      - { series: 'banyan_event_loop_stall_seconds_total{job="banyan", instance="a"}', values: '0x60' }
    promql_expr_test:
      - expr: 'sum by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="BanyanTransferStuck"}', value: 1 }
          - { labels: '{alertname="BanyanTransfersFail"}', value: 1 }
          - { labels: '{alertname="BanyanCertificateEnds"}', value: 1 }
          - { labels: '{alertname="BanyanDiskFull"}', value: 1 }
          - { labels: '{alertname="BanyanDiskReserveBreached"}', value: 1 }
          - { labels: '{alertname="BanyanMemoryShort"}', value: 1 }
          - { labels: '{alertname="BanyanNodeStandsStill"}', value: 1 }

  - name: a certificate that lasts one hour
    interval: 1m
    input_series:
      - { series: 'banyan_certificate_start_timestamp_seconds{job="banyan", instance="a", of="node"}', values: '0x60' }
      - { series: 'banyan_certificate_end_timestamp_seconds{job="banyan", instance="a", of="node"}', values: '3600x60' }
    promql_expr_test:
      - { expr: 'count(ALERTS)', eval_time: 45m, exp_samples: [] }
      - { expr: 'count(ALERTS)', eval_time: 50m, exp_samples: [{ labels: '{}', value: 1 }] }

  - name: an embedded node with Micrometer, beside a JVM without a node
    interval: 1m
    input_series:
      - { series: 'banyan_cluster_joined{job="shop", instance="a"}', values: '1x60' }
      - { series: 'jvm_gc_pause_seconds_sum{job="shop", instance="a", action="end of minor GC"}', values: '0+20x60' }
      - { series: 'jvm_gc_pause_seconds_sum{job="shop", instance="b", action="end of minor GC"}', values: '0+20x60' }
      - { series: 'process_files_open_files{job="shop", instance="a"}', values: '95x60' }
      - { series: 'process_files_max_files{job="shop", instance="a"}', values: '100x60' }
    promql_expr_test:
      - expr: 'sum by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="BanyanMemoryShort", instance="a"}', value: 1 }
          - { labels: '{alertname="BanyanFilesExhausted", instance="a"}', value: 1 }

  - name: one member is unhealthy for ten minutes, and another for one
    interval: 1m
    input_series:
      - { series: 'banyan_deployment_unhealthy{job="banyan", instance="a", deployment="shop"}', values: '0x4 1x9 0x5' }
      - { series: 'banyan_deployment_unhealthy{job="banyan", instance="a", deployment="blog"}', values: '0x20' }
      - { series: 'banyan_deployment_unhealthy{job="banyan", instance="b", deployment="shop"}', values: '0x6 1 0x12' }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 6m, exp_samples: [] }
      - expr: 'sum by (alertname, instance, deployment) (ALERTS{alertstate="firing"})'
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="BanyanDeploymentUnhealthy", instance="a", deployment="shop"}', value: 1 }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 16m, exp_samples: [] }

  - name: one member stays behind a rollout that does not finish, and another catches up
    interval: 1m
    input_series:
      - { series: 'banyan_deployment_behind{job="banyan", instance="a", deployment="shop"}', values: '1x130' }
      - { series: 'banyan_deployment_behind{job="banyan", instance="b", deployment="shop"}', values: '1x20 0x110' }
      - { series: 'banyan_deployment_rollout_unfinished{job="banyan", instance="a", deployment="shop"}', values: '1x130' }
      - { series: 'banyan_deployment_rollout_unfinished{job="banyan", instance="b", deployment="shop"}', values: '1x130' }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 25m, exp_samples: [] }
      - expr: 'sum by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 125m
        exp_samples:
          - { labels: '{alertname="BanyanDeploymentBehind", instance="a"}', value: 1 }
          - { labels: '{alertname="BanyanRolloutUnfinished"}', value: 1 }

  - name: one store fails for ten minutes, one is damaged, and one has a single failure
    interval: 1m
    input_series:
      - { series: 'banyan_durable_store_failing{job="banyan", instance="a"}', values: '0x4 1x9 0x40' }
      - { series: 'banyan_durable_store_damaged{job="banyan", instance="b"}', values: '1x20 0x30' }
      - { series: 'banyan_durable_store_failing{job="banyan", instance="d"}', values: '0x8 1 0x40' }
      - { series: 'banyan_durable_store_failures_total{job="banyan", instance="d"}', values: '0x8 1x40' }
      - { series: 'banyan_durable_store_failures_total{job="banyan", instance="e"}', values: '0+5x14 70x40' }
    promql_expr_test:
      - expr: 'sum by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 11m
        exp_samples:
          - { labels: '{alertname="BanyanStoreFailing", instance="a"}', value: 1 }
          - { labels: '{alertname="BanyanStoreDamaged", instance="b"}', value: 1 }
          - { labels: '{alertname="BanyanStoreFailing", instance="e"}', value: 1 }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 40m, exp_samples: [] }

  - name: one durable name falls behind, one catches up, and one keeps pace
    interval: 1m
    input_series:
      - { series: 'banyan_durable_lag_messages{job="banyan", instance="a", name="billing"}', values: '0+500x60' }
      - { series: 'banyan_durable_lag_messages{job="banyan", instance="a", name="audit"}', values: '90000-500x60' }
      - { series: 'banyan_durable_lag_messages{job="banyan", instance="a", name="mail"}', values: '20x60' }
    promql_expr_test:
      - expr: 'sum by (alertname, name) (ALERTS{alertstate="firing"})'
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="BanyanDurableNameBehind", name="billing"}', value: 1 }

  - name: one node rejects messages, and another did long ago
    interval: 1m
    input_series:
      - { series: 'banyan_signatures_rejected_total{job="banyan", instance="a", kind="state"}', values: '0x20 3x10' }
      - { series: 'banyan_signatures_rejected_total{job="banyan", instance="b", kind="topic"}', values: '7x30' }
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples: [ { labels: '{alertname="BanyanMessagesRejected", instance="a"}', value: 1 } ]
