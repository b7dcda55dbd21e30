package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reports this node's subtree to the parent, and applies the children's reports. A report contains all changes and is
 * applied atomically, so a subtree's lowest offset always matches the set of members for which it was computed.
 *
 * <p>This class also tracks the <em>omitted</em> members: an acknowledgement lists them by name as demoted, and does
 * not count them as subscribers.
 */
final class LiveReports {
    private static final int ESTIMATED_ENTRY_BYTES = 40;
    /**
     * At least this many stream bytes between two reports count as steady traffic, during which reports are sent less often.
     * Fewer bytes are typically a message or two, whose publisher may be waiting for an acknowledgement.
     */
    private static final long STEADY_TRAFFIC_BYTES_MIN = 65_536;

    private static final int STEADY_TRAFFIC_WINDOW_DIVISOR = 8;

    /** The minimum interval between reports, and between the root's low watermark updates, if no change is urgent. */
    static final long NON_URGENT_INTERVAL_NANOS = 50_000_000;

    private static final long SECOND_NANOS = 1_000_000_000L;

    final Refusals refusals;

    private final LiveState state;
    private final LiveRoster roster;
    private final Announcer announcer;
    private final LinkedHashSet<StreamState> changedStreams = new LinkedHashSet<>();
    private final LinkedHashSet<String> changedTopics = new LinkedHashSet<>();
    private final LinkedHashMap<String, SubscriberCount> reportedCounts = new LinkedHashMap<>();
    private final LinkedHashMap<StreamState, Extent> reportedExtents = new LinkedHashMap<>();
    private final List<Departed> pendingDepartures = new ArrayList<>();
    /**
     * The latest demotions in this subtree. They are repeated to a new parent, because the former parent may not have
     * forwarded them.
     */
    private final LinkedHashSet<Departed> recentDemotions = new LinkedHashSet<>();

    private long parentLinkCount;
    private boolean hasReportedToParent;
    private int reportedHeight;
    private long dueNanos;
    /** Replaces {@link #dueNanos}, the next report's earliest time, if only offsets change under steady traffic. */
    private long steadyTrafficDueNanos;

    private long trafficBytesAtLastReport;
    /** The earliest time of the next report while no change is urgent, used instead of {@link #dueNanos}. */
    private long nonUrgentDueNanos;

    /** Whether a pending change of a stream is urgent; see {@link StreamState#isReportUrgent}. */
    private boolean urgent;

    LiveReports(LiveState state, LiveRoster roster, Announcer announcer) {
        this.state = state;
        this.roster = roster;
        this.announcer = announcer;
        this.refusals = new Refusals(state, roster);
    }

    /** Schedules a report of the full state for a new parent link. */
    void reportFullState() {
        parentLinkCount++;
        state.mustReport |= hasReportedToParent;
        PeerLink parent = Objects.requireNonNull(state.parent);
        state.earlyDrops.sendRecords(null, parent);
        state.archive.offered().forEach(stream -> announcer.offer(stream, parent));
        hasReportedToParent = false;
        roster.reportAll();
        reportedCounts.clear();
        reportedExtents.clear();
        changedStreams.addAll(state.streams.values());
        changedTopics.addAll(state.topics.keySet());
        dueNanos = state.nowNanos;
        urgent = true;
        for (PeerLink link : state.links.values()) {
            link.channels.values().stream().filter(channel -> channel.excluded).forEach(this::reportSubtreeDemoted);
        }
    }

    void changed(StreamState stream) {
        if (state.parent != null) {
            changedStreams.add(stream);
            urgent = urgent || stream.isReportUrgent() || !reportedExtents.containsKey(stream);
        }
    }

    void changed(String topic) {
        refusals.invalidate();
        if (state.parent != null) {
            changedTopics.add(topic);
        }
    }

    /** Handles a parent's confirmation that it has announced all streams of a requested topic or pattern. */
    void topicConfirmed(PeerLink parent, String name) {
        state.anyTopicEverConfirmed = true;
        SubscriberCount reported = reportedCounts.get(name);
        if (reported != null) {
            // Keep the existing string rather than the frame's copy.
            parent.confirmedTopics.add(reported.topic());
            changed(name);
        }
        TopicState topic = state.topics.get(name);
        if (topic != null) {
            topic.knowsAllStreams = true;
            topic.streams.values().forEach(this::changed);
            state.touch(topic);
        }
    }

