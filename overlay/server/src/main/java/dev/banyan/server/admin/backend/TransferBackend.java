package dev.banyan.server.admin.backend;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.group.status.JsonNumbers;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.json.BottleneckReport;
import dev.banyan.server.admin.json.CrossSite;
import dev.banyan.server.admin.json.HookLine;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.json.TransferLinks;
import dev.banyan.server.admin.json.TransferMembers;
import dev.banyan.server.admin.json.TransferReport;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * The transfers, releases and downloads behind the admin API. The threading rules of {@link AdminBackend} apply; only {@link #send(Path, Optional,
 * SendOptions)} and {@link #sendUploaded} block.
 */
public class TransferBackend {
    private final OverlayNode node;
    private final GroupMember group;
    private final SubmittedTransfers submitted;

    protected TransferBackend(OverlayNode node, GroupMember group) {
        this.node = node;
        this.group = group;
        this.submitted = new SubmittedTransfers(node, group);
    }

    /** Finds a transfer's bottleneck: the slowest recipient's if this node is the source, otherwise this node's. */
    public CompletionStage<BottleneckReport> bottleneck(String id) {
        return group.bottleneck(id).thenApply(BottleneckReport::of);
    }

    /** Asks each member which peers sent it a transfer's content. */
    public CompletionStage<TransferLinks> links(String id) {
        return group.surveyTraffic(id).thenApply(survey -> TransferLinks.of(survey.traffic(), survey.sites()));
    }

    /** Returns the running and recently finished transfers, oldest first. */
    public List<TransferReport> reports() {
        return group.transfers().stream().map(this::toReport).toList();
    }

    private TransferReport toReport(TransferStatus t) {
        return new TransferReport(
                t.id(),
                t.source(),
                t.fileName(),
                t.fileBytes(),
                t.verifiedBytes(),
                t.resumedBytes(),
                t.state().name(),
                t.bytesReceived(),
                t.duplicateBytes(),
                t.rejectedChunks(),
                t.bytesSent(),
                t.limitBitsPerSecond(),
                t.links(),
                JsonNumbers.millis(t.longestStall()),
                t.detail(),
                t.outcome().map(Enum::name).orElse(null),
                t.receivers()
                        .map(r -> new TransferReport.Receivers(
                                r.members(),
                                r.verified(),
                                r.failed(),
                                r.verifiedBytes(),
                                r.hooks().running(),
                                r.hooks().failed()))
                        .orElse(null),
                t.isDirectory(),
                t.growing(),
                // Only a rollback is a directory of 0 bytes; a sent directory has at least its manifest.
                t.isDirectory() && t.fileBytes() == 0,
                t.hook().map(HookLine::of).orElse(null),
                group.savings(t.id()).orElse(Savings.NONE),
                t.isDirectory() && group.history().isSupply(TransferId.parse(t.id()))
                        ? describeSupply(t.fileName())
                        : null);
    }

    private static String describeSupply(String transferName) {
        String name = transferName.replaceFirst("@[^@]*$", "");
        return StoredImages.isRepositoryName(name) ? "image " + StoredImages.readableName(name) : "version of " + name;
    }

    /**
     * Returns each recipient's progress as far as this node knows it; empty if the transfer is not in {@link
     * #reports}.
     */
    public Optional<TransferMembers> recipientProgress(String id) {
        TransferId transfer = TransferId.parse(id);
        return group.history()
                .transfer(transfer)
                .map(status -> new TransferMembers(
                        toReport(status),
                        status.source().equals(node.name())
                                ? group.history().recipients(transfer).stream()
                                        .map(r -> new TransferMembers.Member(
                                                r.member(),
                                                r.state().name(),
                                                r.verifiedBytes(),
                                                r.detail(),
                                                r.hook().map(HookLine::of).orElse(null)))
                                        .toList()
                                : List.of(ownProgress(status)),
                        CrossSite.unmeasuredOrNull(group.sites()),
                        null));
    }

    private TransferMembers.Member ownProgress(TransferStatus status) {
        String state = status.outcome()
                .map(outcome -> outcome == TransferStatus.Outcome.COMPLETE ? "VERIFIED" : outcome.name())
                .orElse("RECEIVING");
        return new TransferMembers.Member(
                node.name(),
                state,
                status.verifiedBytes(),
                status.detail(),
                status.hook().map(HookLine::of).orElse(null));
    }

    /**
     * Starts sending a file or directory. A directory is scanned before this method returns, so for a directory, call
     * it on a dispatcher for blocking work.
     *
     * @param file an absolute path
     * @param name the name under which recipients store it; empty to use the file name
     * @throws dev.banyan.overlay.OverlayException if the transfer cannot start
     */
    public SendReport send(Path file, Optional<String> name, SendOptions options) {
        return submitted.register(
                group.sender().sendWithWarnings(file, name, options),
                file.toString(),
                name.orElse(String.valueOf(file.getFileName())),
                options);
    }

    /** Starts a transfer of uploaded content, and blocks meanwhile. See {@code FileSender.sendUploaded}. */
    public SendReport sendUploaded(
            String name,
            SourceContent content,
            Optional<DirectoryHeader> directory,
            List<String> notes,
            SendOptions options) {
        return submitted.register(
                group.sender().sendUploaded(name, content, directory, notes, options),
                "the upload of " + name,
                name,
                options);
    }

    /**
     * Sends the incoming bytes as a file; see {@link dev.banyan.overlay.Group#send(String, Source, SendOptions)}. The
     * flow emits one report, after the input has ended.
     */
    public Flow<ByteString, SendReport, NotUsed> send(String fileName, SendOptions options) {
        return Flow.<ByteString>create()
                .prefixAndTail(0)
                .mapAsync(
                        1,
                        // Leave the stream's dispatcher: group.send() can block until the node attaches, and attaching
                        // needs that dispatcher.
                        prefixAndTail -> CompletableFuture.completedFuture(prefixAndTail.second())
                                .thenComposeAsync(
                                        content -> group.send(
                                                fileName,
                                                content,
                                                options,
                                                started -> submitted.register(
                                                        started, "uploaded content", fileName, options)),
                                        ListenerThreads.POOL)
                                .thenApply(whole -> submitted.report(whole.id()).orElseThrow()));
    }

    /**
     * Queries all members for their versions of received directories; see {@link dev.banyan.overlay.Group#releases}.
     */
    public CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory) {
        return group.releases(directory);
    }

    /**
     * Rolls a directory back; see {@link dev.banyan.overlay.Group#rollback}.
     *
     * @return the initial progress of the rollback
     */
    public CompletionStage<SendReport> rollback(String directory, Optional<String> version, SendOptions options) {
        return group.rollback(directory, version, options)
                .thenApply(transfer -> submitted.register(transfer, "a rollback of " + directory, directory, options));
    }

    /**
     * Downloads a URL through the group's cache; see {@link dev.banyan.overlay.Group#fetch}.
     *
     * @throws dev.banyan.overlay.OverlayException if the download cannot start
     */
    public CompletionStage<FetchedContent> fetch(URI uri, FetchOptions options, Optional<Path> output) {
        return group.fetchRequests().fetch(uri, options, output).exceptionallyCompose(failure -> {
            boolean isOriginUnreachable = OriginException.findIn(failure)
                    .filter(origin -> origin.isOutage() && origin.status() == 0)
                    .isPresent();
            // Fall back to the group's caches. This is safe: the client could have requested that with
            // onlyFromGroup, and the digest rules out stale content.
            return isOriginUnreachable && options.digest().isPresent()
                    ? group.fetchRequests()
                            .fetch(uri, options.withoutOrigin(), output)
                            .exceptionallyCompose(_ -> CompletableFuture.failedStage(failure))
                    : CompletableFuture.failedStage(failure);
        });
    }

    /**
     * Preloads a URL into other members' caches; see {@link dev.banyan.overlay.Group#preload}.
     *
     * @param recipientCount the number of recipients to choose at random; 0 for all that {@code sendOptions} selects
     * @return the initial progress of the transfer
     * @throws dev.banyan.overlay.OverlayException if the download cannot start
     */
    public CompletionStage<SendReport> preload(
            URI uri, FetchOptions options, SendOptions sendOptions, int recipientCount) {
        return (recipientCount == 0
                        ? CompletableFuture.completedFuture(sendOptions)
                        : withRandomRecipients(sendOptions, recipientCount))
                .thenCompose(chosen -> group.preload(uri, options, chosen))
                .thenApply(transfer -> {
                    String name = group.history()
                            .transfer(TransferId.parse(transfer.id()))
                            .map(TransferStatus::fileName)
                            .orElse(String.valueOf(uri.getHost()));
                    return submitted.register(transfer, name + " from " + uri.getHost(), name, sendOptions);
                });
    }

    private CompletionStage<SendOptions> withRandomRecipients(SendOptions sendOptions, int recipientCount) {
        return group.survey().thenApply(survey -> {
            // A member that is too busy to respond can still receive content.
            List<String> others = new ArrayList<>(survey.silent());
            survey.members().forEach(member -> others.add(member.name()));
            others.remove(node.name());
            if (others.isEmpty()) {
                throw new OverlayException("this node is the only known member of its group");
            }
            if (!sendOptions.receivers().isEmpty()) {
                others.retainAll(Set.copyOf(group.resolve(sendOptions.receivers())));
            }
            if (others.isEmpty()) {
                return sendOptions; // No other member matches; group.preload() reports that error.
            }
            Collections.shuffle(others);
            return sendOptions.withReceivers(others.subList(0, Math.min(recipientCount, others.size())));
        });
    }

    /** Returns the progress of a transfer that was started through this API; empty if the ID is unknown. */
    public Optional<SendReport> sendReport(String id) {
        return submitted.report(id);
    }

    /** Completes normally when a transfer started through this API ends or {@code wait} elapses; at once if the ID is unknown. */
    public CompletionStage<?> whenEnded(String id, Duration wait) {
        return submitted.awaitEnd(id, wait);
    }

    /**
     * Limits each node's send rate for a transfer that was started through this API; empty if the ID is unknown.
     *
     * @param bitsPerSecond 0 for no limit
     * @throws dev.banyan.overlay.OverlayException if the transfer has ended
     */
    public Optional<SendReport> limitRate(String id, long bitsPerSecond) {
        return submitted.limit(id, bitsPerSecond).or(() -> refuseIfSupply(id));
    }

    /**
     * Cancels, on all members, a transfer that was started through this API or a download that this node started.
     * Returns empty if the ID is unknown.
     *
     * @throws dev.banyan.overlay.OverlayException if the transfer has ended
     */
    public Optional<SendReport> cancel(String id) {
        return submitted.cancel(id).or(() -> refuseIfSupply(id));
    }

    /** Throws if the transfer supplies a version. Its recipients would request the version again, without the limit. */
    private Optional<SendReport> refuseIfSupply(String id) {
        group.history()
                .transfer(TransferId.parse(id))
                .map(status -> toReport(status).supplies())
                .ifPresent(subject -> {
                    throw new OverlayException("transfer " + id + " supplies members with the " + subject
                            + ", which they would request again; to stop it, use 'banyan rollback' or 'banyan image remove';"
                            + " to slow it down, use 'banyan limits' on its source");
                });
        return Optional.empty();
    }
}
