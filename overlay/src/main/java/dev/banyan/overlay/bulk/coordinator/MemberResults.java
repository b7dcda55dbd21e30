package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.transfer.HookRun;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.RecipientSet;
import dev.banyan.overlay.bulk.transfer.SavedBytes;
import dev.banyan.overlay.bulk.transfer.TransferId;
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
 * The latest state of every member that is known at this node, and what of it the neighbour towards the source has not
 * been told. One life per name: the newest replaces those before it. Bounded; members beyond the bound are refused.
 *
 * <p>What a member reports of itself and what the roster says of it are kept and passed on side by side, so neither hides
 * the other on the way and the order of arrival does not matter. A member that was struck (it was frozen, say) and
 * reports again counts by its reports, but only while they keep coming: the roster does not take its word back, and
 * nobody may be waited for because of a report that was merely late. So it is with a member of which the roster says nothing: it ended
 * before the root had heard of the transfer.
 */
final class MemberResults {
    private final NodeId source;
    private final int membersMax;
    private long returnedKeepNanos;
    private long unnamedKeepNanos;
    private final TreeMap<String, Known> members = new TreeMap<>();
    /** Members that report and are not in the roster, as far as is known, and until when they count by that. */
    private final TreeMap<String, Long> reportedUntil = new TreeMap<>();

    private final TreeSet<String> untold = new TreeSet<>();
    /** Members that have neither ended nor gone, by what counts of them, and those whose hook runs. */
    private int open;
    /** Not later than the first of {@link #reportedUntil}. */
    private long nextExpiryNanos = TreeProtocol.NEVER;

    private boolean rosterCovered;
    private boolean coverageUntold;
    private boolean refusalUntold;
    private boolean refused;

    /** One life of a member: its own latest report, and the roster's word. */
    private static final class Known {
        final NodeId node;

        @Nullable
        ResultEntry report;

        @Nullable
        ResultEntry word;

        boolean open;
        /** When something was heard of it that was news, or it was asked for. */
        long heardNanos;

        Known(NodeId node) {
            this.node = node;
        }

        boolean take(ResultEntry entry) {
            ResultEntry before = entry.ownReport() ? report : word;
            if (before != null && !entry.supersedes(before) && !LinkTimeout.isRecovery(entry, before)) {
                return false;
            }
            if (entry.ownReport()) {
                report = entry;
            } else {
                word = entry;
            }
            return true;
        }

        boolean isStruck() {
            return word != null && word.state().isFinal();
        }

        /** What there is to tell of it: its own report and the roster's word. */
        List<ResultEntry> entries() {
            if (report == null) {
                return word == null ? List.of() : List.of(word);
            }
            return word == null ? List.of(report) : List.of(report, word);
        }

        /**
         * @param reports whether it counts by its own reports, whatever the roster says
         * @param unnamed what it is if the roster says nothing
         */
        ResultEntry counting(boolean reports, MemberState unnamed) {
            ResultEntry own = report;
            ResultEntry said = word != null ? word : new ResultEntry(node, 0, unnamed);
            if (own == null || (!reports && !own.supersedes(said))) {
                return said;
            }
            boolean endsUnheard =
                    !reports && said.state().isFinal() && !own.state().isSettled();
            return endsUnheard ? withoutItsHook(own, said.state()) : own;
        }
    }

