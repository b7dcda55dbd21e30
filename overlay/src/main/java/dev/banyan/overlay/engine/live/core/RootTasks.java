package dev.banyan.overlay.engine.live.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * Performs the root's tasks: it advances low watermarks, evicts unreachable members, ends the streams whose publishers
 * are gone, and tells all nodes to archive ended streams. On other nodes, it forwards the root's decisions to the
 * children.
 */
final class RootTasks {
    private final LiveState state;
    private final LiveRoster roster;
    private final LiveReports reports;
    private final Announcer announcer;
    private final StreamEndings endings;
    private final Receipts receipts;
    private final Absences absences;
    private final LinkedHashSet<StreamState> changedStreams = new LinkedHashSet<>();
    /** The most recent departures, kept for children that attach later. */
    private final Deque<Departed> recentDepartures = new ArrayDeque<>();

    private long rootSinceNanos;
    private long lastFrozenNanos;
    /** When the low watermarks (floors) of the changed streams may next be advanced. */
    private long floorsDueNanos;
    /** Replaces {@link #floorsDueNanos} while no change is urgent. */
    private long nonUrgentFloorsDueNanos;

    private boolean hasUrgentChange;
    /** Whether low watermarks may have to wait, because this root is new or members are missing. */
    private boolean frozen;

    RootTasks(
            LiveState state,
            LiveRoster roster,
            LiveReports reports,
            Announcer announcer,
            StreamEndings endings,
            Receipts receipts,
            Absences absences) {
        this.absences = absences;
        this.state = state;
        this.roster = roster;
        this.reports = reports;
        this.announcer = announcer;
        this.endings = endings;
        this.receipts = receipts;
    }

    void becameRoot() {
        rootSinceNanos = state.nowNanos;
        lastFrozenNanos = state.nowNanos;
        frozen = true;
        newTerm();
        markAllChanged();
    }

    private void markAllChanged() {
        changedStreams.addAll(state.streams.values());
        hasUrgentChange = true;
    }

    /**
     * Handles a low watermark that another root has advanced. That root may have stopped waiting for members without
     * this node's knowledge. If this node is the root, it therefore starts a new {@link RootTerm}. The new term tells
     * the publishers' nodes that their pending acknowledgements may not list all departures.
     */
    void floorAdvancedByOtherRoot() {
        if (state.isRoot) {
            newTerm();
        }
    }

    private void newTerm() {
        receipts.termChanged(state.newTerm());
        announcer.resendAllFloors();
    }

    void markChanged(StreamState stream) {
        if (state.isRoot) {
            changedStreams.add(stream);
            // A changed subscriber count is urgent too, because a publisher may be waiting for subscribers.
            hasUrgentChange = hasUrgentChange
                    || stream.isReportUrgent()
                    || stream.subscriberCount != stream.topic.subscriberCount().members();
        }
    }

    /** Records members that are no longer waited for, and forwards them to the children. */
    void recordDepartures(List<Departed> members) {
        if (members.isEmpty()) {
            return;
        }
        List<Departed> newDepartures = new ArrayList<>();
        List<Departed> repeated = new ArrayList<>();
        for (Departed member : members) {
            // Deduplicate demotions, but not evictions. Every new parent resends the whole list, so a member can tell a
            // new eviction from a resent one only because the list names the evicted member more often than before.
            boolean known = member.cause() == Departed.Cause.DEMOTED && recentDepartures.remove(member);
            (known && member.stream().isPresent() ? repeated : newDepartures).add(member);
            recentDepartures.addLast(member);
            if (recentDepartures.size() > state.settings.departedLimit()) {
                recentDepartures.removeFirst();
            }
        }
        sendDepartures(newDepartures, repeated);
    }

    /**
     * Passes departures to the local {@link Receipts}, and sends them to the children.
     *
     * @param newDepartures the departures that every child receives
     * @param repeated demotions that only the stream's publisher still needs, for its acknowledgements. They are sent
     *     only to a child whose subtree may contain the publisher ({@link Channel#mayLeadToPublisher})
     */
    private void sendDepartures(List<Departed> newDepartures, List<Departed> repeated) {
        receipts.onDeparted(newDepartures);
        receipts.onDeparted(repeated);
        for (PeerLink link : state.links.values()) {
            if (!link.isChild()) {
                continue;
            }
            List<Departed> toSend = new ArrayList<>(newDepartures);
            for (Departed member : repeated) {
                Channel channel = link.channels.get(member.stream().orElseThrow());
                if (channel != null && channel.mayLeadToPublisher()) {
                    toSend.add(member);
                }
            }
            if (!toSend.isEmpty()) {
                state.send(link, new LiveFrame.Evicted(toSend));
            }
        }
    }

    /** Sends a new child the recent departures, which it may have missed. */
    void sendRecentDepartures(PeerLink child) {
        if (!recentDepartures.isEmpty()) {
            state.send(child, new LiveFrame.Evicted(List.copyOf(recentDepartures)));
        }
    }

