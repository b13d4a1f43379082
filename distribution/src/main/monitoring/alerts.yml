# Copyright 2026 the Mortise authors
# SPDX-License-Identifier: Apache-2.0
#
# Alert rules for Prometheus. The thresholds are starting points: change them to fit your load.
groups:
  - name: mortise-broker
    rules:
      - alert: MortiseDown
        expr: up{job=~".*mortise.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not responding to scrapes"
          description: The broker is down, its admin port is unreachable, or the login is refused. The Prometheus targets page shows the cause.
      - alert: MortiseNotReady
        expr: mortise_broker_ready == 0 unless on (instance) mortise_cluster_role{role="standby"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is running but not ready"
          description: Run mortise status to see what the broker is waiting for.
      - alert: MortiseAlarm
        expr: mortise_broker_alarms{alarm!~"source-incomplete|group-unavailable|group-full|standby-behind"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has raised the alarm {{ $labels.alarm }}"
          description: Run mortise status to see the cause and what to do.
      - alert: MortiseStandbyBehind
        expr: mortise_broker_alarms{alarm="standby-behind"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports a standby that is down, behind or cannot be promoted"
          description: The loss of the site would lose more than a few seconds. Run mortise cluster status to see the lag and the cause.
      - alert: MortiseRestarting
        expr: resets(mortise_process_uptime_seconds[30m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} started {{ $value }} times in 30 minutes"
          description: Check the last log entries before each start. The broker exits if it runs out of memory.
      - alert: MortisePluginFailed
        expr: mortise_plugin_failed > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "A plugin of {{ $labels.instance }} has failed"
          description: Run mortise plugin list to see the plugin and the cause.
      - alert: MortiseMetadataUnavailable
        expr: mortise_metadata_available == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot change its metadata"
          description: Topics, users and rules cannot be created or changed. Check the disk of the data directory, or the other nodes.
      - alert: MortiseUnexpectedErrors
        expr: increase(mortise_mqtt_failures_total[15m]) > 0 or increase(mortise_amqp_failures_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} closed connections after unexpected exceptions"
          description: This is a bug. Please report it with the stack trace from the log.

  - name: mortise-storage
    rules:
      - alert: MortiseDataLost
        expr: mortise_partition_lost_offsets_total > 0 or mortise_session_lost_states_total > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has lost acknowledged data"
          description: The broker's log names the lost data. Preserve the data directory unchanged. The alert clears when the broker restarts.
      - alert: MortiseDataDamaged
        expr: >-
          mortise_partition_damaged_ranges_total > 0
          or mortise_storage_segment_corrupt_total > 0
          or mortise_storage_rocksdb_corrupt_total > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found damaged data"
          description: The disk returns corrupt data, which is not served to clients. Run mortise status to see the damaged ranges. The alert clears when the broker restarts.
      - alert: MortiseWritesFailing
        expr: increase(mortise_partition_failed_rounds_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Disk writes are failing on {{ $labels.instance }}"
          description: Publishes are refused. The broker's log names the disk and the error.
      - alert: MortiseDirectoryOffline
        expr: mortise_partition_directory_online == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Directory {{ $labels.directory }} of {{ $labels.instance }} is offline"
          description: The partitions in this directory are unavailable. Run mortise status to see the cause.
      - alert: MortiseDiskAlmostFull
        expr: mortise_partition_directory_free_bytes / mortise_partition_directory_size_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Directory {{ $labels.directory }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          description: Add space, shorten retention or delete topics. Publishes are refused when the disk is full.
      - alert: MortiseDiskFillingUp
        expr: >-
          predict_linear(mortise_partition_directory_free_bytes[6h], 24 * 3600) < 0
          and mortise_partition_directory_free_bytes / mortise_partition_directory_size_bytes < 0.4
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Directory {{ $labels.directory }} of {{ $labels.instance }} will be full within a day"
          description: Add space, or shorten the retention of the growing topics.
      - alert: MortiseDiskSlow
        expr: rate(mortise_partition_force_seconds_sum[5m]) / rate(mortise_partition_force_seconds_count[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "An fsync in directory {{ $labels.directory }} of {{ $labels.instance }} takes {{ $value | humanizeDuration }}"
          description: Every durable acknowledgement waits at least that long. The disk is overloaded or failing.

  - name: mortise-journal
    rules:
      - alert: MortiseJournalGroupUnavailable
        expr: mortise_broker_alarms{alarm="group-unavailable"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports an unavailable journal group"
          description: The group takes no writes, and readers may wait for its records. Run mortise cluster status on the active node to see the group and the cause.
      - alert: MortiseJournalGroupFull
        expr: mortise_broker_alarms{alarm="group-full"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} reports a full journal group"
          description: The group takes no writes. Run mortise remote status to see why uploads are behind, or add disk space or another group.

  - name: mortise-resources
    rules:
      - alert: MortiseHeapAlmostFull
        expr: min_over_time(mortise_process_heap_bytes[10m]) / mortise_process_heap_limit_bytes > 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} stays {{ $value | humanizePercentage }} full"
          description: Garbage collection frees too little memory. Raise -Xmx in MORTISE_JAVA_OPTS.
      - alert: MortiseGarbageCollectionHigh
        expr: sum without (collector) (rate(mortise_process_gc_seconds_total{collector!~".* Cycles"}[5m])) > 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} pauses for garbage collection {{ $value | humanizePercentage }} of the time"
          description: Raise -Xmx in MORTISE_JAVA_OPTS.
      - alert: MortiseOpenFilesNearLimit
        expr: mortise_process_open_files / mortise_process_open_files_limit > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          description: At the limit, the broker can neither accept connections nor open logs. Raise LimitNOFILE or ulimit -n.

  - name: mortise-clients
    rules:
      - alert: MortiseCertificateExpiring
        expr: mortise_listener_certificate_expiry_seconds - time() < 14 * 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of listener {{ $labels.listener }} of {{ $labels.instance }} has expired, or will within 14 days"
          description: Replace the certificate and key files. The broker reloads them without a restart.
      - alert: MortiseConnectionsRefused
        expr: increase(mortise_listener_refused_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Listener {{ $labels.listener }} of {{ $labels.instance }} is refusing connections"
          description: The listener has reached maxConnections, or the heap is full. Raise the limit, or find the clients that leave connections open.
      - alert: MortiseLoginsRefused
        expr: rate(mortise_security_authentications_total{outcome="refused"}[5m]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} logins a second"
          description: Clients use an outdated password, or an attacker is guessing passwords. The broker's log names the users and addresses.
      - alert: MortiseSessionTakeovers
        expr: rate(mortise_session_takeovers_total[5m]) > 0.5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "MQTT clients of {{ $labels.instance }} keep taking over each other's sessions"
          description: Two clients use the same client identifier.

  - name: mortise-consumers
    rules:
      - alert: MortiseConsumerGroupLagging
        expr: mortise_consumer_group_lag_records > 1000 and deriv(mortise_consumer_group_lag_records[10m]) >= 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.instance }} is {{ $value | humanize }} records behind and is not catching up"
          description: The group's consumers are missing, stuck or too slow. Delete the group if it is no longer used.
      - alert: MortiseQueueNotConsumed
        expr: mortise_queue_oldest_message_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A message has waited in a queue of {{ $labels.instance }} for {{ $value | humanizeDuration }}"
          description: Consumers are missing or too slow. Run mortise queue list to see which queues have waiting messages.
      - alert: MortiseDeadLettersStuck
        expr: mortise_queue_kept_dead_messages > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} dead letters of {{ $labels.instance }} cannot be routed"
          description: Their dead-letter exchange or its queue is missing, or that queue is full.
      - alert: MortiseMessagesDropped
        expr: rate(mortise_session_qos0_dropped_messages_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops {{ $value | humanize }} QoS 0 messages a second"
          description: MQTT subscribers cannot keep up with the publishers.
      - alert: MortiseMessagesDeletedUnread
        expr: >-
          increase(mortise_session_overtaken_offsets_total[15m]) > 0
          or increase(mortise_queue_overtaken_messages_total[15m]) > 0
          or increase(mortise_partition_overtaken_holds_total[15m]) > 0
          or increase(mortise_connector_overtaken_offsets_total[15m]) > 0
          or (mortise_connector_overtaken_offsets_total > 0 unless mortise_connector_overtaken_offsets_total offset 15m)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} deleted messages before a session, queue or connector had read them"
          description: The retention time is shorter than the time that readers stay offline.
      - alert: MortiseConnectorFailed
        expr: mortise_connector_failed > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "A connector of {{ $labels.instance }} has failed"
          description: Run mortise connector list to find the connector, and mortise connector status NAME to see the cause.
      - alert: MortiseSourceIncomplete
        expr: mortise_broker_alarms{alarm="source-incomplete"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The topics of a connector of {{ $labels.instance }} may differ from its tables"
          description: Run mortise status to see the table and the remedy. Some harmless DDL also raises this alarm.
      - alert: MortiseLinkLagUnknown
        # Only NaN differs from itself.
        expr: mortise_connector_lag_records != mortise_connector_lag_records
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Link {{ $labels.connector }} of {{ $labels.instance }} cannot read its source, so its copy may be behind"
          description: Run mortise link status NAME to see the cause and the last known lag.
      - alert: MortiseConnectorLagging
        expr: mortise_connector_lag_records > 1000 and deriv(mortise_connector_lag_records[10m]) >= 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Connector {{ $labels.connector }} of {{ $labels.instance }} is {{ $value | humanize }} records behind and is not catching up"
          description: Run mortise connector status NAME to see the cause. If the connector is healthy, increase tasks.max.
