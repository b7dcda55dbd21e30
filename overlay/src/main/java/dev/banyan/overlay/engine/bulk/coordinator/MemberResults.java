package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The latest known state of each member in one transfer, and the changes that have not been forwarded toward the source
 * yet. Only the newest incarnation of each member name is kept. Members beyond the size limit are rejected.
 *
 * <p>A member has up to two entries: its own report, and a roster entry, in which the root states that the member is a
 * recipient or has departed (was evicted). Both are stored and forwarded, so their order of arrival does not matter.
 *
 * <p>The root never retracts the eviction of a member from the roster, but an evicted member may report again, for
 * example after its process was paused. Each such report determines the member's state, but only for a limited time
 * unless its result is settled. Without that limit, a delayed report from a dead member would make the source wait
 * forever. At the source, a time limit also applies to the reports of a member without a roster entry, because that
 * member may have stopped before the root learnt of the transfer.
 */
final class MemberResults {
    private final NodeId source;
    private final int membersMax;
    private long evictedReportTtlNanos;
    private long unlistedReportTtlNanos;
    private final TreeMap<String, MemberEntries> members = new TreeMap<>();
    /**
     * For each member that reports although it was evicted from the roster or has no roster entry: the time until which
     * its last report determines its state.
     */
    private final TreeMap<String, Long> reportExpiries = new TreeMap<>();

    private final TreeSet<String> unsent = new TreeSet<>();
    /** The number of members without a settled result. */
    private int unsettled;
    /** A lower bound of the times in {@link #reportExpiries}. */
    private long nextExpiryNanos = TreeProtocol.NEVER;

    /** Whether the table has an entry for every recipient in the roster. */
    private boolean rosterCovered;

    private boolean rosterCoveredUnsent;
    private boolean hasUnsentSettled;
    private boolean overflowWarningPending;
    private boolean hasOverflowed;

    /** One incarnation of a member, with its latest own report and its roster entry. */
    private static final class MemberEntries {
        final NodeId node;

        @Nullable
        ResultEntry report;

        @Nullable
        ResultEntry rosterEntry;

        boolean unsettled;
        /** When the member's state last changed, or {@link MemberResults#takeSilent} last returned the member. */
        long silentSinceNanos;

        MemberEntries(NodeId node) {
            this.node = node;
        }

        boolean merge(ResultEntry entry) {
            ResultEntry before = entry.ownReport() ? report : rosterEntry;
            if (before != null && !entry.supersedes(before) && !LinkTimeout.supersedesTimeoutFailure(entry, before)) {
                return false;
            }
            if (entry.ownReport()) {
                report = entry;
            } else {
                rosterEntry = entry;
            }
            return true;
        }

        boolean isEvicted() {
            return rosterEntry != null && rosterEntry.state().isFinal();
        }

        List<ResultEntry> entries() {
            if (report == null) {
                return rosterEntry == null ? List.of() : List.of(rosterEntry);
            }
            return rosterEntry == null ? List.of(report) : List.of(report, rosterEntry);
        }

        /**
         * Returns the entry that determines the member's state.
         *
         * @param prefersReport whether the member's own report always wins; otherwise {@link ResultEntry#supersedes}
         *     decides
         * @param defaultState the state to assume if there is no roster entry
         */
        ResultEntry effectiveEntry(boolean prefersReport, MemberState defaultState) {
            ResultEntry own = report;
            ResultEntry listed = rosterEntry != null ? rosterEntry : new ResultEntry(node, 0, defaultState);
            if (own == null || (!prefersReport && !own.supersedes(listed))) {
                return listed;
            }
            boolean departedBeforeHookResult =
                    !prefersReport && listed.state().isFinal() && !own.state().isSettled();
            return departedBeforeHookResult ? withHookFailed(own, listed.state()) : own;
        }
    }

    /** Returns the result of a member that has the file, but departed before it reported the outcome of its hook. */
    private static ResultEntry withHookFailed(ResultEntry own, MemberState departure) {
        String why = (departure instanceof MemberState.Left
                        ? "the member left the group"
                        : "the member failed or became unreachable")
                + " while its hook was running";
        Optional<SavedBytes> saved =
                own.state() instanceof MemberState.Verified state ? state.saved() : Optional.empty();
        return new ResultEntry(
                own.node(),
                own.version(),
                new MemberState.Verified(Optional.of(HookRun.failed(why, List.of())), Optional.empty(), saved));
    }

    /**
     * Creates an empty table.
     *
     * @param evictedReportTtlNanos how long a report that arrives after the member's eviction determines its state
     * @param unlistedReportTtlNanos the same for the report of a member without a roster entry; 0 for no limit
     */
    MemberResults(NodeId source, int membersMax, long evictedReportTtlNanos, long unlistedReportTtlNanos) {
        this.source = source;
        this.membersMax = membersMax;
        this.evictedReportTtlNanos = evictedReportTtlNanos;
        this.unlistedReportTtlNanos = unlistedReportTtlNanos;
    }

