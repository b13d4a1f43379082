# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# For promtool test rules: every alert fires for a sick broker, and none for a busy one that is well.
rule_files:
  - ../../../../../distribution/src/main/monitoring/alerts.yml
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="mortise", instance="sick"}', values: 0+0x60}
      - {series: 'up{job="mortise", instance="well"}', values: 1+0x60}
      - {series: 'mortise_broker_ready{job="mortise", instance="sick"}', values: 0+0x60}
      - {series: 'mortise_broker_ready{job="mortise", instance="well"}', values: 1+0x60}
      - {series: 'mortise_broker_alarms{job="mortise", instance="sick", alarm="disk-full"}', values: 1+0x60}
      - {series: 'mortise_broker_alarms{job="mortise", instance="well", alarm="disk-full"}', values: 0+0x60}
      - {series: 'mortise_process_uptime_seconds{job="mortise", instance="sick"}', values: 10+60x4 10+60x4 10+60x4 10+60x4 10+60x4 10+60x4 10+60x4 10+60x4 10+60x4 10+60x4 10+60x4 10+60x4}
      - {series: 'mortise_process_uptime_seconds{job="mortise", instance="well"}', values: 10+60x60}
      - {series: 'mortise_plugin_failed{job="mortise", instance="sick"}', values: 1+0x60}
      - {series: 'mortise_plugin_failed{job="mortise", instance="well"}', values: 0+0x60}
      - {series: 'mortise_metadata_available{job="mortise", instance="sick"}', values: 0+0x60}
      - {series: 'mortise_metadata_available{job="mortise", instance="well"}', values: 1+0x60}
      - {series: 'mortise_amqp_failures_total{job="mortise", instance="sick"}', values: 0+1x60}
      - {series: 'mortise_amqp_failures_total{job="mortise", instance="well"}', values: 3+0x60}
      - {series: 'mortise_partition_lost_offsets_total{job="mortise", instance="sick"}', values: 5+0x60}
      - {series: 'mortise_partition_lost_offsets_total{job="mortise", instance="well"}', values: 0+0x60}
      - {series: 'mortise_partition_damaged_ranges_total{job="mortise", instance="sick"}', values: 1+0x60}
      - {series: 'mortise_partition_damaged_ranges_total{job="mortise", instance="well"}', values: 0+0x60}
      - {series: 'mortise_partition_failed_rounds_total{job="mortise", instance="sick"}', values: 0+1x60}
      - {series: 'mortise_partition_failed_rounds_total{job="mortise", instance="well"}', values: 2+0x60}
      - {series: 'mortise_partition_directory_online{job="mortise", instance="sick", directory="data"}', values: 0+0x60}
      - {series: 'mortise_partition_directory_online{job="mortise", instance="well", directory="data"}', values: 1+0x60}
      - {series: 'mortise_partition_directory_free_bytes{job="mortise", instance="sick", directory="data"}', values: 9000-50x60}
      - {series: 'mortise_partition_directory_free_bytes{job="mortise", instance="well", directory="data"}', values: 90000-100x60}
      - {series: 'mortise_partition_directory_size_bytes{job="mortise", instance="sick", directory="data"}', values: 100000+0x60}
      - {series: 'mortise_partition_directory_size_bytes{job="mortise", instance="well", directory="data"}', values: 100000+0x60}
      - {series: 'mortise_partition_force_seconds_sum{job="mortise", instance="sick"}', values: 0+30x60}
      - {series: 'mortise_partition_force_seconds_sum{job="mortise", instance="well"}', values: 0+1x60}
      - {series: 'mortise_partition_force_seconds_count{job="mortise", instance="sick"}', values: 0+100x60}
      - {series: 'mortise_partition_force_seconds_count{job="mortise", instance="well"}', values: 0+1000x60}
      - {series: 'mortise_process_heap_bytes{job="mortise", instance="sick"}', values: 90+0x60}
      - {series: 'mortise_process_heap_bytes{job="mortise", instance="well"}', values: 20+15x5 20+15x5 20+15x5 20+15x5 20+15x5 20+15x5 20+15x5 20+15x5 20+15x5 20+15x5}
      - {series: 'mortise_process_heap_limit_bytes{job="mortise", instance="sick"}', values: 100+0x60}
      - {series: 'mortise_process_heap_limit_bytes{job="mortise", instance="well"}', values: 100+0x60}
      - {series: 'mortise_process_gc_seconds_total{job="mortise", instance="sick", collector="Copy"}', values: 0+20x60}
      - {series: 'mortise_process_gc_seconds_total{job="mortise", instance="well", collector="Copy"}', values: 0+1x60}
      - {series: 'mortise_process_gc_seconds_total{job="mortise", instance="sick", collector="ZGC Minor Cycles"}', values: 0+0x60}
      - {series: 'mortise_process_gc_seconds_total{job="mortise", instance="well", collector="ZGC Minor Cycles"}', values: 0+30x60}
      - {series: 'mortise_process_open_files{job="mortise", instance="sick"}', values: 900+0x60}
      - {series: 'mortise_process_open_files{job="mortise", instance="well"}', values: 100+0x60}
      - {series: 'mortise_process_open_files_limit{job="mortise", instance="sick"}', values: 1024+0x60}
      - {series: 'mortise_process_open_files_limit{job="mortise", instance="well"}', values: 1024+0x60}
      - {series: 'mortise_listener_certificate_expiry_seconds{job="mortise", instance="sick", listener="mqtts"}', values: 864000+0x60}
      - {series: 'mortise_listener_certificate_expiry_seconds{job="mortise", instance="well", listener="mqtts"}', values: 8640000+0x60}
      - {series: 'mortise_listener_refused_total{job="mortise", instance="sick", listener="mqtt"}', values: 0+5x60}
      - {series: 'mortise_listener_refused_total{job="mortise", instance="well", listener="mqtt"}', values: 5+0x60}
      - {series: 'mortise_security_authentications_total{job="mortise", instance="sick", outcome="refused"}', values: 0+600x60}
      - {series: 'mortise_security_authentications_total{job="mortise", instance="well", outcome="refused"}', values: 0+2x60}
      - {series: 'mortise_session_takeovers_total{job="mortise", instance="sick"}', values: 0+60x60}
      - {series: 'mortise_session_takeovers_total{job="mortise", instance="well"}', values: 0+1x60}
      - {series: 'mortise_consumer_group_lag_records{job="mortise", instance="sick", group="billing"}', values: 2000+100x60}
      - {series: 'mortise_consumer_group_lag_records{job="mortise", instance="well", group="billing"}', values: 900000-10000x60}
      - {series: 'mortise_consumer_group_lag_records{job="mortise", instance="sick", group="shipping"}', values: 0+0x60}
      - {series: 'mortise_consumer_group_lag_records{job="mortise", instance="well", group="shipping"}', values: 10+1x60}
      - {series: 'mortise_queue_oldest_message_seconds{job="mortise", instance="sick"}', values: 0+60x60}
      - {series: 'mortise_queue_oldest_message_seconds{job="mortise", instance="well"}', values: 2+0x60}
      - {series: 'mortise_queue_kept_dead_messages{job="mortise", instance="sick"}', values: 4+0x60}
      - {series: 'mortise_queue_kept_dead_messages{job="mortise", instance="well"}', values: 0+0x60}
      - {series: 'mortise_session_qos0_dropped_messages_total{job="mortise", instance="sick"}', values: 0+60x60}
      - {series: 'mortise_session_qos0_dropped_messages_total{job="mortise", instance="well"}', values: 60+0x60}
      - {series: 'mortise_queue_overtaken_messages_total{job="mortise", instance="sick"}', values: 0+1x60}
      - {series: 'mortise_queue_overtaken_messages_total{job="mortise", instance="well"}', values: 1+0x60}
      - {series: 'mortise_connector_failed{job="mortise", instance="sick"}', values: 1+0x60}
      - {series: 'mortise_connector_failed{job="mortise", instance="well"}', values: 0+0x60}
      - {series: 'mortise_connector_lag_records{job="mortise", instance="sick", connector="archive"}', values: 5000+0x60}
      - {series: 'mortise_connector_lag_records{job="mortise", instance="well", connector="archive"}', values: 50+0x60}
      - {series: 'mortise_connector_lag_records{job="mortise", instance="sick", connector="standby"}', values: NaN+0x60}
    promql_expr_test:
      - expr: count(ALERTS{instance="well"})
        eval_time: 50m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{instance="sick", alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - {labels: '{alertname="MortiseDown"}', value: 1}
          - {labels: '{alertname="MortiseNotReady"}', value: 1}
          - {labels: '{alertname="MortiseAlarm"}', value: 1}
          - {labels: '{alertname="MortiseRestarting"}', value: 1}
          - {labels: '{alertname="MortisePluginFailed"}', value: 1}
          - {labels: '{alertname="MortiseMetadataUnavailable"}', value: 1}
          - {labels: '{alertname="MortiseUnexpectedErrors"}', value: 1}
          - {labels: '{alertname="MortiseDataLost"}', value: 1}
          - {labels: '{alertname="MortiseDataDamaged"}', value: 1}
          - {labels: '{alertname="MortiseWritesFailing"}', value: 1}
          - {labels: '{alertname="MortiseDirectoryOffline"}', value: 1}
          - {labels: '{alertname="MortiseDiskAlmostFull"}', value: 1}
          - {labels: '{alertname="MortiseDiskFillingUp"}', value: 1}
          - {labels: '{alertname="MortiseDiskSlow"}', value: 1}
          - {labels: '{alertname="MortiseHeapAlmostFull"}', value: 1}
          - {labels: '{alertname="MortiseGarbageCollectionHigh"}', value: 1}
          - {labels: '{alertname="MortiseOpenFilesNearLimit"}', value: 1}
          - {labels: '{alertname="MortiseCertificateExpiring"}', value: 1}
          - {labels: '{alertname="MortiseConnectionsRefused"}', value: 1}
          - {labels: '{alertname="MortiseLoginsRefused"}', value: 1}
          - {labels: '{alertname="MortiseSessionTakeovers"}', value: 1}
          - {labels: '{alertname="MortiseConsumerGroupLagging"}', value: 1}
          - {labels: '{alertname="MortiseQueueNotConsumed"}', value: 1}
          - {labels: '{alertname="MortiseDeadLettersStuck"}', value: 1}
          - {labels: '{alertname="MortiseMessagesDropped"}', value: 1}
          - {labels: '{alertname="MortiseMessagesDeletedUnread"}', value: 1}
          - {labels: '{alertname="MortiseConnectorFailed"}', value: 1}
          - {labels: '{alertname="MortiseLinkLagUnknown"}', value: 1}
          - {labels: '{alertname="MortiseConnectorLagging"}', value: 1}
    alert_rule_test:
      - alertname: MortiseConsumerGroupLagging
        eval_time: 10m
        exp_alerts: []
      - alertname: MortiseConsumerGroupLagging
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, job: mortise, instance: sick, group: billing}
            exp_annotations:
              summary: Group billing of sick is 7k records behind and is not catching up
              description: The group's consumers are missing, stuck or too slow. Delete the group if it is no longer used.
  # Harmless DDL can raise this alarm, so it must not page.
  - interval: 1m
    input_series:
      - {series: 'mortise_broker_alarms{job="mortise", instance="altered", alarm="source-incomplete"}', values: 1+0x10}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="MortiseSourceIncomplete", severity="warning"}', value: 1}
  # A node of a cluster raises each of these alarms for three minutes, one after the other.
  - interval: 1m
    input_series:
      - {series: 'mortise_broker_alarms{job="mortise", instance="node1", alarm="no-leader"}', values: 0+0x1 1+0x2 0+0x20}
      - {series: 'mortise_broker_alarms{job="mortise", instance="node1", alarm="member-down"}', values: 0+0x5 1+0x2 0+0x20}
      - {series: 'mortise_broker_alarms{job="mortise", instance="node1", alarm="replica-behind"}', values: 0+0x9 1+0x2 0+0x20}
      - {series: 'mortise_broker_alarms{job="mortise", instance="node1", alarm="clock-skew"}', values: 0+0x13 1+0x2 0+0x20}
    alert_rule_test:
      - alertname: MortiseAlarm
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, job: mortise, instance: node1, alarm: no-leader}
            exp_annotations:
              summary: node1 has raised the alarm no-leader
              description: Run mortise status to see the cause and what to do.
      - alertname: MortiseAlarm
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: mortise, instance: node1, alarm: member-down}
            exp_annotations:
              summary: node1 has raised the alarm member-down
              description: Run mortise status to see the cause and what to do.
      - alertname: MortiseAlarm
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, job: mortise, instance: node1, alarm: replica-behind}
            exp_annotations:
              summary: node1 has raised the alarm replica-behind
              description: Run mortise status to see the cause and what to do.
      - alertname: MortiseAlarm
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, job: mortise, instance: node1, alarm: clock-skew}
            exp_annotations:
              summary: node1 has raised the alarm clock-skew
              description: Run mortise status to see the cause and what to do.
  # A standby is never ready, and its alarm has an alert of its own.
  - interval: 1m
    input_series:
      - {series: 'mortise_broker_ready{job="mortise", instance="node3"}', values: 0+0x10}
      - {series: 'mortise_cluster_role{job="mortise", instance="node3", role="standby"}', values: 1+0x10}
      - {series: 'mortise_broker_alarms{job="mortise", instance="node3", alarm="standby-behind"}', values: 1+0x10}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="MortiseStandbyBehind", severity="critical"}', value: 1}
  # Each alarm of a journal group raises its own alert, and not also MortiseAlarm.
  - interval: 1m
    input_series:
      - {series: 'mortise_broker_alarms{job="mortise", instance="node1", alarm="group-unavailable"}', values: 1+0x4 0+0x10}
      - {series: 'mortise_broker_alarms{job="mortise", instance="node1", alarm="group-full"}', values: 0+0x4 1+0x10}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="MortiseJournalGroupUnavailable", severity="critical"}', value: 1}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="MortiseJournalGroupFull", severity="critical"}', value: 1}
  # A task that starts after the deletion has counted it before its first scrape.
  - interval: 1m
    input_series:
      - {series: 'mortise_connector_overtaken_offsets_total{job="mortise", instance="node1"}', values: _x4 85+0x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="MortiseMessagesDeletedUnread"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
