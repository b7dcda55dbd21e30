package dev.banyan.overlay.transfers;

import dev.banyan.overlay.bulk.coordinator.ResultEntry;
import dev.banyan.overlay.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.release.receive.ReceiveStorage;
import dev.banyan.overlay.text.NameList;
import java.util.List;
import java.util.Optional;

/**
 * Members without a receive directory, which are not recipients of a transfer to all members. They report a failure, which every release
 * relays, and the source omits it. The failure counts if the member was selected, or if no other member could receive the transfer.
 */
final class RelayOnlyMembers {
    private static final int LISTED_MAX = 20;

    private RelayOnlyMembers() {}

    /** Returns the results of the recipients alone. */
    static TransferOutcome omit(TransferHeader header, TransferOutcome outcome) {
        return omitted(header, outcome).isEmpty()
                ? outcome
                : outcome.with(
                        outcome.entries().stream()
                                .filter(entry -> !isRelayOnly(header, entry))
                                .toList(),
                        true);
    }

    /** Returns a note that names the members that {@link #omit} removes; empty if there are none. */
    static Optional<String> note(TransferHeader header, TransferOutcome outcome) {
        return Optional.of(omitted(header, outcome))
                .filter(names -> !names.isEmpty())
                .map(names ->
                        "skipped members without a receive directory: " + NameList.abbreviated(names, LISTED_MAX));
    }

    private static List<String> omitted(TransferHeader header, TransferOutcome outcome) {
        List<String> names = outcome.unverified().stream()
                .filter(entry -> isRelayOnly(header, entry))
                .map(entry -> entry.node().name())
                .toList();
        return header.isForAll() && names.size() < outcome.membersCount() ? names : List.of();
    }

    /** A node that started after the transfer may have heard of it before its application could set a directory. */
    private static boolean isRelayOnly(TransferHeader header, ResultEntry entry) {
        boolean startedLater = header.stamp().isKnown()
                && entry.node().incarnation() > header.stamp().millis();
        return !startedLater
                && entry.state() instanceof MemberState.Failed failed
                && failed.reason().startsWith(ReceiveStorage.NO_DIRECTORY_PREFIX);
    }
}