    /** Extends the time for which a report determines a member's state, because members now report less often. */
    void extendReportTtl(long nanos) {
        evictedReportTtlNanos += nanos;
        unlistedReportTtlNanos += unlistedReportTtlNanos > 0 ? nanos : 0;
    }

    /** Merges an entry, and returns whether it changed the known state. */
    boolean merge(ResultEntry entry, long nowNanos) {
        String name = entry.node().name();
        if (name.equals(source.name())) {
            return false;
        }
        MemberEntries known = members.get(name);
        if (known == null && members.size() >= membersMax) {
            overflowWarningPending |= !hasOverflowed;
            hasOverflowed = true;
            return false;
        }
        int incarnationOrder = known == null ? 1 : entry.node().compareTo(known.node);
        if (incarnationOrder < 0) {
            return false;
        }
        if (known == null || incarnationOrder > 0) {
            unsettled -= known != null && known.unsettled ? 1 : 0;
            known = new MemberEntries(entry.node());
            members.put(name, known);
            reportExpiries.remove(name);
        }
        if (!known.merge(entry)) {
            return false;
        }
        known.silentSinceNanos = nowNanos;
        long reportTtlNanos =
                known.isEvicted() ? evictedReportTtlNanos : known.rosterEntry == null ? unlistedReportTtlNanos : 0;
        if (!entry.ownReport()) {
            reportExpiries.remove(name);
        } else if (!entry.state().isSettled() && reportTtlNanos > 0) {
            trustReportUntil(name, nowNanos + reportTtlNanos);
        }
        updateUnsettledCount(name, known);
        unsent.add(name);
        hasUnsentSettled |= !known.unsettled;
        return true;
    }

    private void updateUnsettledCount(String name, MemberEntries known) {
        boolean isUnsettled = !effectiveEntry(name, known).state().isSettled();
        if (isUnsettled != known.unsettled) {
            known.unsettled = isUnsettled;
            unsettled += isUnsettled ? 1 : -1;
        }
    }

    private ResultEntry effectiveEntry(String name, MemberEntries known) {
        MemberState defaultState =
                rosterCovered && unlistedReportTtlNanos > 0 ? new MemberState.Gone() : new MemberState.Waiting();
        return known.effectiveEntry(reportExpiries.containsKey(name), defaultState);
    }

    boolean hasFinalReport(NodeId member) {
        MemberEntries known = members.get(member.name());
        return known != null
                && known.node.equals(member)
                && known.report != null
                && known.report.state().isFinal();
    }

    long nextExpiryNanos() {
        return nextExpiryNanos;
    }

    /** Stops trusting expired reports, so that their members can count as gone. Returns whether any expired. */
    boolean expire(long nowNanos) {
        if (nowNanos < nextExpiryNanos) {
            return false;
        }
        List<String> expired = reportExpiries.entrySet().stream()
                .filter(reported -> nowNanos >= reported.getValue())
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(reportExpiries::remove);
        nextExpiryNanos = reportExpiries.values().stream()
                .mapToLong(Long::longValue)
                .min()
                .orElse(TreeProtocol.NEVER);
        for (String name : expired) {
            MemberEntries known = members.get(name);
            if (known != null) {
                updateUnsettledCount(name, known);
            }
        }
        return !expired.isEmpty();
    }

    /**
     * Resumes waiting, for a limited time, for the members that count as gone. This applies only to members whose last
     * report was not final, and that have not left the group deliberately. Called when a source that reads the content
     * from a pipe or an origin server has read all of it. A member that counts as gone may have returned in the
     * meantime, but sent no reports because the source had no new data for it.
     */
    void resumeWaitingForGone(long nowNanos) {
        members.forEach((name, known) -> {
            boolean hasLeft = known.rosterEntry != null && known.rosterEntry.state() instanceof MemberState.Left;
            boolean isUnderWay = known.report != null && !known.report.state().isFinal();
            if (!known.unsettled && isUnderWay && !hasLeft) {
                trustReportUntil(name, nowNanos + evictedReportTtlNanos);
                updateUnsettledCount(name, known);
            }
        });
    }

    private void trustReportUntil(String name, long untilNanos) {
        reportExpiries.put(name, untilNanos);
        nextExpiryNanos = Math.min(nextExpiryNanos, untilNanos);
    }

    /** Records that the table has an entry for every recipient in the roster. Returns false if that was already known. */
    boolean markRosterCovered() {
        if (rosterCovered) {
            return false;
        }
        rosterCovered = true;
        rosterCoveredUnsent = true;
        members.forEach(this::updateUnsettledCount);
        return true;
    }

    /** Returns the members without a settled result. */
    List<NodeId> unsettled() {
        return members.values().stream()
                .filter(known -> known.unsettled)
                .map(known -> known.node)
                .toList();
    }

