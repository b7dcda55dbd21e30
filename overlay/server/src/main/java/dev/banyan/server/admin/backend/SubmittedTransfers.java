package dev.banyan.server.admin.backend;

import dev.banyan.overlay.MemberInfo;
import dev.banyan.overlay.MemberResult;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferProgress;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.json.CrossSite;
import dev.banyan.server.admin.json.HookLine;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the transfers that were started through the admin API: logs their start and end, reports their progress, and
 * limits or cancels them. Thread-safe.
 */
final class SubmittedTransfers {
    private static final Logger LOG = LoggerFactory.getLogger(SubmittedTransfers.class);
    private static final int LISTED_UNFINISHED_MAX = 20;
    /** Smaller transfers do not give a useful value for {@link #lastBytesPerSecond}. */
    private static final long RATE_SAMPLE_BYTES_MIN = 1 << 20;

    private static final int BITS_PER_BYTE = 8;

    private final OverlayNode node;
    private final GroupMember group;
    /** By transfer ID, oldest first. Finished transfers are evicted beyond the number that the coordinator retains. */
    private final Map<String, Submission> submissions = new LinkedHashMap<>();

    /** The send rate of the last sufficiently large transfer, for the estimates of dry runs; 0 if there was none. */
    private volatile double lastBytesPerSecond;

    /** @param completion cached, because each call of toCompletableFuture() would add a callback to the transfer's stage */
    private record Submission(
            Transfer transfer, CompletableFuture<TransferResult> completion, String fileName, SendOptions options) {}

    SubmittedTransfers(OverlayNode node, GroupMember group) {
        this.node = node;
        this.group = group;
    }

    /**
     * Registers a transfer that has just started.
     *
     * @param description describes the content, for the log
     */
    SendReport register(Transfer transfer, String description, String fileName, SendOptions options) {
        Submission submission =
                new Submission(transfer, transfer.completion().toCompletableFuture(), fileName, options);
        LOG.info("{} {} as transfer {}", options.rehearsal() ? "dry run of" : "sending", description, transfer.id());
        transfer.completion().whenComplete((result, failure) -> {
            if (result != null) {
                recordRateAndLogEnd(submission, result);
            } else {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                LOG.warn(
                        "{}: {}",
                        transfer.id(),
                        Objects.requireNonNullElse(cause, failure).getMessage());
            }
        });
        // Running transfers are never evicted.
        int retainedMax = node.settings().group().coordinator().endedMax();
        synchronized (submissions) {
            submissions.put(transfer.id(), submission);
            Iterator<Submission> oldestFirst = submissions.values().iterator();
            while (submissions.size() > retainedMax && oldestFirst.hasNext()) {
                if (oldestFirst.next().completion().isDone()) {
                    oldestFirst.remove();
                }
            }
        }
        return report(submission);
    }

    private void recordRateAndLogEnd(Submission submission, TransferResult result) {
        if (submission.options().rehearsal()) {
            return;
        }
        long savedBytesPerRecipient =
                submission.transfer().savings().compressionBytes() / Math.max(1, result.verified());
        long sentBytes = Math.min(result.fileBytes(), result.bytesSent()) - savedBytesPerRecipient;
        if (sentBytes >= RATE_SAMPLE_BYTES_MIN) {
            lastBytesPerSecond = sentBytes / (result.elapsed().toNanos() / 1e9);
        }
        String cancellationNote = group.history()
                .transfer(TransferId.parse(result.id()))
                .filter(status -> status.outcome().equals(Optional.of(TransferStatus.Outcome.CANCELLED)))
                .map(status -> " ended early, " + status.detail())
                .orElse("");
        LOG.info(
                "{} ({}){}: delivered to {} of {} members{}",
                submission.fileName(),
                result.id(),
                cancellationNote,
                result.verified(),
                result.members().size(),
                result.hookFailures().isEmpty()
                        ? ""
                        : ", hook failed on " + result.hookFailures().size());
    }