    /**
     * Handles a parent's refusal of a pattern. The refusal counts as the answer to this node's request, so this node
     * may now withdraw the request.
     *
     * @return false if the refusal is obsolete: the request was withdrawn, or this node has another parent
     */
    boolean patternRefused(PeerLink parent, String pattern) {
        if (parent != state.parent || !reportedCounts.containsKey(pattern)) {
            return false;
        }
        parent.confirmedTopics.add(pattern);
        changed(pattern);
        return true;
    }

    void streamArchived(StreamState stream) {
        changedStreams.remove(stream);
        reportedExtents.remove(stream);
        recentDemotions.removeIf(member -> member.stream().equals(Optional.of(stream.id)));
    }

    void reportSubtreeDemoted(Channel child) {
        roster.subtreeOf(child.link.peer).forEach(member -> recordDemotion(member, child.stream));
    }

    /**
     * Excludes a child that wants the topic but has refused a closed stream, and reports its subtree as demoted.
     */
    void excludeIfRefusing(Channel channel) {
        StreamState stream = channel.stream;
        if (channel.refusedByPeer
                && !channel.excluded
                && channel.link.isChild()
                && stream.isEnded()
                && stream.endCause == EndCause.CLOSED
                && !stream.markedForArchiving
                && stream.topic.isWantedThrough(channel.link.number)) {
            channel.excluded = true;
            reportSubtreeDemoted(channel);
        }
    }

    void recordDemotion(NodeId member, StreamState stream) {
        recordDeparture(new Departed(member, Optional.of(stream.id), Departed.Cause.DEMOTED));
    }

    /**
     * Called at the root. Returns the members that the stream's acknowledgements must list as demoted, at most {@code
     * departedLimit} of them. They include members whose request for the topic was refused by an ancestor.
     */
    List<Departed> omittedMembers(StreamState stream) {
        List<NodeId> refused = refusals.refusedMembers(stream.id.topic());
        if (stream.demotedMembers.isEmpty() && refused.isEmpty()) {
            return List.of();
        }
        stream.demotedMembers.removeIf(member -> !mayBeOmitted(member, stream));
        return Stream.concat(stream.demotedMembers.stream(), refused.stream())
                .distinct()
                .limit(state.settings.departedLimit())
                .map(member -> new Departed(member, Optional.of(stream.id), Departed.Cause.DEMOTED))
                .toList();
    }

    /**
     * Whether a member that was demoted may still be omitted. A child reports each demotion by name, but not
     * the end of a demotion; it only reports how many members of its subtree are currently demoted. A member below a
     * child therefore counts as omitted until that number is zero or, if the child is excluded, until its subtree no
     * longer subscribes to the topic. If the roster is full and does not contain the member, the member may be below
     * any child, so all children are checked.
     *
     * <p>There are three other cases. This node itself is omitted while a local subscription misses part of the stream.
     * A member that has moved or restarted is omitted if the child that it left has not reported the change within the
     * timeout of {@link StaleCounts}. A disconnected member is omitted if its subtree was already excluded when it was
     * disconnected.
     */
    private boolean mayBeOmitted(NodeId member, StreamState stream) {
        if (roster.staleCounts.isOverdue(member, stream)) {
            return true;
        }
        if (member.equals(state.self)) {
            return stream.isMissedLocally();
        }
        NodeId via = roster.via(member);
        boolean mayBeBelowAnyChild = via == null && roster.size() >= state.settings.rosterLimit();
        for (Channel child : stream.channels) {
            if (child.link.isChild() && (mayBeBelowAnyChild || child.link.peer.equals(via)) && omitsAnybody(child)) {
                return true;
            }
        }
        return roster.wasExcludedWhenCutOff(member, stream.id);
    }

    private static boolean omitsAnybody(Channel child) {
        return child.excluded ? child.stream.topic.isWantedThrough(child.link.number) : child.demotedMembers > 0;
    }

    private <T> void addToRecent(Set<T> latest, T entry) {
        latest.remove(entry);
        latest.add(entry);
        if (latest.size() > state.settings.departedLimit()) {
            latest.remove(latest.iterator().next());
        }
    }

    private void recordDeparture(Departed member) {
        addToRecent(recentDemotions, member);
        member.stream()
                .map(state.streams::get)
                .ifPresent(stream -> addToRecent(stream.demotedMembers, member.member()));
        if (pendingDepartures.size() < state.settings.departedLimit()) {
            pendingDepartures.add(member);
        } else {
            state.reportLimitReached("departed member " + member.member() + " in acknowledgements", "departed-limit");
        }
    }

    /** Whether there are departures that have yet to be reported or, at the root, broadcast. */
    boolean hasPendingDepartures() {
        return !pendingDepartures.isEmpty();
    }