    /**
     * Applies the low watermark that a parent has sent. An offset from a former parent remains valid, because watermarks
     * never decrease. A former parent's subscriber count is used only if its offset advances the watermark, because the
     * resulting acknowledgements must report that count.
     */
    void adoptFloor(Channel channel) {
        Floor received = channel.parentFloor;
        if (received == null) {
            return;
        }
        StreamState stream = channel.stream;
        if (channel.link == state.parent || received.offset() > stream.rootFloor) {
            stream.subscriberCount = received.members();
        }
        stream.rootFloor = Math.max(stream.rootFloor, received.offset());
        stream.floor = Math.max(stream.floor, received.offset());
        if (channel.link == state.parent) {
            stream.frozen = received.frozen();
        }
        receipts.lowWatermarkChanged(stream);
        announcer.floorChanged(stream);
        state.touch(stream);
    }

    void tick() {
        roster.evictOverdue();
        if (!state.isRoot) {
            return;
        }
        if (state.parent == null) {
            roster.dropRecordsToReport();
        }
        if (roster.hasDepartures() || reports.hasPendingDepartures()) {
            List<Departed> departures = new ArrayList<>(roster.takeDeparted());
            departures.addAll(reports.takePendingDepartures());
            absences.evictionsReceived(departures);
            recordDepartures(departures);
            if (frozen) {
                // Some low watermarks may have been waiting only for these members.
                markAllChanged();
            }
        }
        updateFrozen();
        if (state.nowNanos >= nextFloorsNanos() && !changedStreams.isEmpty()) {
            floorsDueNanos = state.nowNanos + state.settings.reportInterval().toNanos();
            nonUrgentFloorsDueNanos = Math.max(floorsDueNanos, state.nowNanos + LiveReports.NON_URGENT_INTERVAL_NANOS);
            hasUrgentChange = false;
            advanceFloors();
        }
        if (state.nowNanos >= endings.nextWakeNanos(lastFrozenNanos)) {
            endings.endLostStreams(lastFrozenNanos);
        }
    }

    private void updateFrozen() {
        boolean isFrozenNow = roster.isAnybodyMissing() || isNewRoot();
        if (isFrozenNow) {
            lastFrozenNanos = state.nowNanos;
        }
        if (isFrozenNow != frozen) {
            frozen = isFrozenNow;
            markAllChanged();
        }
    }

    /** Whether this root is so new that some members may not have attached to it yet. */
    private boolean isNewRoot() {
        return state.nowNanos < attachDeadlineNanos();
    }

    private long attachDeadlineNanos() {
        return rootSinceNanos + state.settings.orphanGrace().toNanos();
    }

    private void advanceFloors() {
        List<StreamState> all = List.copyOf(changedStreams);
        changedStreams.clear();
        for (StreamState stream : all) {
            if (state.streams.get(stream.id) != stream) {
                continue;
            }
            Extent extent = reports.extent(stream, 0);
            long highestOffset = extent.highestPosition().offset();
            long lowestOffset = extent.lowestOffset() == Extent.NOBODY ? highestOffset : extent.lowestOffset();
            boolean isStreamFrozen = frozen && (isNewRoot() || roster.awaitsMissing(stream.id));
            long floor = isStreamFrozen ? stream.floor : Math.max(stream.floor, lowestOffset);
            int subscriberCount = Math.max(0, stream.topic.subscriberCount().members() - extent.demotedMembers());
            if (roster.staleCounts.holdsBack(stream) || (lowestOffset == 0 && floor > 0)) {
                // The subscriber count is unreliable: a child still counts a member that has moved or restarted, or a
                // member has not reported its progress yet. Do not raise the count, because acknowledgements present it
                // as the number of members that have the bytes below the watermark.
                subscriberCount = Math.min(subscriberCount, stream.subscriberCount);
            }
            boolean floorAdvances = !isStreamFrozen && floor != stream.rootFloor;
            List<Departed> omitted = floorAdvances ? reports.omittedMembers(stream) : List.of();
            if (!omitted.isEmpty()) {
                // Before the new watermark, send the list of the members that the root did not wait for. The watermark
                // triggers acknowledgements to the publisher, and each acknowledgement must include the list.
                sendDepartures(List.of(), omitted);
            }
            if (floorAdvances || subscriberCount != stream.subscriberCount || isStreamFrozen != stream.frozen) {
                stream.floor = floor;
                stream.rootFloor = floor;
                stream.subscriberCount = subscriberCount;
                stream.frozen = isStreamFrozen;
                announcer.floorChanged(stream);
                receipts.lowWatermarkChanged(stream);
                state.touch(stream);
            }
            endings.endIfLost(stream, lastFrozenNanos);
            endings.forgetIfAllHaveIt(stream, highestOffset, frozen);
        }
    }

    private long nextFloorsNanos() {
        return hasUrgentChange ? floorsDueNanos : nonUrgentFloorsDueNanos;
    }

    long nextWakeNanos() {
        if (!state.isRoot) {
            return roster.nextEvictionNanos();
        }
        long next = Math.min(roster.nextEvictionNanos(), endings.nextWakeNanos(lastFrozenNanos));
        if (frozen && isNewRoot()) {
            next = Math.min(next, attachDeadlineNanos());
        }
        return changedStreams.isEmpty() ? next : Math.min(next, nextFloorsNanos());
    }
}