    /** Returns the progress of a transfer; empty if it is not registered. */
    Optional<SendReport> report(String id) {
        return applyAndReport(id, _ -> {});
    }

    /** Completes when the transfer has ended or {@code wait} has passed; at once if the transfer is not registered. */
    CompletionStage<?> awaitEnd(String id, Duration wait) {
        Optional<Submission> submission = find(id);
        if (submission.isEmpty() || wait.isZero()) {
            return CompletableFuture.completedStage(id);
        }
        // A callback would stay attached to the transfer's future after the timeout; anyOf detaches itself.
        return CompletableFuture.anyOf(
                        submission.get().completion(),
                        new CompletableFuture<String>().completeOnTimeout(id, wait.toNanos(), TimeUnit.NANOSECONDS))
                .exceptionally(_ -> id);
    }

    private Optional<Submission> find(String id) {
        synchronized (submissions) {
            return Optional.ofNullable(submissions.get(id));
        }
    }

    /**
     * Changes the rate limit of a transfer. Returns its progress; empty if it is not registered.
     *
     * @throws OverlayException if the transfer has ended
     */
    Optional<SendReport> limit(String id, long bitsPerSecond) {
        requireNotEnded(id);
        return applyAndReport(id, transfer -> transfer.limit(bitsPerSecond));
    }

    /**
     * Cancels a transfer or a download on all members. Returns its progress; empty if it is not found.
     *
     * @throws OverlayException if it has ended
     */
    Optional<SendReport> cancel(String id) {
        requireNotEnded(id);
        String reason = "cancelled by an operator on " + node.name();
        Optional<SendReport> known = applyAndReport(id, transfer -> {
            LOG.info("cancelling transfer {} on request", id);
            transfer.cancel(reason);
        });
        return known.isPresent() ? known : cancelDownload(TransferId.parse(id), reason);
    }

    /** Cancels a download that this node has started; empty if there is none. Downloads have transfer IDs, but are not registered here. */
    private Optional<SendReport> cancelDownload(TransferId id, String reason) {
        Optional<TransferStatus> download = group.history()
                .transfer(id)
                .filter(status ->
                        status.source().equals(node.name()) && status.state() == TransferStatus.State.RECEIVING);
        download.ifPresent(status -> {
            LOG.info("cancelling download {} of {} on request", id, status.fileName());
            group.fetches().cancel(id, reason);
        });
        return download.map(status -> new SendReport(
                status.id(),
                status.fileName(),
                status.fileBytes(),
                0,
                0,
                0,
                status.verifiedBytes(),
                status.bytesSent(),
                0,
                true,
                null,
                List.of(),
                List.of(),
                List.of(),
                null,
                null,
                null,
                null,
                Savings.NONE));
    }

    private void requireNotEnded(String id) {
        for (TransferStatus transfer : group.transfers()) {
            if (transfer.id().equals(id) && transfer.state() == TransferStatus.State.ENDED) {
                throw new OverlayException("transfer " + id + " of " + transfer.fileName() + " has ended"
                        + (transfer.detail().isEmpty() ? "" : ": " + transfer.detail()) + "; send the file again");
            }
        }
    }

    private Optional<SendReport> applyAndReport(String id, Consumer<Transfer> action) {
        Optional<Submission> submission = find(id);
        submission.ifPresent(found -> action.accept(found.transfer()));
        return submission.map(this::report);
    }

