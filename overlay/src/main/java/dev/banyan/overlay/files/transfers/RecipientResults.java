package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.HookResult;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.engine.bulk.coordinator.ResultEntry;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/** Converts what a transfer's source knows about its recipients to the types of the public API. */
final class RecipientResults {
    private static final String ABSENT = "not a member of the group";

    private RecipientResults() {}

    static long verifiedBytes(ResultEntry entry) {
        return entry.state() instanceof MemberState.Receiving receiving ? receiving.verifiedBytes() : 0;
    }

    /** The combined progress of all recipients. */
    static TransferProgress progress(long fileBytes, TransferOutcome outcome, long bytesSent) {
        long bytes = fileBytes * outcome.verifiedCount();
        int failed = outcome.absent().size();
        for (ResultEntry entry : outcome.unverified()) {
            bytes += verifiedBytes(entry);
            failed += entry.state().isFinal() ? 1 : 0;
        }
        // Cap summedBytes, the total added up along the tree: it includes failed members, and the subtree of an
        // unresponsive relay until that relay's link is closed.
        bytes = Math.max(
                bytes,
                Math.min(
                        outcome.summedBytes(),
                        fileBytes * (outcome.membersCount() + outcome.absent().size() - failed)));
        List<HookRun> hooks = List.copyOf(outcome.hooks().values());
        int running = (int) hooks.stream().filter(run -> !run.over()).count();
        int succeeded = (int) hooks.stream().filter(HookRun::succeeded).count();
        return new TransferProgress(
                fileBytes,
                outcome.membersCount() + outcome.absent().size(),
                outcome.verifiedCount(),
                failed,
                bytes,
                bytesSent,
                outcome.complete(),
                new TransferProgress.Hooks(running, succeeded, hooks.size() - running - succeeded));
    }

    static HookResult hookResult(HookRun run) {
        HookResult.State state = run.succeeded()
                ? HookResult.State.WORKED
                : run.over() ? HookResult.State.FAILED : HookResult.State.RUNNING;
        return new HookResult(
                state, run.exitCode() < 0 ? OptionalInt.empty() : OptionalInt.of(run.exitCode()), run.output());
    }

    private static Optional<HookResult> hook(TransferOutcome outcome, NodeId member) {
        return Optional.ofNullable(outcome.hooks().get(member.name())).map(RecipientResults::hookResult);
    }

    /**
     * The result of each recipient, ordered by name.
     *
     * @param endReason why the transfer ended, for recipients that had not finished
     */
    static List<MemberResult> results(TransferOutcome outcome, String endReason) {
        List<MemberResult> results = new ArrayList<>();
        outcome.verified()
                .forEach(node -> results.add(new MemberResult(
                        node.name(),
                        MemberResult.Outcome.VERIFIED,
                        "",
                        hook(outcome, node),
                        Stream.ofNullable(outcome.lackingBytes().get(node.name()))
                                .mapToLong(Long::longValue)
                                .findFirst())));
        outcome.unverified().forEach(entry -> results.add(finalResult(entry, endReason)));
        outcome.absent().forEach(name -> results.add(new MemberResult(name, MemberResult.Outcome.GONE, ABSENT)));
        results.sort(Comparator.comparing(MemberResult::member));
        return results;
    }

    /**
     * The status of each recipient, ordered by name.
     *
     * @param hasEnded whether the transfer has ended
     * @param endReason why it ended
     */
    static List<RecipientStatus> statuses(long fileBytes, TransferOutcome outcome, boolean hasEnded, String endReason) {
        List<RecipientStatus> statuses = new ArrayList<>();
        outcome.verified()
                .forEach(node -> statuses.add(new RecipientStatus(
                        node.name(), RecipientStatus.State.VERIFIED, fileBytes, "", hook(outcome, node))));
        outcome.unverified().forEach(entry -> statuses.add(status(entry, hasEnded, endReason)));
        outcome.absent()
                .forEach(name -> statuses.add(new RecipientStatus(name, RecipientStatus.State.GONE, 0, ABSENT)));
        statuses.sort(Comparator.comparing(RecipientStatus::member));
        return statuses;
    }

    private static RecipientStatus status(ResultEntry entry, boolean hasEnded, String endReason) {
        if (hasEnded || entry.state().isFinal()) {
            MemberResult result = finalResult(entry, endReason);
            return new RecipientStatus(
                    result.member(),
                    RecipientStatus.State.valueOf(result.outcome().name()),
                    verifiedBytes(entry),
                    result.detail());
        }
        return new RecipientStatus(
                entry.node().name(),
                entry.state() instanceof MemberState.Waiting
                        ? RecipientStatus.State.WAITING
                        : RecipientStatus.State.RECEIVING,
                verifiedBytes(entry),
                "");
    }

    /** The result of a recipient whose state is final, or whose transfer has ended. */
    private static MemberResult finalResult(ResultEntry entry, String endReason) {
        String name = entry.node().name();
        return switch (entry.state()) {
            case MemberState.Waiting _ ->
                new MemberResult(
                        name,
                        MemberResult.Outcome.CANCELLED,
                        "the transfer ended before it started on this member: " + endReason);
            case MemberState.Receiving receiving ->
                new MemberResult(
                        name,
                        MemberResult.Outcome.CANCELLED,
                        "the transfer ended after " + receiving.verifiedBytes() + " bytes: " + endReason);
            case MemberState.Verified _ -> new MemberResult(name, MemberResult.Outcome.VERIFIED, "");
            case MemberState.Failed failed -> new MemberResult(name, MemberResult.Outcome.FAILED, failed.reason());
            case MemberState.Gone _ ->
                new MemberResult(name, MemberResult.Outcome.GONE, "crashed or became unreachable");
            case MemberState.Left _ -> new MemberResult(name, MemberResult.Outcome.LEFT, "left the group");
        };
    }
}
