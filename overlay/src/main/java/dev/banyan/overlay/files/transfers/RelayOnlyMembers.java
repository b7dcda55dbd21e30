package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.base.text.NameList;
import dev.banyan.overlay.engine.bulk.coordinator.ResultEntry;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.tree.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Removes the members without a receive directory from the results of a transfer to all members. Such members report a
 * failure, because older Banyan releases could not relay a new kind of result. The failure still counts
 * if the transfer names its recipients, or if no member has a receive directory.
 */
final class RelayOnlyMembers {
    private static final int LISTED_MAX = 20;

    private RelayOnlyMembers() {}

    /**
     * Returns the current members whose incarnation (start time) is later than the transfer's send time, which means
     * that their clock is or was ahead. {@link #omit} must not mistake them for members that started after the
     * transfer. Call it before the transfer is announced.
     */
    static Set<NodeId> withClockAhead(TransferHeader header, Supplier<List<NodeId>> members) {
        if (!header.isForAll() || !header.stamp().isKnown()) {
            return Set.of();
        }
        return members.get().stream()
                .filter(member -> member.incarnation() > header.stamp().millis())
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns the outcome without the members that have no receive directory, unless their failures count.
     *
     * @param clockAheadMembers the result of {@link #withClockAhead}
     */
    static TransferOutcome omit(TransferHeader header, Set<NodeId> clockAheadMembers, TransferOutcome outcome) {
        return omittedNames(header, clockAheadMembers, outcome).isEmpty()
                ? outcome
                : outcome.with(
                        outcome.entries().stream()
                                .filter(entry -> !isRelayOnly(header, clockAheadMembers, entry))
                                .toList(),
                        true);
    }

    /** Returns a note that names the members that {@link #omit} removes; empty if there are none. */
    static Optional<String> note(TransferHeader header, Set<NodeId> clockAheadMembers, TransferOutcome outcome) {
        return Optional.of(omittedNames(header, clockAheadMembers, outcome))
                .filter(names -> !names.isEmpty())
                .map(names ->
                        "skipped members without a receive directory: " + NameList.abbreviated(names, LISTED_MAX));
    }

    private static List<String> omittedNames(
            TransferHeader header, Set<NodeId> clockAheadMembers, TransferOutcome outcome) {
        List<String> names = outcome.unverified().stream()
                .filter(entry -> isRelayOnly(header, clockAheadMembers, entry))
                .map(entry -> entry.node().name())
                .toList();
        return header.isForAll() && names.size() < outcome.membersCount() ? names : List.of();
    }

    /** Whether a member reported no receive directory. False if it started after the transfer, since it may not have set one yet. */
    private static boolean isRelayOnly(TransferHeader header, Set<NodeId> clockAheadMembers, ResultEntry entry) {
        boolean startedLater = header.stamp().isKnown()
                && entry.node().incarnation() > header.stamp().millis()
                && !clockAheadMembers.contains(entry.node());
        return !startedLater
                && entry.state() instanceof MemberState.Failed failed
                && failed.reason().startsWith(ReceiveStorage.NO_DIRECTORY_PREFIX);
    }
}