    private SendReport report(Submission submission) {
        Transfer transfer = submission.transfer();
        CompletableFuture<TransferResult> completion = submission.completion();
        String error = null;
        List<SendReport.Missing> missing = List.of();
        List<SendReport.HookFailure> failures = List.of();
        SendReport.DryRun dryRun = null;
        boolean done = completion.isDone();
        // Read the progress after isDone(), so that a finished transfer has its final figures.
        TransferProgress progress = transfer.progressNow();
        if (done) {
            try {
                missing = missingMembers(completion.join());
                failures = failedHooks(completion.join());
                dryRun =
                        submission.options().rehearsal() ? dryRunReport(completion.join(), submission.options()) : null;
            } catch (CompletionException e) {
                error = String.valueOf(
                        e.getCause() == null ? e.getMessage() : e.getCause().getMessage());
            }
        }
        return new SendReport(
                transfer.id(),
                submission.fileName(),
                progress.fileBytes(),
                progress.members(),
                progress.verified(),
                progress.failed(),
                progress.verifiedBytes(),
                progress.bytesSent(),
                transfer.elapsed().toNanos() / 1e9,
                done,
                error,
                done
                        ? List.of()
                        : transfer.unfinished(LISTED_UNFINISHED_MAX).stream()
                                .map(m -> new SendReport.Unfinished(m.member(), m.verifiedBytes()))
                                .toList(),
                missing,
                transfer.notes(),
                progress.hooks().members() == 0
                        ? null
                        : new SendReport.Hooks(
                                progress.hooks().running(),
                                progress.hooks().worked(),
                                progress.hooks().failed(),
                                failures),
                dryRun,
                transfer.rollbackVersion().orElse(null),
                crossSiteTraffic(dryRun),
                transfer.savings());
    }

    /** Returns an estimate for a finished dry run, and otherwise {@link CrossSite#unmeasuredOrNull}. */
    private @Nullable CrossSite crossSiteTraffic(SendReport.@Nullable DryRun dryRun) {
        Map<String, String> sites = group.sites();
        CrossSite unmeasured = CrossSite.unmeasuredOrNull(sites);
        if (unmeasured == null || dryRun == null) {
            return unmeasured;
        }
        Set<String> outboundOnlyMembers = group.members().stream()
                .filter(member -> member.address().equals(NodeId.OUTBOUND))
                .map(MemberInfo::name)
                .collect(Collectors.toSet());
        return CrossSite.estimate(dryRun, node.name(), sites, outboundOnlyMembers);
    }

    private SendReport.DryRun dryRunReport(TransferResult result, SendOptions options) {
        List<SendReport.Shortfall> lacking = new ArrayList<>();
        List<String> withoutEstimate = new ArrayList<>();
        for (MemberResult member : result.members()) {
            if (member.lackingBytes().isPresent()) {
                lacking.add(new SendReport.Shortfall(
                        member.member(), member.lackingBytes().getAsLong()));
            } else if (member.outcome() == MemberResult.Outcome.VERIFIED) {
                withoutEstimate.add(member.member());
            }
        }
        long largest =
                lacking.stream().mapToLong(SendReport.Shortfall::bytes).max().orElse(0);
        return new SendReport.DryRun(estimateSeconds(largest, options.limitBitsPerSecond()), lacking, withoutEstimate);
    }

    /** Estimates the duration; null if no rate is known. Recipients receive concurrently, so their number does not matter. */
    private @Nullable Double estimateSeconds(long bytes, long limitBitsPerSecond) {
        double limit = limitBitsPerSecond == 0 ? Double.MAX_VALUE : (double) limitBitsPerSecond / BITS_PER_BYTE;
        double rate = Math.min(limit, lastBytesPerSecond == 0 ? Double.MAX_VALUE : lastBytesPerSecond);
        return bytes == 0 ? Double.valueOf(0) : rate == Double.MAX_VALUE ? null : Double.valueOf(bytes / rate);
    }

    private static List<SendReport.HookFailure> failedHooks(TransferResult result) {
        return result.hookFailures().stream()
                .map(m -> new SendReport.HookFailure(
                        m.member(), HookLine.of(m.hook().orElseThrow())))
                .toList();
    }

    private static List<SendReport.Missing> missingMembers(TransferResult result) {
        return result.missing().stream()
                .sorted(Comparator.comparing(MemberResult::member))
                .map(m -> new SendReport.Missing(m.member(), m.outcome().name(), m.detail()))
                .toList();
    }
}