    /** The member has the file, and is not there any more to tell how its hook ends. */
    private static ResultEntry withoutItsHook(ResultEntry own, MemberState departure) {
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
     * @param returnedKeepNanos how long a struck member counts by a report of its own that came later
     * @param unnamedKeepNanos how long one counts by its report of which the roster says nothing; 0 where that does not matter
     */
    MemberResults(NodeId source, int membersMax, long returnedKeepNanos, long unnamedKeepNanos) {
        this.source = source;
        this.membersMax = membersMax;
        this.returnedKeepNanos = returnedKeepNanos;
        this.unnamedKeepNanos = unnamedKeepNanos;
    }

    /** Members report less often from now on, so their reports count for that much longer. */
    void extendKeep(long nanos) {
        returnedKeepNanos += nanos;
        unnamedKeepNanos += unnamedKeepNanos > 0 ? nanos : 0;
    }

    /** Merges an entry, and returns whether it changed the known state. */
    boolean merge(ResultEntry entry, long nowNanos) {
        String name = entry.node().name();
        if (name.equals(source.name())) {
            return false;
        }
        Known known = members.get(name);
        if (known == null && members.size() >= membersMax) {
            refusalUntold |= !refused;
            refused = true;
            return false;
        }
        int life = known == null ? 1 : entry.node().compareTo(known.node);
        if (life < 0) {
            return false;
        }
        if (known == null || life > 0) {
            open -= known != null && known.open ? 1 : 0;
            known = new Known(entry.node());
            members.put(name, known);
            reportedUntil.remove(name);
        }
        if (!known.take(entry)) {
            return false;
        }
        known.heardNanos = nowNanos;
        long keepNanos = known.isStruck() ? returnedKeepNanos : known.word == null ? unnamedKeepNanos : 0;
        if (!entry.ownReport()) {
            reportedUntil.remove(name);
        } else if (!entry.state().isSettled() && keepNanos > 0) {
            countByReports(name, nowNanos + keepNanos);
        }
        count(name, known);
        untold.add(name);
        return true;
    }

    private void count(String name, Known known) {
        boolean isOpen = !counting(name, known).state().isSettled();
        if (isOpen != known.open) {
            known.open = isOpen;
            open += isOpen ? 1 : -1;
        }
    }

    private ResultEntry counting(String name, Known known) {
        MemberState unnamed =
                rosterCovered && unnamedKeepNanos > 0 ? new MemberState.Gone() : new MemberState.Waiting();
        return known.counting(reportedUntil.containsKey(name), unnamed);
    }

    /** Whether the member has said that the transfer has ended for it, well or not. */
    boolean hasEndedAt(NodeId member) {
        Known known = members.get(member.name());
        return known != null
                && known.node.equals(member)
                && known.report != null
                && known.report.state().isFinal();
    }

    /** When {@link #expire} has something to do, or {@link TreeProtocol#NEVER}. */
    long nextExpiryNanos() {
        return nextExpiryNanos;
    }

    /** Members that are not in the roster and whose reports ceased are gone. @return whether there were any */
    boolean expire(long nowNanos) {
        if (nowNanos < nextExpiryNanos) {
            return false;
        }
        List<String> expired = reportedUntil.entrySet().stream()
                .filter(reported -> nowNanos >= reported.getValue())
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(reportedUntil::remove);
        nextExpiryNanos =
                reportedUntil.values().stream().mapToLong(Long::longValue).min().orElse(TreeProtocol.NEVER);
        for (String name : expired) {
            Known known = members.get(name);
            if (known != null) {
                count(name, known);
            }
        }
        return !expired.isEmpty();
    }

    /**
     * The source has all of the file only now. Members that count as gone, and have reported, may have come back and had no progress to report
     * since: they count by their reports once more.
     */
    void awaitReturned(long nowNanos) {
        members.forEach((name, known) -> {
            boolean hasLeft = known.word != null && known.word.state() instanceof MemberState.Left;
            boolean isUnderWay = known.report != null && !known.report.state().isFinal();
            if (!known.open && isUnderWay && !hasLeft) {
                countByReports(name, nowNanos + returnedKeepNanos);
                count(name, known);
            }
        });
    }

    private void countByReports(String name, long untilNanos) {
        reportedUntil.put(name, untilNanos);
        nextExpiryNanos = Math.min(nextExpiryNanos, untilNanos);
    }

    /** The root's whole roster is among the entries. @return whether that was news */
    boolean coverRoster() {
        if (rosterCovered) {
            return false;
        }
        rosterCovered = true;
        coverageUntold = true;
        members.forEach(this::count);
        return true;
    }

    /** Members of which it is not known what will become of them. */
    List<NodeId> open() {
        return members.values().stream()
                .filter(known -> known.open)
                .map(known -> known.node)
                .toList();
    }

    /**
     * Members of which it is not known what will become of them, and of which nothing was heard for that time. Each is named once in it.
     *
     * @param atMost so many; there may be more
     */
    List<NodeId> takeSilent(long nowNanos, long silenceNanos, int atMost) {
        List<NodeId> silent = new ArrayList<>();
        for (Known known : members.values()) {
            if (known.open && nowNanos - known.heardNanos >= silenceNanos && silent.size() < atMost) {
                known.heardNanos = nowNanos;
                silent.add(known.node);
            }
        }
        return silent;
    }

    /** Whether the member is one of the transfer's, in this life or another. */
    boolean knows(NodeId member) {
        return members.containsKey(member.name());
    }

    /** Whether this incarnation of the member, or a later one, is among the results. */
    boolean knowsIncarnation(NodeId member) {
        Known known = members.get(member.name());
        return known != null && known.node.compareTo(member) >= 0;
    }

    int size() {
        return members.size();
    }

    boolean hasOpen() {
        return open > 0;
    }

    /** The verified bytes of each member that has reported, and has neither failed nor gone. */
    SortedMap<NodeId, Long> heldBytes(long fileBytes) {
        SortedMap<NodeId, Long> held = new TreeMap<>();
        members.forEach((name, known) -> {
            MemberState state = counting(name, known).state();
            if (state instanceof MemberState.Receiving receiving) {
                held.put(known.node, receiving.verifiedBytes());
            } else if (state instanceof MemberState.Verified && !known.isStruck()) {
                held.put(known.node, fileBytes);
            }
        });
        return held;
    }

    /** Whether it is known what became of all members. */
    boolean isComplete() {
        return rosterCovered && open == 0;
    }

    /** Another neighbour is to be told, and all of it. */
    void tellAnew() {
        untold.addAll(members.keySet());
        coverageUntold = rosterCovered;
    }

    boolean hasNews() {
        return !untold.isEmpty() || coverageUntold;
    }

    /** What is to be told next, in a message of bounded size; counts as told. There may be more. */
    TransferMessage.Results takeNews(TransferId id, int entriesMax) {
        List<ResultEntry> entries = new ArrayList<>();
        int room = entriesMax;
        while (!untold.isEmpty()) {
            Known known = members.get(untold.first());
            List<ResultEntry> more = known == null ? List.of() : known.entries();
            for (ResultEntry entry : more) {
                room -= entry.places();
            }
            if (!entries.isEmpty() && room < 0) {
                return new TransferMessage.Results(id, entries, false);
            }
            entries.addAll(more);
            untold.pollFirst();
        }
        coverageUntold = false;
        return new TransferMessage.Results(id, entries, rosterCovered);
    }

    /** Whether a member has found no room; tells it once. */
    boolean takeRefusal() {
        boolean news = refusalUntold;
        refusalUntold = false;
        return news;
    }

    /** The outcome as known so far. */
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
            ResultEntry entry = counting(name, known);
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
