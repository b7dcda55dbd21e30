package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.SavedBytes;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The state of a transfer as its source sees it: which members have verified the file, and the state of the others. The
 * source itself is not among the members, unless {@link #with} adds it.
 *
 * @param membersCount the number of members known so far, from the tree's root or from members' reports
 * @param complete whether the source has the whole file, the root has named all recipients, and every member has a
 *     final result and no running hook; also true if the source has failed
 * @param verified the members that have the whole file
 * @param unverified all other members, ordered by name
 * @param absent the requested recipients that are not in the group; empty until the root has named all recipients
 * @param sourceFailure the reason why the source itself has failed, if it has
 * @param hooks the hook runs of members that have the file, by member name
 * @param lackingBytes in a dry run, the bytes that each member would need, by member name
 * @param summedBytes the total bytes that the members have verified, added up along the tree. This sum is computed only
 *     if the transfer has at least 400 members and their Banyan releases all support it; otherwise it is 0
 * @param saved the bytes that each verified member did not have to receive, because of compression, the reuse of data
 *     on its disk, or a patch; listed only for members that reported their savings
 */
public record TransferOutcome(
        TransferId id,
        int membersCount,
        int verifiedCount,
        boolean complete,
        List<NodeId> verified,
        List<ResultEntry> unverified,
        List<String> absent,
        Optional<String> sourceFailure,
        SortedMap<String, HookRun> hooks,
        SortedMap<String, Long> lackingBytes,
        long summedBytes,
        List<SavedBytes> saved) {
    public TransferOutcome {
        verified = List.copyOf(verified);
        unverified = List.copyOf(unverified);
        absent = List.copyOf(absent);
        saved = List.copyOf(saved);
        hooks = Collections.unmodifiableSortedMap(new TreeMap<>(hooks));
        lackingBytes = Collections.unmodifiableSortedMap(new TreeMap<>(lackingBytes));
    }

    /** Returns each member's result. The results do not contain the data of {@link #lackingBytes} or {@link #saved}. */
    public List<ResultEntry> entries() {
        List<ResultEntry> entries = new ArrayList<>(unverified);
        for (NodeId node : verified) {
            entries.add(
                    new ResultEntry(node, 0, new MemberState.Verified(Optional.ofNullable(hooks.get(node.name())))));
        }
        return entries;
    }

    /**
     * Returns a copy in which {@code entries} replace the results of the members. The entries may include the source.
     * The copy never lists the source as absent.
     *
     * @param sourceDone false if the source is also a recipient and has no final result yet, which keeps the outcome
     *     incomplete
     */
    public TransferOutcome with(List<ResultEntry> entries, boolean sourceDone) {
        List<NodeId> succeeded = new ArrayList<>();
        List<ResultEntry> others = new ArrayList<>();
        SortedMap<String, HookRun> runs = new TreeMap<>();
        for (ResultEntry entry : entries) {
            if (entry.state() instanceof MemberState.Verified state) {
                succeeded.add(entry.node());
                state.hook().ifPresent(run -> runs.put(entry.node().name(), run));
            } else {
                others.add(entry);
            }
        }
        return new TransferOutcome(
                id,
                entries.size(),
                succeeded.size(),
                complete && sourceDone,
                succeeded,
                others,
                absent.stream().filter(name -> !name.equals(id.source())).toList(),
                sourceFailure,
                runs,
                lackingBytes,
                summedBytes,
                saved);
    }

    /** Returns a copy that adds to {@link #absent} those of the given members that have no result. */
    public TransferOutcome withExpectedMembers(List<String> members) {
        if (members.isEmpty()) {
            return this;
        }
        Set<String> newAbsent = new TreeSet<>(members);
        verified.forEach(node -> newAbsent.remove(node.name()));
        unverified.forEach(entry -> newAbsent.remove(entry.node().name()));
        newAbsent.addAll(absent);
        return with(List.copyOf(newAbsent), hooks);
    }

    /** Returns a copy without the hooks that members skipped because the source is not allowed to trigger them. */
    public TransferOutcome withoutSkippedHooks() {
        SortedMap<String, HookRun> runs = new TreeMap<>(hooks);
        runs.values().removeIf(HookRun::wasSkipped);
        return with(absent, runs);
    }

    private TransferOutcome with(List<String> newAbsent, SortedMap<String, HookRun> runs) {
        return new TransferOutcome(
                id,
                membersCount,
                verifiedCount,
                complete,
                verified,
                unverified,
                newAbsent,
                sourceFailure,
                runs,
                lackingBytes,
                summedBytes,
                saved);
    }

    /** Returns a summary for users, such as {@code 14 of 15 verified}. */
    public String summary() {
        return verifiedCount + " of " + membersCount + " verified";
    }
}
