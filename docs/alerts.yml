# Alert rules for Prometheus. Load them with `rule_files: [alerts.yml]`, and name the job that scrapes the nodes
# "millrace". Adapt the thresholds to your load. alerts-test.yml has a case for each alert.
#
# increase() misses what a counter has counted before its first sample, so rules for rare events also fire for a series
# that is new and not 0 (`x > 0 unless x offset ...`), and for what a node has counted since a recent start.
groups:
  - name: millrace
    rules:
      - alert: MillraceDown
        expr: up{job="millrace"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          action: "Check its log and /health/ready."

      - alert: MillraceRestarts
        expr: changes(process_start_time_seconds{job="millrace"}[15m]) > 2
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} was started {{ $value }} times in 15 minutes"
          action: "Read the last lines of its log before each start."

      - alert: MillracePartitionsOffline
        expr: max(millrace_partitions_offline{job="millrace"}) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader and cannot be written to"
          action: "Start the nodes that are down; `millrace topic describe` shows the replicas. A topic also has no leaders while it is restored."

      - alert: MillraceNodeIsFenced
        expr: max(millrace_nodes_fenced{job="millrace"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes are down or disconnected"
          action: "`millrace node list` names them. If one is lost permanently: `millrace node remove`."

      # A node without contact to the quorum may not know that a demotion has ended.
      - alert: MillraceNodeIsDemoted
        expr: max by (node_id, evidence) (millrace_node_demoted{job="millrace"} unless on (instance) millrace_quorum_is_near == 0) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "node {{ $labels.node_id }} is demoted: {{ $labels.evidence }}"
          action: "Check its disk, network and clock; it returns by itself once it is healthy for its probation."

      - alert: MillraceUnderReplicated
        expr: sum(millrace_partitions_under_replicated{job="millrace"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions have replicas that are not in sync"
          action: "A node is down or too slow: check `millrace node list` and its disk. See docs/operate/failures.md."

      # One restart of a node does not fire it.
      - alert: MillraceIsrShrinks
        expr: increase(millrace_isr_shrinks_total{job="millrace"}[10m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "replicas keep leaving the ISRs of partitions that {{ $labels.instance }} leads"
          action: "Unless nodes are being restarted, look for a follower with a slow disk, a slow network or long pauses."

      - alert: MillraceReplicaConflict
        expr: millrace_replica_conflict{job="millrace"} > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has committed records of {{ $labels.topic }} that their leader has lost"
          action: "Its log says how to save them. See 'A disk is restored from a snapshot' in docs/operate/failures.md."

      - alert: MillraceStrayDirectories
        expr: millrace_stray_directories{job="millrace"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has set records aside in {{ $labels.dir }}, where retention does not apply"
          action: "Read and delete the directories that its log names. See 'A disk is restored from a snapshot' in docs/operate/failures.md."

      - alert: MillraceMissingReplicas
        expr: max(millrace_partitions_missing_replicas{job="millrace"}) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions have fewer replicas than their replication factor"
          action: "`millrace cluster balance` shows whether balancing is on, and what moves. If nodes are too few, add one."

      # A single node or rack does not fire it, nor does a rolling restart, however many nodes it has.
      - alert: MillraceSinglePointOfFailure
        expr: |
          max by (kind) (millrace_failure_domains_critical{job="millrace"} and millrace_failure_domains > 1) > 0
            unless on () time() - process_start_time_seconds{job="millrace"} < 900
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the loss of one {{ $labels.kind }} could stop writes or lose records"
          action: "`millrace cluster describe` names it, with the reason and the remedy. See docs/operate/zones.md."

      - alert: MillraceQuorumIsFar
        expr: millrace_quorum_is_near{job="millrace"} == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no contact with a majority of the voters and acknowledges nothing"
          action: "`millrace cluster quorum` on another node shows the voters. Check the network between them."

      # The errors that are left out are part of joining a group or of finding its type, or tell a link that its
      # source has no ACLs, or that a group keeps its own offset.
      - alert: MillraceRefusesRequests
        expr: |
          sum by (instance, api) (rate(millrace_request_errors_total{
              error!~"MEMBER_ID_REQUIRED|GROUP_ID_NOT_FOUND|SECURITY_DISABLED|DUPLICATE_RESOURCE"}[5m]))
            / sum by (instance, api) (rate(millrace_requests_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejects {{ $value | humanizePercentage }} of {{ $labels.api }} requests"
          action: "millrace_request_errors_total has the error codes."

      - alert: MillraceCorruptBatches
        expr: |
          increase(millrace_request_errors_total{error="CORRUPT_MESSAGE"}[10m]) > 0
            or (millrace_request_errors_total{error="CORRUPT_MESSAGE"} > 0
              unless millrace_request_errors_total{error="CORRUPT_MESSAGE"} offset 10m)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} received batches with a wrong checksum"
          action: "A client, its machine or the network corrupts data. The batches were rejected."

      # The APIs that are left out wait on purpose.
      - alert: MillraceRequestsQueued
        expr: |
          sum by (instance) (millrace_requests_queued{job="millrace",api!~"Fetch|ShareFetch|JoinGroup|SyncGroup"}) > 500
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} requests wait at {{ $labels.instance }}"
          action: "See which API waits. For Produce, check the syncs of the disks here and at the followers, or add nodes."

      - alert: MillraceProduceLatency
        expr: |
          histogram_quantile(0.95,
            sum by (instance, le) (rate(millrace_request_seconds_bucket{api="Produce"}[5m]))) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the p95 of produce requests to {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          action: "Check millrace_log_sync_seconds here and at the followers, and millrace_loop_utilisation_percent."

      - alert: MillraceSlowProduce
        expr: |
          histogram_quantile(0.99,
            sum by (instance, le) (rate(millrace_request_seconds_bucket{api=~"(?i)produce"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the p99 of produce requests to {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          action: "Check the disk, and millrace_loop_utilisation_percent."

      # A consumer group that was active for less than ten minutes, such as a console consumer's, raises no alerts
      # until it returns. The first activity is 0 for a group that was long idle when Prometheus first saw it.
      - record: millrace:group_first_active_seconds
        expr: |
          (min by (group) (last_over_time(millrace:group_first_active_seconds[1h]))
              and on (group) last_over_time(millrace_group_idle_seconds[1h]))
            or max by (group) ((time() - millrace_group_idle_seconds) * (millrace_group_idle_seconds < bool 600))

      - record: millrace:group_used_once
        expr: time() - (min by (group) (millrace_group_idle_seconds) > 0) - millrace:group_first_active_seconds < 600

      # The metrics of unread records exist only where they differ from the lag.
      - record: millrace:group_unread_records
        expr: |
          sum by (group, topic) (millrace_group_unread_records or millrace_group_lag_records)
            unless on (group) millrace:group_used_once

      # Beyond 10,000 series on a node, the other partitions of a group share one series without topic and partition.
      - alert: MillraceGroupFallsBehind
        expr: |
          max by (group, topic) (millrace_group_unread_seconds or millrace_group_lag_seconds) > 300
            unless on (group) millrace:group_used_once
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} is {{ $value | humanizeDuration }} behind on {{ $labels.topic }}"
          action: "`millrace group describe {{ $labels.group }}` shows the members and their partitions."

      - alert: MillraceGroupWaitsAtSplit
        expr: max by (group) (millrace_group_split_wait_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} has waited {{ $value | humanizeDuration }} for the new partitions of a topic"
          action: "`millrace why {{ $labels.group }}` shows what it has to commit first, and how to end the wait."

      - alert: MillraceGroupLag
        expr: millrace:group_unread_records > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} is {{ $value | humanize }} messages behind on {{ $labels.topic }}"
          action: "millrace why GROUP names the cause."

      - alert: MillraceGroupNearsRetention
        expr: |
          max by (group, topic) (millrace_group_retention_used_percent) > 75
            unless on (group) millrace:group_used_once
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "the lag of group {{ $labels.group }} takes {{ $value }} % of the retention of {{ $labels.topic }}"
          action: "At 100 % unread records are deleted. Raise the retention; `millrace why GROUP` names the cause."

      - alert: MillracePartitionersDisagree
        expr: max by (topic, client_id, software, partitioner) (millrace_partitioner_conflict{job="millrace"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "client {{ $labels.client_id }} places keys of {{ $labels.topic }} with {{ $labels.partitioner }}, unlike other clients or the topic's setting"
          action: "`millrace why TOPIC` names the fix for each client, such as partitioner=murmur2_random for librdkafka."

      - alert: MillraceLateBatches
        expr: max by (topic) (increase(millrace_late_batches_total{job="millrace"}[15m])) > 0 or max by (topic) (millrace_late_batches_total{job="millrace"} unless millrace_late_batches_total{job="millrace"} offset 15m) > 0
        labels: {severity: warning}
        annotations:
          summary: "moved keys have reached an old partition of {{ $labels.topic }} after its split, and may be read out of order"
          action: "`millrace why TOPIC` and the leader's log name the producer. Restart it if it keeps the old number of partitions."

      - alert: MillraceRecordsDeletedUnread
        expr: |
          sum by (group, topic) (
            max by (group, topic, partition) (millrace_group_deleted_unread_records)
              - (max by (group, topic, partition) (max_over_time(millrace_group_deleted_unread_records[1h] offset 1h))
                  unless on (group) millrace:group_used_once offset 1h
                or max by (group, topic, partition) (millrace_group_deleted_unread_records) * 0) > 0)
            unless on (group) millrace:group_used_once
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} records of {{ $labels.topic }} were deleted before group {{ $labels.group }} read them"
          action: "Check the retention and the audit log. With backups, `millrace topic restore --deleted-since` brings them back."

      - alert: MillraceQueueHeldUp
        expr: max by (group, topic, reason) (millrace_share_stalled) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "share group {{ $labels.group }} is held up on {{ $labels.topic }}: {{ $labels.reason }}"
          action: "`millrace group describe {{ $labels.group }}` says why, and what to do."

      - alert: MillraceGroupStands
        expr: millrace:group_unread_records > 0 and delta(millrace:group_unread_records[30m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "the lag of group {{ $labels.group }} on {{ $labels.topic }} has grown for half an hour"
          action: "Add members, or find out what slows them down."

      - alert: MillraceClientStateNearLimit
        expr: millrace_client_state_used_percent{job="millrace",kind!="producers"} > 80
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value }} % of its budget for {{ $labels.kind }}"
          action: "Find the client that creates them, delete abandoned groups, or give the nodes a larger heap; see docs/reference/limits.md."

      - alert: MillraceProducersRefused
        expr: increase(millrace_producers_refused_total{job="millrace"}[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no memory for new producers, which have to wait"
          action: "Make applications reuse their producers, or give the nodes a larger heap."

      - alert: MillraceActiveProducersEvicted
        expr: increase(millrace_producers_evicted_total{job="millrace",state="active"}[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} forgets active producers, whose sends may time out"
          action: "Give this node a larger heap, at least that of the other nodes."

      - alert: MillraceLoopBusy
        expr: millrace_loop_utilisation_percent > 90
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "event loop {{ $labels.loop }} of {{ $labels.instance }} is saturated"
          action: "Give the node more cores, or spread the load over more partitions."

      - alert: MillraceLoopFailures
        expr: |
          increase(millrace_loop_failures_total[10m]) > 0
            or (millrace_loop_failures_total > 0 unless millrace_loop_failures_total offset 10m)
            or (millrace_loop_failures_total > 0 and on (instance) time() - process_start_time_seconds{job="millrace"} < 600)
        labels: {severity: critical}
        annotations:
          summary: "an event loop of {{ $labels.instance }} had an unexpected exception"
          action: "This is a bug: please report it, with the log of that time."

      - alert: MillraceBadFrames
        expr: |
          sum by (instance, reason) (
            increase(millrace_connections_closed_total{reason=~"bad_request|frame_size|frame_stalled|tls"}[10m])) > 10
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} closed {{ $value }} connections in 10 minutes: {{ $labels.reason }}"
          action: "The peer is not a Kafka client, but for example a port scanner, or only one side uses TLS: see the log."

      - alert: MillraceConnectionsRefused
        expr: |
          sum by (instance) (
            increase(millrace_connections_closed_total{reason=~"too_many.*|made_room"}[10m]) > 0
              or (millrace_connections_closed_total{reason=~"too_many.*|made_room"} > 0
                unless millrace_connections_closed_total offset 10m)
              or increase(millrace_accept_failures_total[10m]) > 0
              or (millrace_accept_failures_total > 0 unless millrace_accept_failures_total offset 10m))
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses connections"
          action: "Check max.connections, max.connections.per.ip and the limit of open files."

      - alert: MillraceLogCut
        expr: |
          increase(millrace_log_cut_bytes_total[10m]) > 0
            or (millrace_log_cut_bytes_total > 0 unless millrace_log_cut_bytes_total offset 10m)
            or (millrace_log_cut_bytes_total > 0 and on (instance) time() - process_start_time_seconds{job="millrace"} < 600)
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} truncated logs by {{ $value | humanize }} bytes when it started"
          action: "It was not stopped cleanly. The truncated records had not been acknowledged as durable."

      - alert: MillraceSlowDisk
        expr: |
          histogram_quantile(0.99, sum by (instance, dir, le) (rate(millrace_log_sync_seconds_bucket[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the p99 of syncs of {{ $labels.dir }} on {{ $labels.instance }} is {{ $value | humanizeDuration }}"
          action: "Check the disk: a failing one often becomes slow first."

      - alert: MillraceDiskFillsUp
        expr: 1 - millrace_disk_free_bytes / millrace_disk_size_bytes > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.dir }} on {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          action: "Lower retention.ms or retention.bytes of large topics, or enlarge the disk."

      - alert: MillraceDiskNearlyFull
        expr: 1 - millrace_disk_free_bytes / millrace_disk_size_bytes > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.dir }} on {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          action: "Produce requests will be rejected when only millrace_disk_reserve_bytes are free."

      - alert: MillraceDiskQuotaNearlyUsed
        expr: |
          max by (prefix) (millrace_disk_quota_used_bytes) / max by (prefix) (millrace_disk_quota_bytes) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "topics that begin with {{ $labels.prefix }} take {{ $value | humanizePercentage }} of their disk quota"
          action: "At 100% their producers are refused. Lower their retention, or raise it: `millrace quota set`."

      - alert: MillraceDiskFailed
        expr: millrace_disk_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.dir }} on {{ $labels.instance }} has failed; other nodes lead where they can"
          action: "`millrace node list` says why. Repair or replace the disk, then start the node again."

      - alert: MillraceDiskStalled
        expr: millrace_disk_stalled == 1
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.dir }} on {{ $labels.instance }} does not respond for seconds"
          action: "Check the disk, its controller, or the storage network. The node leads again when it responds."

      - alert: MillraceDiskFull
        expr: millrace_disk_full == 1 or 1 - millrace_disk_free_bytes / millrace_disk_size_bytes > 0.95
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.dir }} on {{ $labels.instance }} is full"
          action: "Delete topics or records, or enlarge the disk. Producers then continue automatically."

      - alert: MillraceHeapFull
        expr: |
          jvm_memory_used_bytes{job="millrace",area="heap"} / (jvm_memory_max_bytes{job="millrace",area="heap"} > 0) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap"
          action: "Increase the heap (-Xmx in MILLRACE_JVM_OPTS), or lower queued.max.request.bytes."

      - alert: MillraceGarbage
        expr: sum by (instance) (rate(jvm_gc_collection_seconds_sum{job="millrace"}[5m])) > 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time on garbage collection"
          action: "Increase the heap (-Xmx in MILLRACE_JVM_OPTS)."

      - alert: MillraceFilesRunOut
        expr: process_open_fds{job="millrace"} / process_max_fds{job="millrace"} > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors"
          action: "Raise the limit (ulimit -n)."

      - alert: MillraceCannotCompact
        expr: millrace_log_cleaner_uncleanable_partitions{job="millrace"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot compact {{ $value }} partitions"
          action: "Its log has the reason; `millrace log verify` shows corrupt records."

      - alert: MillraceDamagedRecords
        expr: |
          increase(millrace_log_quarantined_offsets_total[1h]) > 0
            or (millrace_log_quarantined_offsets_total > 0 unless millrace_log_quarantined_offsets_total offset 1h)
            or (millrace_log_quarantined_offsets_total > 0
              and on (instance) time() - process_start_time_seconds{job="millrace"} < 3600)
            or increase(millrace_log_scrub_damaged_total[1h]) > 0
            or (millrace_log_scrub_damaged_total > 0 unless millrace_log_scrub_damaged_total offset 1h)
        labels: {severity: critical}
        annotations:
          summary: "the disk of {{ $labels.dir }} on {{ $labels.instance }} has corrupt records"
          action: "The log and `millrace log verify` name them. Replace the disk."

      - alert: MillraceDiskMisreads
        expr: |
          increase(millrace_log_scrub_misread_total[1d]) > 0
            or (millrace_log_scrub_misread_total > 0 unless millrace_log_scrub_misread_total offset 1d)
        labels: {severity: warning}
        annotations:
          summary: "the disk of {{ $labels.dir }} on {{ $labels.instance }} returned wrong data once"
          action: "A later read was correct, so nothing is lost. Check the disk, its cable and the memory."

      - alert: MillraceCannotMend
        expr: millrace_log_scrub_failing_partitions{job="millrace"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot verify or repair {{ $value }} partitions"
          action: "Its log has the reason. It retries every ten minutes."

      - alert: MillraceVerifiesTooSlowly
        expr: millrace_log_scrub_oldest_seconds{job="millrace"} > 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.dir }} on {{ $labels.instance }} has data unverified for {{ $value | humanizeDuration }}"
          action: "Raise log.scrub.bytes.per.second: a pass should take a week or two at most."

      - alert: MillraceObjectStoreUnusable
        expr: millrace_object_store_usable{job="millrace"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot use the object store"
          action: "`millrace storage status` says why. Old records cannot be read, and the disks fill up."

      - alert: MillraceObjectStoreHeld
        expr: millrace_object_store_holds{job="millrace"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} finds newer or missing objects in the object store, and deletes nothing there"
          action: "`millrace storage status` names the command that adopts or discards them."

      - alert: MillraceUploadsBehind
        expr: millrace_object_store_upload_lag_seconds{job="millrace"} > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "records on {{ $labels.instance }} have waited {{ $value | humanizeDuration }} for their upload"
          action: "`millrace storage status` names the topics, and the log the reason. Open transactions delay uploads."

      - alert: MillraceBackupTooOld
        expr: min(millrace_object_store_backup_age_seconds{job="millrace"}) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the newest backup in the object store is {{ $value | humanizeDuration }} old"
          action: "The logs of the nodes have the reason. No object is deleted meanwhile."

      - alert: MillraceLinkBehind
        expr: millrace_link_lag_seconds{job="millrace"} > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "link {{ $labels.link }} is {{ $value | humanizeDuration }} behind its source"
          action: "`millrace link status` names the topics. Check the rate limit and the network."

      - alert: MillraceLinkLagUnknown
        expr: millrace_link_lag_seconds{job="millrace"} < 0 unless millrace_link_paused{job="millrace"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "link {{ $labels.link }} does not know its lag"
          action: "`millrace link status` says why. If the source is lost permanently: `millrace link failover`."

      - alert: MillraceLinkStopped
        expr: millrace_link_stopped_partitions{job="millrace"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "link {{ $labels.link }} has {{ $value }} stopped partitions"
          action: "`millrace link status` has the reason, and the command that repairs them."

      - alert: MillraceLinkLacksTopics
        expr: millrace_link_uncopied_topics{job="millrace"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "link {{ $labels.link }} does not copy {{ $value }} topics that it selects"
          action: "`millrace link status` names them, each with its remedy. A failover would lack their records."

      - alert: MillraceLinkTroubled
        expr: millrace_link_troubles{job="millrace"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "link {{ $labels.link }} has warnings"
          action: "`millrace link status` lists them. Topics, settings or offsets may not be copied."

      - alert: MillraceLinkPaused
        expr: millrace_link_paused{job="millrace"} == 1
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: "link {{ $labels.link }} has been paused for an hour"
          action: "Run `millrace link resume` before the source deletes records that are not copied."

      - alert: MillraceLinkStrayWrites
        expr: millrace_link_stray_records{job="millrace"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "link {{ $labels.link }} has seen {{ $value }} records at its source after the promotion"
          action: "`millrace link status` names the topics. Move the producer, and copy its records."