    /**
     * Returns the members without a settled result that have been silent for {@code silenceNanos}. Each is returned
     * once per such period.
     *
     * @param atMost the maximum number to return; more may remain
     */
    List<NodeId> takeSilent(long nowNanos, long silenceNanos, int atMost) {
        List<NodeId> silent = new ArrayList<>();
        for (MemberEntries known : members.values()) {
            if (known.unsettled && nowNanos - known.silentSinceNanos >= silenceNanos && silent.size() < atMost) {
                known.silentSinceNanos = nowNanos;
                silent.add(known.node);
            }
        }
        return silent;
    }

    /** Whether any incarnation of the member is among the results. */
    boolean knows(NodeId member) {
        return members.containsKey(member.name());
    }

    /** Whether this incarnation of the member, or a later one, is among the results. */
    boolean knowsIncarnation(NodeId member) {
        MemberEntries known = members.get(member.name());
        return known != null && known.node.compareTo(member) >= 0;
    }

    int size() {
        return members.size();
    }

    boolean hasUnsettled() {
        return unsettled > 0;
    }

    /** Returns the verified bytes of each member that is receiving the file or has it, and has not departed. */
    SortedMap<NodeId, Long> verifiedBytesByMember(long fileBytes) {
        SortedMap<NodeId, Long> held = new TreeMap<>();
        members.forEach((name, known) -> {
            MemberState state = effectiveEntry(name, known).state();
            if (state instanceof MemberState.Receiving receiving) {
                held.put(known.node, receiving.verifiedBytes());
            } else if (state instanceof MemberState.Verified && !known.isEvicted()) {
                held.put(known.node, fileBytes);
            }
        });
        return held;
    }

    /** Whether the table has an entry for every recipient in the roster, and every member has a settled result. */
    boolean isComplete() {
        return rosterCovered && unsettled == 0;
    }

    /** Marks all entries as unsent, because the path to the source now leads through another neighbour. */
    void markAllUnsent() {
        unsent.addAll(members.keySet());
        rosterCoveredUnsent = rosterCovered;
    }

    boolean hasUnsent() {
        return !unsent.isEmpty() || rosterCoveredUnsent;
    }

    /** Whether the source needs some of the unsent changes to complete the transfer. */
    boolean hasDecisiveUnsent() {
        return hasUnsentSettled || rosterCoveredUnsent;
    }

    /**
     * Returns the next unsent entries, and marks them as sent. More may remain. {@code entriesMax} limits the sum of
     * their {@link ResultEntry#sizeUnits}, except that the first member's entries are always included.
     */
    TransferMessage.Results takeUnsent(TransferId id, int entriesMax) {
        List<ResultEntry> entries = new ArrayList<>();
        int room = entriesMax;
        while (!unsent.isEmpty()) {
            MemberEntries known = members.get(unsent.first());
            List<ResultEntry> more = known == null ? List.of() : known.entries();
            for (ResultEntry entry : more) {
                room -= entry.sizeUnits();
            }
            if (!entries.isEmpty() && room < 0) {
                return new TransferMessage.Results(id, entries, false);
            }
            entries.addAll(more);
            unsent.pollFirst();
        }
        rosterCoveredUnsent = false;
        hasUnsentSettled = false;
        return new TransferMessage.Results(id, entries, rosterCovered);
    }

    /** Returns true once, after the size limit has first rejected a member. */
    boolean takeOverflowWarning() {
        boolean wasPending = overflowWarningPending;
        overflowWarningPending = false;
        return wasPending;
    }

    TransferOutcome outcome(
            TransferId id,
            RecipientSet recipients,
            boolean complete,
            Optional<String> sourceFailure,
            long summedBytes) {
        List<NodeId> verified = new ArrayList<>();
        List<ResultEntry> unverified = new ArrayList<>();
        SortedMap<String, HookRun> hooks = new TreeMap<>();
        SortedMap<String, Long> lacking = new TreeMap<>();
        List<SavedBytes> saved = new ArrayList<>();
        members.forEach((name, known) -> {
            ResultEntry entry = effectiveEntry(name, known);
            if (entry.state() instanceof MemberState.Verified state) {
                verified.add(entry.node());
                state.hook().ifPresent(run -> hooks.put(name, run));
                state.lackingBytes().ifPresent(bytes -> lacking.put(name, bytes));
                state.saved().ifPresent(saved::add);
            } else {
                unverified.add(entry);
            }
        });
        List<String> absent = recipients.members().stream()
                .filter(name -> rosterCovered && !members.containsKey(name))
                .toList();
        return new TransferOutcome(
                id,
                members.size(),
                verified.size(),
                complete,
                verified,
                unverified,
                absent,
                sourceFailure,
                hooks,
                lacking,
                summedBytes,
                saved);
    }
}
