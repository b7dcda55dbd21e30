package dev.banyan.server.daemon;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.GatheredAnswers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.ReleaseVersion;
import dev.banyan.overlay.Savings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.group.status.JsonNumbers;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.TransferBackend;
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

/** Executes the admin API's requests about transfers, releases and downloads. Thread-safe. */
final class NodeTransfers implements TransferBackend {
    private final String nodeName;
    private final GroupMember group;
    private final SubmittedTransfers submitted;

    NodeTransfers(OverlayNode node, GroupMember group) {
        this.nodeName = node.name();
        this.group = group;
        this.submitted = new SubmittedTransfers(
                nodeName, group, node.settings().group().coordinator().endedMax());
    }

    @Override
    public CompletionStage<BottleneckReport> bottleneck(String id) {
        return group.bottleneck(id).thenApply(BottleneckReport::of);
    }

    @Override
    public CompletionStage<TransferLinks> links(String id) {
        return group.surveyTraffic(id).thenApply(survey -> TransferLinks.of(survey.traffic(), survey.sites()));
    }

    @Override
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

    @Override
    public Optional<TransferMembers> recipientProgress(String id) {
        TransferId transfer = TransferId.parse(id);
        return group.history()
                .transfer(transfer)
                .map(status -> new TransferMembers(
                        toReport(status),
                        status.source().equals(nodeName)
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
                nodeName,
                state,
                status.verifiedBytes(),
                status.detail(),
                status.hook().map(HookLine::of).orElse(null));
    }

    @Override
    public SendReport send(Path file, Optional<String> name, SendOptions options) {
        return submitted.register(
                group.sender().sendWithWarnings(file, name, options),
                file.toString(),
                name.orElse(String.valueOf(file.getFileName())),
                options);
    }

    /** Registers the transfer of an upload, which has just started. */
    SendReport registerUpload(Transfer transfer, String name, SendOptions options) {
        return submitted.register(transfer, "the upload of " + name, name, options);
    }

    @Override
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

    @Override
    public CompletionStage<GatheredAnswers<List<ReleaseVersion>>> releases(Optional<String> directory) {
        return group.releases(directory);
    }

    @Override
    public CompletionStage<SendReport> rollback(String directory, Optional<String> version, SendOptions options) {
        return group.rollback(directory, version, options)
                .thenApply(transfer -> submitted.register(transfer, "a rollback of " + directory, directory, options));
    }

    @Override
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

    @Override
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
            others.remove(nodeName);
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

    @Override
    public Optional<SendReport> sendReport(String id) {
        return submitted.report(id);
    }

    @Override
    public CompletionStage<?> whenEnded(String id, Duration wait) {
        return submitted.awaitEnd(id, wait);
    }

    @Override
    public Optional<SendReport> limitRate(String id, long bitsPerSecond) {
        return submitted.limit(id, bitsPerSecond).or(() -> refuseIfSupply(id));
    }

    @Override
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