    /** Removes and returns the departures that have yet to be reported or broadcast. */
    List<Departed> takePendingDepartures() {
        List<Departed> taken = List.copyOf(pendingDepartures);
        pendingDepartures.clear();
        return taken;
    }

    /** Stores the contents of a child's report. Derived state, such as low watermarks, is computed later. */
    void apply(PeerLink child, LiveFrame.Report report, Interests interests) {
        child.height = report.height();
        roster.staleCounts.onChildReport(child, report.memberRecords());
        roster.apply(child.peer, report.memberRecords());
        List<Channel> unsubscribedExcluded = report.topics().isEmpty()
                ? List.of()
                : child.channels.values().stream()
                        .filter(channel -> channel.excluded && !omitsAnybody(channel))
                        .toList();
        report.topics().forEach(count -> interests.childRequestReceived(child, count, roster.isAnybodyMissing()));
        if (!report.topics().isEmpty() || !report.memberRecords().isEmpty()) {
            refusals.invalidate();
        }
        for (Extent extent : report.extents()) {
            Channel channel = child.byPeerAlias(extent.alias());
            if (channel != null) {
                channel.hasExtent = true;
                channel.lowestOffset = extent.lowestOffset();
                channel.highestPosition = extent.highestPosition();
                channel.stream.timeline.recordPublishedUpTo(
                        extent.highestPosition().number(), state.elapsedNanos());
                channel.demotedMembers = extent.demotedMembers();
                channel.stream.setPublisherBelow(channel, extent.containsPublisher());
                channel.excluded &= !hasCaughtUp(channel);
                state.touch(channel.stream);
            } else if (child.wasAssignedByPeer(extent.alias())) {
                // This node has archived or refused the stream, but the stream is active at the child. This node may
                // have wrongly concluded that the publisher is gone, so send Ignored, which makes the child announce
                // the stream again.
                state.send(child, new LiveFrame.Ignored(extent.alias()));
            }
        }
        // If an excluded child's subtree has subscribed again, report its members as demoted again. The root stopped
        // listing them in acknowledgements when they unsubscribed.
        unsubscribedExcluded.stream()
                .filter(channel -> channel.excluded && omitsAnybody(channel))
                .forEach(this::reportSubtreeDemoted);
        report.departed().forEach(this::recordDeparture);
        if (report.topics().stream().anyMatch(count -> child.refusedTopics.containsKey(count.topic()))) {
            roster.subtreeOf(child.peer)
                    .forEach(member -> recordDeparture(new Departed(member, Optional.empty(), Departed.Cause.DEMOTED)));
        }
        demoteNewMembersIfExcluded(child, report.memberRecords());
    }

    private void demoteNewMembersIfExcluded(PeerLink child, List<LiveMembershipRecord> memberRecords) {
        if (memberRecords.isEmpty()) {
            return;
        }
        for (Channel channel : child.channels.values()) {
            for (LiveMembershipRecord memberRecord : memberRecords) {
                if (channel.excluded && memberRecord.parent().isPresent()) {
                    recordDemotion(memberRecord.node(), channel.stream);
                }
            }
        }
    }

    /** Whether an excluded child has nearly caught up, so that the low watermark should wait for it again. */
    private boolean hasCaughtUp(Channel child) {
        return child.lowestOffset != Extent.NOBODY
                && child.lowestOffset + state.settings.slowProgressBytes() >= child.stream.logEnd;
    }

    /** Returns the progress of this node's subtree in the stream. */
    Extent extent(StreamState stream, int alias) {
        long lowestOffset = Extent.NOBODY;
        StreamPosition highestPosition = stream.hasLog ? stream.lastBoundary : StreamPosition.START;
        int demoted = (stream.isMissedLocally() ? 1 : 0) + roster.staleCounts.overdueCount(stream);
        // Include this node's own offset only if this node subscribes to the stream, publishes it, or is the root and
        // receives it on behalf of disconnected members. A node that only relays the stream must not lower the minimum,
        // because it may stop receiving the stream.
        if (stream.topic.isWantedHere() || stream.local || (state.isRoot && stream.topic.isKeptForOrphans())) {
            lowestOffset = stream.hasLog ? stream.logEnd : 0;
        }
        for (int i = 0; i < stream.localCursors.size(); i++) {
            Cursor cursor = stream.localCursors.get(i);
            if (((SubscriptionState) cursor.outlet).delaysAcknowledgements()) {
                lowestOffset = Math.min(lowestOffset, cursor.offset);
            }
        }
        for (int i = 0; i < stream.channels.size(); i++) {
            Channel child = stream.channels.get(i);
            if (!child.link.isChild()) {
                continue;
            }
            demoted = Math.min(SubscriberCount.MEMBERS_MAX, demoted + demotedBelow(child));
            if (child.hasExtent) {
                highestPosition =
                        highestPosition.compareTo(child.highestPosition) < 0 ? child.highestPosition : highestPosition;
                lowestOffset = child.excluded ? lowestOffset : Math.min(lowestOffset, child.lowestOffset);
            }
        }
        boolean isUncertain =
                roster.staleCounts.holdsBack(stream) || awaitsWithdrawal(stream.topic) || awaitsChildOffset(stream);
        return new Extent(alias, isUncertain ? 0 : lowestOffset, highestPosition, stream.isPublishedBelow(), demoted);
    }

