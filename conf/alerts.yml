# Prometheus alerting rules. List this file under rule_files in prometheus.yml, on a server that scrapes all nodes, each
# with its own instance label. BanyanNodeDown expects the job name "banyan".
# The annotation "action" of each alert describes the remedy. Severity "critical" means that something is broken now;
# "warning" means that it is degraded or about to break.
groups:
  - name: banyan
    rules:
      - alert: BanyanNodeDown
        expr: up{job="banyan"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} is not responding'
          action: >-
            Check whether the process is running, and read the end of its log. If it has stopped, restart it; it resumes
            its partial files. The other nodes continue without it.

      - alert: BanyanNodeDetached
        expr: banyan_tree_attached == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} is detached from the tree and receives no data'
          action: >-
            Run "banyan status" and "banyan journal" on the node to see what it is waiting for and which parents it
            lost. Check that the link port (banyan.link.port) is reachable in both directions.

      - alert: BanyanOutOfCluster
        expr: banyan_cluster_joined == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} is not a member of its cluster'
          action: >-
            Run "banyan status" on the node to see what it is waiting for. Check that its seeds are running and that it
            can reach their control ports or, as an edge node, their link ports.

      - alert: BanyanMembersUnreachable
        expr: max by (job) (banyan_cluster_members_unreachable) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} nodes of a cluster are unreachable'
          action: >-
            Run "banyan status" on a core node to list them. Restart those that have crashed, and check the network to the
            others.

      # The root's subtree contains all other members. An embedded node that is in several groups needs one rule per
      # group.
      - alert: BanyanGroupInParts
        expr: >-
          count by (job, cluster, group) (banyan_node_info)
          > 1 + max by (job, cluster, group)
          (banyan_tree_subtree_members * on (job, instance) group_left (cluster, group) banyan_node_info)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Group {{ $labels.group }} is split into several trees, so transfers and messages do not reach all members'
          action: >-
            Run "banyan tree" on several nodes; those with a different root are partitioned. Check the network between
            the partitions, and that all nodes have the same seeds.

      - alert: BanyanTransferStuck
        expr: banyan_transfer_idle_seconds > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A transfer on {{ $labels.instance }} has made no progress for {{ $value | humanizeDuration }}'
          action: >-
            Run "banyan transfer list" on the node, then "banyan transfer status ID" on the source to list the members that
            lack the file. Check their disks and links. "banyan transfer cancel ID" cancels the transfer on all
            members.

      - alert: BanyanTransfersFail
        expr: sum by (job, instance, role) (increase(banyan_transfers_ended_total{outcome=~"failed|partial"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Transfers have failed on {{ $labels.instance }} (role: {{ $labels.role }})'
          action: >-
            Run "banyan transfer list" on the node to see the reason, usually a full disk or a member that is gone. Fix it
            and send the file again; members that already have it receive no data.

      - alert: BanyanDeploymentBehind
        expr: banyan_deployment_behind == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} does not run the desired version of {{ $labels.deployment }}'
          action: >-
            Run "banyan deployment status NAME" to see the cause. After you have fixed it, "banyan deployment status NAME --repair"
            restores modified files and retries a failed hook.

      - alert: BanyanDeploymentUnhealthy
        expr: banyan_deployment_unhealthy == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The health check of {{ $labels.deployment }} fails on node {{ $labels.instance }}'
          action: >-
            Run "banyan deployment status NAME" to see the output of the check. Nothing is restarted or rolled back
            automatically: "banyan deployment status NAME --repair" runs the hook again, and "banyan rollback NAME" restores
            the previous version.

      - alert: BanyanRolloutUnfinished
        expr: max by (job, deployment) (banyan_deployment_rollout_unfinished) == 1
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: 'The rollout of {{ $labels.deployment }} has not finished'
          action: >-
            Run "banyan deployment status NAME" to see why it is paused. Then resume it, or roll it back.

      - alert: BanyanDamagedData
        expr: increase(banyan_transfer_rejected_chunks_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} received corrupt chunks and requested them again'
          action: >-
            No file is corrupted. If one peer sends several corrupt chunks, the node closes the link and logs the name
            of that peer. Check the memory and disk of the peer.

      - alert: BanyanSlowSubscribers
        expr: increase(banyan_demotions_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Subscribers on or below {{ $labels.instance }} were too slow for a topic and missed messages'
          action: >-
            Run "banyan status" on the node to list the subscribers and topics. Speed up these subscribers, or raise
            banyan.topic.subscriber-buffer.

      - alert: BanyanTopicsRefused
        expr: increase(banyan_stream_refusals_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} has reached a limit on topics, publishers or subscriptions'
          action: >-
            Run "banyan journal" on the node to see which setting below banyan.live is too low. Raise it on all nodes,
            or close unused publishers.

      - alert: BanyanStoreFailing
        expr: banyan_durable_store_failing == 1 or increase(banyan_durable_store_failures_total[2m]) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: 'The store of durable topics on {{ $labels.instance }} cannot write or read'
          action: >-
            Run "banyan doctor" on the node for the cause, usually a full disk. Once that is corrected, the store
            resumes by itself, and copies what it has missed from the other stores.

      - alert: BanyanStoreDamaged
        expr: banyan_durable_store_damaged == 1
        labels: { severity: warning }
        annotations:
          summary: 'The store of durable topics on {{ $labels.instance }} was damaged and has been replaced'
          action: >-
            Check the disk of the node. If no other node stores its topics, messages may be lost; consider restoring a
            backup. Then delete the damaged file that "banyan doctor" names.

      - alert: BanyanDurableNameBehind
        expr: banyan_durable_lag_messages > 1000 and banyan_durable_lag_messages >= banyan_durable_lag_messages offset 15m
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'The durable name {{ $labels.name }} on {{ $labels.instance }} is {{ $value }} messages behind and not catching up'
          action: >-
            Start or speed up its subscriber before the messages expire. If the name is no longer needed, run
            "banyan subscriber remove NAME" on the node.

      - alert: BanyanLinkSlow
        expr: banyan_tree_parent_rtt_seconds > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The round-trip time from {{ $labels.instance }} to its parent is {{ $value | humanizeDuration }}'
          action: >-
            The network between the two hosts is congested, or one of them is overloaded. Check both, and limit the
            bandwidth of transfers with "banyan limits --up RATE".

      - alert: BanyanProtocolErrors
        expr: increase(banyan_link_protocol_errors_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} closed links because of protocol errors'
          action: >-
            The log of the node names the peer and the error. Compare their versions with "banyan status --json" and
            upgrade the older node. If both are current, report the log line as a bug.

      - alert: BanyanCertificatesRefused
        expr: increase(banyan_link_distrusted_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'TLS handshakes with {{ $labels.instance }} are failing'
          action: >-
            The log of the node gives the address of the peer and the reason. If the peer is one of your nodes, issue it
            a certificate with its node name from the CA of the cluster. Otherwise, block it in the firewall.

      # A short-lived certificate alerts only in the last fifth of its lifetime, because issuers renew it when a third
      # is left.
      - alert: BanyanCertificateEnds
        expr: >-
          banyan_certificate_end_timestamp_seconds - time() < 14 * 86400
          unless banyan_certificate_end_timestamp_seconds - time()
          > (banyan_certificate_end_timestamp_seconds - banyan_certificate_start_timestamp_seconds) / 5
        labels: { severity: warning }
        annotations:
          summary: 'The {{ $labels.of }} certificate on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}'
          action: >-
            Issue a new certificate and replace the files configured in banyan.security; the node loads them within 10
            seconds. Once the certificate has expired, other nodes reject new connections.

      - alert: BanyanRenewalOverdue
        expr: banyan_certificate_renewal_overdue_seconds > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The certificate renewal on {{ $labels.instance }} is overdue by {{ $value | humanizeDuration }}'
          action: >-
            Run "banyan doctor" on the node for the reason. Start the issuer, or restore it from its backup, before the
            certificate expires. Data continues to flow until then.

      - alert: BanyanMessagesRejected
        expr: increase(banyan_signatures_rejected_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} rejects messages of the kind {{ $labels.kind }}'
          action: >-
            The node's log names the claimed author and the reason. Upgrade nodes that cannot sign, or list a missing
            node in the setting that the log names. If messages are forged, revoke the node that has relayed them.

      - alert: BanyanDiskFull
        expr: banyan_disk_free_bytes / banyan_disk_size_bytes < 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.directory }} on {{ $labels.instance }} has {{ $value | humanizePercentage }} free'
          action: >-
            Run "banyan store usage" on the node. Delete unneeded files, or retain fewer versions, images and messages.

      - alert: BanyanDiskReserveBreached
        expr: banyan_disk_free_bytes < banyan_disk_reserve_bytes
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.directory }} on {{ $labels.instance }} has only {{ $value | humanize1024 }}B free'
          action: >-
            The node has evicted all that it can, and refuses new content. It still relays, serves and rolls back. Run
            "banyan store usage" on the node, and look for other programs that write to this disk.

      # The second name of a JVM metric is Micrometer's, for embedded nodes.
      - alert: BanyanMemoryShort
        expr: >-
          sum by (job, instance) (rate(jvm_gc_collection_seconds_sum[5m]) or rate(jvm_gc_pause_seconds_sum[5m])) > 0.2
          and on (job, instance) banyan_cluster_joined
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time in garbage collection'
          action: >-
            Restart the node with a larger heap, such as BANYAN_JAVA_OPTS=-Xmx1g.

      - alert: BanyanBufferMemoryShort
        expr: banyan_buffer_memory_bytes / banyan_buffer_memory_limit_bytes > 0.9
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its direct memory limit'
          action: >-
            Links fail when direct memory is exhausted. Restart the node with a higher limit, such as
            BANYAN_JAVA_OPTS=-XX:MaxDirectMemorySize=1g, or lower banyan.live.memory and banyan.bulk.hot-bytes.

      - alert: BanyanFilesExhausted
        expr: >-
          (process_open_fds / process_max_fds or process_files_open_files / process_files_max_files) > 0.9
          and on (job, instance) banyan_cluster_joined
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptor limit'
          action: >-
            Raise the limit, for example with LimitNOFILE in the systemd unit, and restart the node.

      - alert: BanyanNodeStandsStill
        expr: rate(banyan_pause_seconds_total[5m]) + rate(banyan_event_loop_stall_seconds_total[5m]) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} is paused or stalled for {{ $value | humanizePercentage }} of the time'
          action: >-
            The host is short of CPU or memory. Check for swapping first, then for other load. If the host is idle, take
            a thread dump with jstack and report it as a bug.
