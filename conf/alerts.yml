# Alerts for Prometheus: name this file under rule_files in prometheus.yml. Every alert says in "action" what to do.
# Load them at the server that sees all nodes, each under its own instance label.
# BanyanNodeDown expects the nodes in a job with the name banyan. Severity "critical" means that something does not work now; "warning", that
# it is about to, or works badly.
groups:
  - name: banyan
    rules:
      - alert: BanyanNodeDown
        expr: up{job="banyan"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} does not answer'
          action: >-
            See on its host whether the process runs, and read the end of its log. If it does not, start it again: it goes on with its
            unfinished files. The other nodes do without it meanwhile.

      - alert: BanyanNodeDetached
        expr: banyan_tree_attached == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} has no place in the tree and receives nothing'
          action: >-
            Run "banyan status" and "banyan journal" there: they say what the node waits for and which parents it lost. Check that it reaches
            the link ports of the others (banyan.link.port), and they its own.

      - alert: BanyanOutOfCluster
        expr: banyan_cluster_joined == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} is no member of its cluster'
          action: >-
            Run "banyan status" there: it says what the node waits for. Check that its seeds run and that it reaches their control ports.

      - alert: BanyanMembersUnreachable
        expr: max by (job) (banyan_cluster_members_unreachable) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} members of a cluster do not answer the others'
          action: >-
            Run "banyan status" at any node: it names them. Start those that have died, and look for a broken network between the others.

      # The root counts all others. An application whose node is in several groups needs a rule for each of them.
      - alert: BanyanGroupInParts
        expr: >-
          count by (job, cluster, group) (banyan_node_info)
          > 1 + max by (job, cluster, group)
          (banyan_tree_subtree_members * on (job, instance) group_left (cluster, group) banyan_node_info)
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Group {{ $labels.group }} has more than one tree, so what one member sends does not reach all'
          action: >-
            Run "banyan tree" at several nodes: those with another root are cut off. Check the network between the parts, and that all nodes
            name the same seeds.

      - alert: BanyanTransferStuck
        expr: banyan_transfer_idle_seconds > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A file at {{ $labels.instance }} has not got on for {{ $value | humanizeDuration }}'
          action: >-
            Run "banyan transfers" there, and "banyan transfers show ID" at the node that sends the file: it names the members that lack it.
            Look at their disks and links. "banyan transfers cancel ID" ends the transfer for all.

      - alert: BanyanTransfersFail
        expr: sum by (job, instance, role) (increase(banyan_transfers_ended_total{outcome=~"failed|partial"}[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Files have not arrived everywhere, as {{ $labels.instance }} tells as their {{ $labels.role }}'
          action: >-
            Run "banyan transfers" there: it gives the reason. Mend it, mostly a full disk or a member that has gone, and send the file again:
            members that have it take nothing twice.

      - alert: BanyanDamagedData
        expr: increase(banyan_transfer_rejected_chunks_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} got damaged pieces of files and fetched them again'
          action: >-
            No file is wrong by that. If one member sends several such pieces, the node closes the link to it, and its log names it: check the
            memory and the disk there.

      - alert: BanyanSlowSubscribers
        expr: increase(banyan_demotions_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Receivers below {{ $labels.instance }} were too slow for a topic and missed messages'
          action: >-
            Run "banyan status" there: it names the receivers and topics. Make these subscribers quicker, or give them more room with
            banyan.topic.subscriber-buffer.

      - alert: BanyanTopicsRefused
        expr: increase(banyan_stream_refusals_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} has no room for more topics, publishers or subscriptions'
          action: >-
            Run "banyan journal" there: it names the setting below banyan.live that is too low. Raise it at all nodes, or close publishers
            that nobody needs.

      - alert: BanyanLinkSlow
        expr: banyan_tree_parent_rtt_seconds > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} waits {{ $value | humanizeDuration }} for an answer of its parent'
          action: >-
            Something fills the network between them, or one of the two hosts is overloaded. Look at both, and bound what files may take with
            "banyan limits --up RATE".

      - alert: BanyanProtocolErrors
        expr: increase(banyan_link_protocol_errors_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} closed links because of what came over them'
          action: >-
            The log of the node names the other end and the fault. Compare the versions with "banyan status --json", upgrade the older node,
            and report the line if both are the newest.

      - alert: BanyanCertificatesRefused
        expr: increase(banyan_link_distrusted_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'TLS fails between {{ $labels.instance }} and others'
          action: >-
            The log of the node names the address and the reason. Give the node there a certificate of the cluster's authority with its own
            name. If it is none of yours, close the port to it.

      # A short-lived certificate counts only in the last fifth of its lifetime: issuers renew it when a third is left.
      - alert: BanyanCertificateEnds
        expr: >-
          banyan_certificate_end_timestamp_seconds - time() < 14 * 86400
          unless banyan_certificate_end_timestamp_seconds - time()
          > (banyan_certificate_end_timestamp_seconds - banyan_certificate_start_timestamp_seconds) / 5
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of the {{ $labels.of }} at {{ $labels.instance }} ends in {{ $value | humanizeDuration }}'
          action: >-
            Issue a new one and replace the files that banyan.security names; the node loads them within 10 seconds. Once the certificate
            has expired, other nodes reject new connections.

      - alert: BanyanDiskFull
        expr: banyan_disk_free_bytes / banyan_disk_size_bytes < 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.directory }} at {{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left'
          action: >-
            Remove files that are not needed. Old versions of directories go with a lower --keep-versions, and fetched content with "banyan
            store remove". A node whose disk is full passes files on and keeps none.

      # The second name of a JVM metric is Micrometer's, for embedded nodes.
      - alert: BanyanMemoryShort
        expr: >-
          sum by (job, instance) (rate(jvm_gc_collection_seconds_sum[5m]) or rate(jvm_gc_pause_seconds_sum[5m])) > 0.2
          and on (job, instance) banyan_cluster_joined
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} spends {{ $value | humanizePercentage }} of its time on freeing memory'
          action: >-
            Restart the node with a larger heap, such as BANYAN_JAVA_OPTS=-Xmx1g.

      - alert: BanyanBufferMemoryShort
        expr: banyan_buffer_memory_bytes / banyan_buffer_memory_limit_bytes > 0.9
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Buffers of {{ $labels.instance }} take {{ $value | humanizePercentage }} of the memory that they may have'
          action: >-
            Links break when it is full. Restart the node with more, such as BANYAN_JAVA_OPTS=-XX:MaxDirectMemorySize=1g, or lower
            banyan.live.memory and banyan.bulk.hot-bytes.

      - alert: BanyanFilesExhausted
        expr: >-
          (process_open_fds / process_max_fds or process_files_open_files / process_files_max_files) > 0.9
          and on (job, instance) banyan_cluster_joined
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Node {{ $labels.instance }} has {{ $value | humanizePercentage }} of the files and sockets open that it may'
          action: >-
            Raise the limit of the process, as LimitNOFILE of systemd does, and restart the node.

      - alert: BanyanNodeStandsStill
        expr: rate(banyan_pause_seconds_total[5m]) + rate(banyan_event_loop_stall_seconds_total[5m]) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Node {{ $labels.instance }} stands still for {{ $value | humanizePercentage }} of the time'
          action: >-
            Its host has too little processor time or memory: look for what takes them, swapping first. If the host is idle, take a thread dump
            with jstack and report it.