    /** Whether this subtree has unsubscribed, but cannot withdraw its request until the parent has confirmed it. */
    private boolean awaitsWithdrawal(TopicState topic) {
        PeerLink parent = state.parent;
        return parent != null
                && !state.isRoot
                && !parent.confirmedTopics.contains(topic.name)
                && reportedCounts.containsKey(topic.name)
                && topic.subscriberCount().members() == 0;
    }

    private int demotedBelow(Channel child) {
        if (!child.excluded) {
            return child.demotedMembers;
        }
        SubscriberCount count = child.stream.topic.countsByChild.get(child.link.number);
        if (count != null) {
            return count.members();
        }
        // The child has requested only a matching pattern, so there is no subscriber count for the topic. A node other
        // than the root reports 1 instead, because the root lists a subtree's demoted members only while their reported
        // number is positive.
        return !state.isRoot && omitsAnybody(child) ? 1 : 0;
    }

    /**
     * Whether a child that is not excluded wants the topic, by name or through a pattern, but has not yet reported its
     * offset in the stream. A child that has refused an ended stream is not considered, because it will never report an
     * offset.
     */
    private boolean awaitsChildOffset(StreamState stream) {
        List<TopicState> patterns = stream.topic.patterns;
        for (int i = 0; i < patterns.size(); i++) {
            if (awaitsChildOffset(stream, patterns.get(i))) {
                return true;
            }
        }
        return awaitsChildOffset(stream, stream.topic);
    }

    private boolean awaitsChildOffset(StreamState stream, TopicState wanted) {
        for (int link : wanted.countsByChild.keySet()) {
            PeerLink child = state.links.get(link);
            Channel channel = child == null ? null : child.channels.get(stream.id);
            boolean refusedEndedStream = channel != null && channel.refusedByPeer && stream.isEnded();
            if (child != null
                    && !refusedEndedStream
                    && (channel == null || (!channel.hasExtent && !channel.excluded))) {
                return true;
            }
        }
        return false;
    }

    void tick() {
        PeerLink parent = state.parent;
        if (parent == null || state.nowNanos < nextDueNanos() || !hasChangesToReport() || isAnyAppending()) {
            return;
        }
        List<LiveMembershipRecord> memberRecords = new ArrayList<>();
        if (!hasReportedToParent) {
            memberRecords.add(new LiveMembershipRecord(state.self, parentLinkCount, Optional.of(parent.peer), false));
        }
        memberRecords.addAll(roster.takeRecordsToReport(Integer.MAX_VALUE));
        List<SubscriberCount> topics = takeTopics(parent);
        List<Extent> extents = takeExtents(parent);
        List<Departed> newDepartures = takePendingDepartures();
        // The first report to a parent repeats all recent demotions. The parent may not know them: for example,
        // demotions that happened while this node was the root were sent only to its children.
        List<Departed> departures = hasReportedToParent ? newDepartures : List.copyOf(recentDemotions);
        hasReportedToParent = true;
        reportedHeight = height();
        refusals.sendWithReport(
                new LiveFrame.Report(reportedHeight, memberRecords, topics, extents, departures), parent);
        scheduleNextReport((long) ESTIMATED_ENTRY_BYTES * (1 + memberRecords.size() + topics.size() + extents.size()));
    }

    /**
     * Whether a stream to be reported has received bytes whose message boundaries are not known yet. The report is
     * delayed until the boundaries are known, so that its byte offsets and message numbers are consistent.
     */
    private boolean isAnyAppending() {
        for (StreamState stream : changedStreams) {
            if (stream.appending) {
                return true;
            }
        }
        return false;
    }

