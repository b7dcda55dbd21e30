package dev.banyan.overlay.group.status;

import dev.banyan.overlay.TopicStats;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The status of a node in one group.
 *
 * @param pid process ID
 * @param incarnation distinguishes the starts of a node; increases with each start
 * @param controlAddress the advertised control address, as listed in seeds; on an edge node, the data address
 * @param dataAddress the advertised address for links
 * @param slow slow neighbours and subscribers, in the order of their first occurrence
 * @param transfersRunning transfers that are incomplete on this node or, if it is the source, on a recipient
 * @param transfersKept completed transfers that are still served to members that join late
 * @param certificate null without TLS
 * @param role {@code core} for a member of Pekko Cluster, {@code edge} for a node that only joins trees
 * @param groupMembers the number of known members of the group by role, including this node
 * @param deployments the deployments that the node follows, sorted by name
 * @param unreachablePeers the members that the node could not dial for a transfer in the last hour, sorted
 * @param signatures null without TLS
 */
public record NodeStatus(
        String name,
        String cluster,
        String group,
        long pid,
        long incarnation,
        String controlAddress,
        String dataAddress,
        double uptimeSeconds,
        Pauses pauses,
        Membership membership,
        Place place,
        Traffic traffic,
        TopicStats topics,
        List<Slow> slow,
        int transfersRunning,
        int transfersKept,
        TransferEnds transferEnds,
        Fetched fetched,
        Progress progress,
        Resources resources,
        @Nullable Certificate certificate,
        String role,
        SortedMap<String, Integer> groupMembers,
        SiteStatus site,
        List<Deployment> deployments,
        List<String> unreachablePeers,
        DurableStatus durable,
        @Nullable Signatures signatures) {
    public NodeStatus {
        slow = List.copyOf(slow);
    }

    /**
     * The node's verification of signed messages.
     *
     * @param required always true, because a node with certificates rejects unsigned messages
     * @param rejected the number of rejected messages since the node started, by kind
     * @param unsignedMembers the other members that have no signed entry in this node's member table; sorted
     * @param durableTopics the topic patterns that the group's online nodes store durably, sorted
     * @param absentNodes the node names (not patterns) in this node's topic permissions that match no member; sorted
     * @param restrictedElsewhere the topic patterns whose publishers another member restricts (in {@code
     *     banyan.topic.from}), but this node does not; sorted
     */
    public record Signatures(
            boolean required,
            SortedMap<String, Long> rejected,
            List<String> unsignedMembers,
            List<String> durableTopics,
            List<String> absentNodes,
            List<String> restrictedElsewhere) {}

    /**
     * The node's site, and the file data that it has exchanged with other sites since it joined the group.
     *
     * @param name empty if the node has no site
     * @param limitBitsPerSecond rate limit on traffic into and out of the site; 0 for none
     */
    public record SiteStatus(
            String name, long limitBitsPerSecond, long crossSiteBytesSent, long crossSiteBytesReceived) {}

    /**
     * The node's state in a deployment.
     *
     * @param state a {@link dev.banyan.overlay.DeploymentStatus.MemberState}
     * @param version the ID of the version that the node has activated; empty if there is none
     * @param behind whether the node neither runs the desired version nor waits for its wave, or has drifted
     * @param unfinished whether the rollout is running or paused
     * @param environment empty for the default environment
     * @param unhealthy whether the health check passed when the version was activated, but is failing now
     */
    public record Deployment(
            String name,
            long generation,
            String state,
            String version,
            boolean behind,
            boolean unfinished,
            String environment,
            boolean unhealthy) {}

    /**
     * The progress of the running transfers and, from {@code receivedBytes} on, totals that include ended ones.
     *
     * @param missingBytes bytes that remain to be received
     * @param waitingReceivers unfinished recipients of the transfers of which this node is the source
     * @param idleSeconds longest time since a transfer made progress on this node or, if it is the source, on any
     *     recipient
     * @param receivedBytes file bytes received since the node joined the group, including duplicates
     * @param duplicateBytes file bytes received more than once
     * @param rejectedChunks chunks that failed verification and were requested again
     * @param savedBytes file bytes that the node did not have to receive, by cause: compression, reuse or patch
     * @param notPatched transfers received without a patch, by reason
     */
    public record Progress(
            long missingBytes,
            int waitingReceivers,
            double idleSeconds,
            long receivedBytes,
            long duplicateBytes,
            long rejectedChunks,
            Map<String, Long> savedBytes,
            Map<String, Long> notPatched) {}

    /**
     * Resource usage.
     *
     * @param disks the directories that the node writes to, if their file systems report a size
     * @param diskTasks disk operations that are queued or running
     * @param bufferBytes direct memory used by buffers; -1 if unknown
     * @param bufferLimitBytes maximum direct memory; links fail when it is exhausted
     * @param loopStalls times that an event loop was late by 0.1 s or more
     * @param loopStallSeconds total duration of those stalls
     * @param certificateEnds expiry of the node's certificate ({@code node}) and its CA's ({@code authority}), in
     *     seconds since the Unix epoch; empty without TLS
     * @param certificateStarts start of validity of the same certificates
     * @param storedBytes disk usage by kind, as last measured; empty before the first measurement
     */
    public record Resources(
            List<Disk> disks,
            int diskTasks,
            long bufferBytes,
            long bufferLimitBytes,
            long loopStalls,
            double loopStallSeconds,
            SortedMap<String, Long> certificateEnds,
            SortedMap<String, Long> certificateStarts,
            SortedMap<String, Long> storedBytes) {
        public Resources {
            disks = List.copyOf(disks);
        }
    }

    /**
     * The file system of a directory.
     *
     * @param use the directory's purpose: {@code received}, {@code state}, {@code fetched} or {@code spool}
     * @param freeBytes space available to the node's user
     * @param reserveBytes the part of that space that the node leaves free
     */
    public record Disk(String use, String directory, long freeBytes, long sizeBytes, long reserveBytes) {}

    /**
     * The status of the node's certificate. The subject and validity are those of the certificate in its chain that expires first.
     *
     * @param validUntil ISO 8601 in UTC
     * @param daysLeft whole days until {@code validUntil}; negative after expiry
     * @param renew whether renewal is due
     * @param problem why the certificate files on disk have not been loaded; null if they have
     * @param serial the serial number of the node's certificate, in hexadecimal digits
     * @param renewal null unless an issuer renews the certificate
     * @param revokedNames the number of node names for which this node knows a revocation
     * @param revoked why other nodes consider this node revoked and refuse it; null if they do not
     */
    public record Certificate(
            String subject,
            String validUntil,
            long daysLeft,
            boolean renew,
            @Nullable String problem,
            @Nullable String serial,
            @Nullable Renewal renewal,
            int revokedNames,
            @Nullable String revoked) {}

    /**
     * The automatic renewal of the node's certificate.
     *
     * @param issuer the issuer's addresses
     * @param due when the node starts to renew, in ISO 8601
     * @param overdueSeconds time since {@code due}; 0 if renewal is not due yet
     * @param problem why the last attempt failed; null unless the renewal is overdue
     */
    public record Renewal(
            List<String> issuer,
            String due,
            long overdueSeconds,
            @Nullable String problem) {}

    /**
     * Downloaded bytes served to the node's clients since it started.
     *
     * @param fromStore from the local cache
     * @param fromGroup from other members
     * @param fromOrigin downloaded from the origin by this node
     */
    public record Fetched(long fromStore, long fromGroup, long fromOrigin) {}

    /**
     * The numbers of finished transfers by outcome: COMPLETE, PARTIAL, NOBODY, CANCELLED and FAILED. Every outcome is
     * present, even with a count of 0.
     *
     * @param sent transfers of which this node was the source
     * @param received transfers from other nodes
     */
    public record TransferEnds(SortedMap<String, Long> sent, SortedMap<String, Long> received) {}

    /**
     * A neighbour or subscriber that was too slow for a topic.
     *
     * @param receiver a tree neighbour, or this node for a local subscriber
     * @param policy the slow-subscriber policy that was applied: DEMOTE, BLOCK or DISCONNECT
     * @param count occurrences since the node joined the group
     */
    public record Slow(String topic, String receiver, String policy, long count) {}

    /**
     * Process pauses since the node started, for example for garbage collection.
     *
     * @param seconds their total duration
     */
    public record Pauses(int count, double seconds) {}

    /**
     * The node's cluster membership.
     *
     * @param state JOINING, MEMBER, REBUILDING (downed and rejoining) or LEAVING
     * @param detail what the node is waiting for, or a hint at a misconfiguration; may be empty
     * @param members the known core nodes including this node, sorted by name; an edge node lists only itself
     */
    public record Membership(String state, String detail, List<String> seeds, List<Member> members) {
        public Membership {
            seeds = List.copyOf(seeds);
            members = List.copyOf(members);
        }
    }

    /**
     * A member of the cluster.
     *
     * @param status its Pekko Cluster status: Joining, WeaklyUp, Up, Leaving, Exiting or Down; Edge for an edge node
     * @param version its version of Banyan
     */
    public record Member(String name, String address, String status, boolean reachable, String version) {}

    /**
     * The node's position in the tree.
     *
     * @param root null if it follows no root yet
     * @param parent null on the root, and while the node searches for a parent
     * @param attached whether it is the root, or has a parent and a recent root heartbeat
     * @param parentRttMillis measured round-trip time to the parent; 0 without a parent
     * @param delayToRootMillis estimated one-way delay from the root along the tree
     * @param coordinateErrorP50 median relative error of recently predicted round-trip times; null before the first
     *     measurement
     * @param fanOut maximum number of children
     * @param children sorted by name
     * @param subtreeMembers number of descendants
     */
    public record Place(
            @Nullable String root,
            @Nullable String parent,
            boolean attached,
            double parentRttMillis,
            double delayToRootMillis,
            @Nullable Double coordinateErrorP50,
            int fanOut,
            List<String> children,
            int subtreeMembers) {
        public Place {
            children = List.copyOf(children);
        }
    }

    /**
     * Traffic on all links since the node started, including headers.
     *
     * @param upLimitBitsPerSecond send limit for all bulk links; 0 for none
     * @param downLimitBitsPerSecond receive limit for all bulk links; 0 for none
     * @param sourceLimitBitsPerSecond send limit for the transfers that this node originates; 0 for none
     * @param linkEnds the numbers of closed and rejected links, by reason
     * @param messagesIgnored messages whose type only a later Banyan version knows
     * @param protocolErrors links closed because the peer violated the protocol
     * @param distrusted connections that failed because a certificate was rejected or only one side uses TLS
     */
    public record Traffic(
            long treeBytesSent,
            long bulkBytesSent,
            long bytesReceived,
            long upLimitBitsPerSecond,
            long downLimitBitsPerSecond,
            long sourceLimitBitsPerSecond,
            SortedMap<String, Long> linkEnds,
            long messagesIgnored,
            long protocolErrors,
            long distrusted) {}
}
