package dev.banyan.overlay.status;

import dev.banyan.overlay.TopicStats;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * How a node stands.
 *
 * @param name its name
 * @param cluster the cluster's name
 * @param group the group it is in
 * @param pid process number
 * @param incarnation which life of a node of this name it is; grows with every start
 * @param controlAddress where others reach its control channel, as it is named as a seed
 * @param dataAddress where others dial links
 * @param uptimeSeconds since it started
 * @param pauses when the process stood still
 * @param membership its place in the cluster
 * @param place its place in the tree
 * @param traffic what went over its links
 * @param topics what the topics of the group take here
 * @param slow who was too slow for a topic, in the order in which they first were
 * @param transfersRunning transfers of which this node does not have the file, or as their source does not know all results
 * @param transfersKept transfers that are over here, whose file is kept for whoever comes late
 * @param transferEnds how transfers ended since the node started; null from a node of an earlier version
 * @param fetched what clients of the node got from outside the group; null from a node of an earlier version
 * @param progress how far the transfers under way are; null from a node of an earlier version
 * @param resources what the node has of its machine; null from a node of an earlier version
 * @param certificate by what the node proves who it is; null if nothing is encrypted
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
        @Nullable TransferEnds transferEnds,
        @Nullable Fetched fetched,
        @Nullable Progress progress,
        @Nullable Resources resources,
        @Nullable Certificate certificate) {
    public NodeStatus {
        slow = List.copyOf(slow);
    }

    /**
     * How far the transfers under way are.
     *
     * @param missingBytes that the node yet lacks of the files that others send
     * @param waitingReceivers receivers that do not have yet what the node sends, over all these transfers
     * @param idleSeconds longest time for which a transfer has brought nothing new, to this node or, where it is the source, to any receiver
     * @param receivedBytes of files that came over links since the node joined the group, duplicates included
     * @param duplicateBytes of these, what the node had already
     * @param rejectedChunks chunks that came damaged and were fetched again
     */
    public record Progress(
            long missingBytes,
            int waitingReceivers,
            double idleSeconds,
            long receivedBytes,
            long duplicateBytes,
            long rejectedChunks) {}

    /**
     * What the node has of its machine.
     *
     * @param disks of the directories that the node writes to, as far as their file systems tell
     * @param diskTasks reads, writes and checks of files that wait or run
     * @param bufferBytes memory outside the heap that buffers of links and files take; -1 if nobody knows
     * @param bufferLimitBytes most of that; beyond it links fail
     * @param loopStalls how often an event loop was too busy for what was due, for 0.1 s or more
     * @param loopStallSeconds all of that together
     * @param certificateEnds when certificates end, in seconds since 1970: that of the node ({@code node}) and that of the authority that
     *     issued it ({@code authority}); empty without certificates
     * @param certificateStarts when the same certificates became valid; null from a node that does not report it
     */
    public record Resources(
            List<Disk> disks,
            int diskTasks,
            long bufferBytes,
            long bufferLimitBytes,
            long loopStalls,
            double loopStallSeconds,
            SortedMap<String, Long> certificateEnds,
            @Nullable SortedMap<String, Long> certificateStarts) {
        public Resources {
            disks = List.copyOf(disks);
        }
    }

    /**
     * The file system of a directory.
     *
     * @param use what the node keeps there: {@code received}, {@code state}, {@code fetched} or {@code spool}
     * @param freeBytes that the node's user may still write
     */
    public record Disk(String use, String directory, long freeBytes, long sizeBytes) {}

    /**
     * The certificates in use.
     *
     * @param subject whose certificate expires first: that of the node, or one behind it
     * @param validUntil when, such as 2027-01-01T12:00:00Z
     * @param daysLeft whole days until then; below 0 once it has expired
     * @param renew whether it is time to renew it
     * @param problem why the files as they are now are not in use; null if they are
     */
    public record Certificate(
            String subject,
            String validUntil,
            long daysLeft,
            boolean renew,
            @Nullable String problem) {}

    /**
     * Bytes that clients of the node got of content from outside the group, since the start.
     *
     * @param fromStore of what the node had
     * @param fromGroup of what other members had or fetched
     * @param fromOrigin of what the node fetched for the group
     */
    public record Fetched(long fromStore, long fromGroup, long fromOrigin) {}

    /**
     * How often transfers ended in each way: COMPLETE, PARTIAL, NOBODY, CANCELLED or FAILED, as {@link dev.banyan.server.admin.json.TransferReport} says. Ways that
     * never came are there with 0.
     *
     * @param sent of files that this node sent
     * @param received of files that others sent
     */
    public record TransferEnds(SortedMap<String, Long> sent, SortedMap<String, Long> received) {}

    /**
     * A receiver that was too slow.
     *
     * @param topic what it lagged behind with
     * @param receiver a neighbour in the tree, or this node, whose own subscriber it is then
     * @param policy what became of it: DEMOTE or DISCONNECT
     * @param count how often since the node joined the group
     */
    public record Slow(String topic, String receiver, String policy, long count) {}

    /**
     * When the process stood still, for garbage collection, say, or because it was stopped.
     *
     * @param count how often since the start
     * @param seconds all of them together
     */
    public record Pauses(int count, double seconds) {}

    /**
     * Its place in the cluster.
     *
     * @param state JOINING, MEMBER, REBUILDING (the cluster downed it; it is coming back) or LEAVING
     * @param detail what it waits for, in words; empty if it is a member
     * @param seeds where it was told to join
     * @param members the members it knows, itself included; by name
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
     * @param status as Pekko Cluster calls it: Joining, WeaklyUp, Up, Leaving, Exiting, Down
     * @param reachable whether it answers
     * @param version of Banyan that it runs; null from a node of an earlier version
     */
    public record Member(
            String name,
            String address,
            String status,
            boolean reachable,
            @Nullable String version) {}

    /**
     * A place in the tree.
     *
     * @param root the root it follows; null before it follows any
     * @param parent null at the root
     * @param attached whether it has heard the root's beacon lately
     * @param parentRttMillis round trip to the parent as measured; 0 at the root
     * @param delayToRootMillis one-way delay from the root along the tree, estimated
     * @param coordinateErrorP50 relative error of the round trips that coordinates predicted of late, the median; null before the
     *     first was compared with a measured one
     * @param fanOut most children it takes
     * @param children by name
     * @param subtreeMembers members below it; at the root: all others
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
     * What went over all links since the start, headers included.
     *
     * @param upLimitBitsPerSecond bound for what bulk links send together; 0 for none
     * @param downLimitBitsPerSecond bound for what bulk links take together; 0 for none
     * @param sourceLimitBitsPerSecond bound for what the node sends as a source; 0 for none
     * @param linkEnds how often links and connections ended or were refused, by reason
     * @param messagesIgnored messages of other nodes that this version does not know; later ones do
     * @param protocolErrors links that the node ended because the other end broke the protocol
     * @param distrusted connections that ended because one end did not trust the other's certificate, or had none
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