    private void scheduleNextReport(long bytes) {
        long rateLimitedNanos = bytes * SECOND_NANOS / state.settings.reportBytesPerSecond();
        long maxIntervalNanos = state.settings.reportIntervalMax().toNanos();
        dueNanos = state.nowNanos
                + Math.max(state.settings.reportInterval().toNanos(), Math.min(rateLimitedNanos, maxIntervalNanos));
        steadyTrafficDueNanos = Math.max(
                dueNanos, state.nowNanos + state.settings.reportIntervalFlow().toNanos());
        trafficBytesAtLastReport = state.trafficBytes;
        nonUrgentDueNanos = Math.max(dueNanos, state.nowNanos + NON_URGENT_INTERVAL_NANOS);
        urgent = false;
    }

    private long nextDueNanos() {
        if (!hasReportedToParent
                || !changedTopics.isEmpty()
                || roster.hasRecordsToReport()
                || !pendingDepartures.isEmpty()) {
            return dueNanos;
        }
        return !urgent ? nonUrgentDueNanos : isSteadyTraffic() ? steadyTrafficDueNanos : dueNanos;
    }

    /**
     * Whether the stream bytes since the last report count as steady traffic: at least {@link #STEADY_TRAFFIC_BYTES_MIN}, but
     * less than an eighth of a stream's flow-control window. More traffic could fill the window before the next report.
     */
    private boolean isSteadyTraffic() {
        long bytes = state.trafficBytes - trafficBytesAtLastReport;
        return bytes >= STEADY_TRAFFIC_BYTES_MIN
                && bytes < state.settings.windowBytes() / STEADY_TRAFFIC_WINDOW_DIVISOR;
    }

    private List<SubscriberCount> takeTopics(PeerLink parent) {
        List<SubscriberCount> topics = new ArrayList<>();
        // Clearing the set instead would take time in proportion to its largest size ever.
        while (!changedTopics.isEmpty()) {
            String name = changedTopics.removeFirst();
            TopicState topic = state.topics.get(name);
            SubscriberCount none = new SubscriberCount(name, 0, false);
            SubscriberCount current = topic == null ? none : topic.subscriberCount();
            if (topic != null && !topic.knowsAllStreams && parent.confirmedTopics.remove(name)) {
                // The topic became unused, and is wanted again before the old request was withdrawn. New subscriptions
                // need a new confirmation, and the parent confirms only new requests, so withdraw the old request
                // first.
                topics.add(none);
                reportedCounts.remove(name);
            }
            SubscriberCount reported = reportedCounts.getOrDefault(name, none);
            // Withdraw a request only after the parent has confirmed it. A late confirmation could otherwise be
            // mistaken for the confirmation of the next request.
            boolean awaitsConfirmation = current.members() == 0 && !parent.confirmedTopics.contains(name);
            if (!current.equals(reported) && !awaitsConfirmation) {
                topics.add(current);
                if (current.members() == 0) {
                    parent.confirmedTopics.remove(name);
                    reportedCounts.remove(name);
                    if (topic != null && !state.isRoot) {
                        // After the withdrawal, the parent stops announcing the topic's new streams. A later
                        // subscription must therefore wait for a new confirmation.
                        topic.knowsAllStreams = false;
                    }
                } else {
                    reportedCounts.put(name, current);
                }
            }
        }

        return topics;
    }

    private List<Extent> takeExtents(PeerLink parent) {
        List<Extent> extents = new ArrayList<>();
        for (StreamState stream : changedStreams) {
            announcer.announce(stream, parent);
            Extent current = extent(stream, parent.getOrCreateChannel(stream).ownAlias);
            if (current.alias() != 0 && !current.equals(reportedExtents.put(stream, current))) {
                extents.add(current);
            }
        }
        changedStreams.clear();
        return extents;
    }

    private int height() {
        int height = 0;
        for (PeerLink link : state.links.values()) {
            height = link.isChild() ? Math.max(height, link.height + 1) : height;
        }
        return Math.min(height, LiveFrame.Report.HEIGHT_MAX);
    }

    /**
     * Whether this subtree has ever used a topic. Until then this node sends no reports, and the root does not wait for the
     * subtree.
     */
    private boolean usesTopics() {
        return hasReportedToParent
                || state.mustReport
                || !state.streams.isEmpty()
                || !state.subscriptions.isEmpty()
                || roster.size() > 0
                || roster.hasRecordsToReport();
    }

    private boolean hasChangesToReport() {
        return usesTopics() && isAnythingNew();
    }

    private boolean isAnythingNew() {
        return !hasReportedToParent
                || !changedStreams.isEmpty()
                || !changedTopics.isEmpty()
                || roster.hasRecordsToReport()
                || !pendingDepartures.isEmpty()
                || refusals.hasUnreportedChanges()
                || height() != reportedHeight;
    }

    long nextWakeNanos() {
        return state.parent != null && hasChangesToReport() ? nextDueNanos() : Long.MAX_VALUE;
    }
}
