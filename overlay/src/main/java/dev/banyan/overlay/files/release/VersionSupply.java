package dev.banyan.overlay.files.release;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Questions;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.transfer.RollbackTarget;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.engine.state.Tables;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.files.release.receive.ReceivedDirectories;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains the target version of a rollback if this member lacks it, by requesting a supply: a transfer that only stores
 * the version. The rollback itself activates the version, so the activation uses the rollback's stamp, and runs hooks
 * only if the rollback's sender may start them. Deployments also await their supplies here. Thread-safe.
 */
public final class VersionSupply {
    private static final Logger LOG = LoggerFactory.getLogger(VersionSupply.class);
    private static final String TOPIC = Tables.RESERVED_PREFIX + "release-supply";
    /** The wait for the response of a holder (a member that has the version), and then for the announcement of its transfer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Requests are retried, because a member that has just joined and the holder may not know each other yet. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final int ATTEMPTS_MAX = 10;

    /** Asks a holder to send {@code member} a version of directory {@code name}; see {@link VersionId}. */
    record Request(String member, String name, String manifest, String content) {
        VersionId version() {
            return new VersionId(manifest, content);
        }
    }

    /** A supply that a caller of {@link #requestAndAwait} waits for. */
    private record AwaitedSupply(
            Optional<String> contentId,
            Predicate<TransferHeader> isRequestedSupply,
            CompletableFuture<Boolean> started,
            CompletableFuture<Void> ended) {}

    /**
     * The arrival of a version that this member has requested.
     *
     * @param contentId the content ID that the version must have; empty if its signature is verified instead
     * @param sink receives the stream of the version as it arrives
     * @param ended receives the cause of a failure, or nothing after a success; must not block
     */
    public record Arrival(Optional<String> contentId, ContentSink sink, Consumer<Optional<String>> ended) {}

    private final Questions<Request, Boolean> questions;
    private final String self;
    private final ReceiveStorage storage;
    private final Supplier<? extends ReleaseSender> sender;
    /** The awaited supplies by file name; at most one for each running command or rollback on this node. */
    private final Map<String, AwaitedSupply> awaited = new ConcurrentHashMap<>();

    private volatile Function<TransferHeader, Optional<Arrival>> deploymentAcceptor = _ -> Optional.empty();

    public VersionSupply(
            String self, QueryService queries, ReceiveStorage storage, Supplier<? extends ReleaseSender> sender) {
        this.questions =
                queries.reservedQuestions(TOPIC, TopicCodec.cbor(Request.class), TopicCodec.cbor(Boolean.class));
        this.self = self;
        this.storage = storage;
        this.sender = sender;
        questions.answer(this::answerSupplyRequest);
    }

    private boolean answerSupplyRequest(Request request) {
        Optional<Path> directory = storage.directory();
        try {
            Optional<SentDirectory> stored = directory.isEmpty()
                    ? Optional.empty()
                    : storage.directories().openSupply(directory.get(), request.name(), request.version());
            if (stored.isPresent()) {
                String fileName = ReceivedDirectories.supplyName(request.name(), request.version());
                sender.get()
                        .sendStoredVersion(
                                fileName,
                                stored.get(),
                                directory.orElseThrow().resolve(request.name()),
                                List.of(request.member()));
            }
            return stored.isPresent();
        } catch (IOException e) {
            throw new OverlayException("cannot send a version of " + request.name() + ": " + e.getMessage(), e);
        }
    }

    /** Completes when this member has the version of a rollback, is not meant to get it, or no holder has delivered it. Never fails. */
    public CompletableFuture<Void> obtain(TransferHeader rollback, Path directory) {
        TransferKind.Rollback kind = TransferKind.Rollback.of(rollback);
        RollbackTarget target = kind.target();
        List<String> holders = new ArrayList<>(target.holders());
        holders.remove(self);
        Collections.rotate(holders, self.hashCode());
        Request request =
                new Request(self, rollback.fileName(), kind.directory().version(), target.content());
        return obtain(rollback, directory, request, holders, 0).exceptionally(failure -> {
            // The rollback will fail for the same reason, and report it.
            LOG.debug("cannot download the version of {}", rollback.id(), failure);
            return null;
        });
    }

    private CompletableFuture<Void> obtain(
            TransferHeader rollback, Path directory, Request request, List<String> holders, int attempt) {
        if (holders.isEmpty() || attempt == ATTEMPTS_MAX) {
            return CompletableFuture.completedFuture(null);
        }
        return storage.runOnDiskPool(() -> storage.directories().needsSupply(directory, rollback, request.member()))
                .thenCompose(isNeeded -> isNeeded
                        ? new CompletableFuture<String>()
                                .completeOnTimeout(
                                        holders.get(attempt % holders.size()),
                                        attempt == 0 ? 0 : RETRY_DELAY.toMillis(),
                                        TimeUnit.MILLISECONDS)
                                .thenCompose(holder -> requestFromHolder(request, holder))
                                .thenCompose(_ -> obtain(rollback, directory, request, holders, attempt + 1))
                        : CompletableFuture.completedFuture(null));
    }

    /** Completes when the attempt is over, with or without success. */
    private CompletableFuture<Void> requestFromHolder(Request request, String holder) {
        return requestAndAwait(
                ReceivedDirectories.supplyName(request.name(), request.version()), Optional.empty(), _ -> true, () -> {
                    LOG.info(
                            "downloading version {} of {} from {}",
                            request.version().shortText(),
                            request.name(),
                            holder);
                    return questions
                            .ask(request, TIMEOUT, List.of(holder))
                            .thenApply(answers -> answers.byMember().containsValue(true));
                });
    }

    /**
     * Requests a supply, without retries. If it is already awaited, sends no request. Completes when its transfer has
     * ended, or has not started in time. Never fails.
     *
     * @param contentId as in {@link Arrival}
     * @param isRequestedSupply whether an announced transfer with this file name is the requested supply
     * @param request sends the request, and completes with whether a transfer can be expected
     */
    public CompletableFuture<Void> requestAndAwait(
            String fileName,
            Optional<String> contentId,
            Predicate<TransferHeader> isRequestedSupply,
            Supplier<CompletionStage<Boolean>> request) {
        AwaitedSupply supply =
                new AwaitedSupply(contentId, isRequestedSupply, new CompletableFuture<>(), new CompletableFuture<>());
        AwaitedSupply earlier = awaited.putIfAbsent(fileName, supply);
        if (earlier != null) {
            return earlier.ended().copy();
        }
        var _ = CompletableFuture.completedFuture(request)
                .thenCompose(Supplier::get)
                .exceptionally(_ -> false)
                .thenCompose(isTransferExpected -> supply.started()
                        .completeOnTimeout(false, isTransferExpected ? TIMEOUT.toMillis() : 0, TimeUnit.MILLISECONDS))
                .thenAccept(isStarted -> {
                    if (!isStarted) {
                        stopAwaiting(fileName, supply);
                    }
                });
        return supply.ended().copy();
    }

    /** Whether the transfer of a supply has started; empty unless it is {@linkplain #requestAndAwait awaited} with a content ID. */
    public Optional<Boolean> hasStarted(String fileName) {
        return Optional.ofNullable(awaited.get(fileName))
                .filter(supply -> supply.contentId().isPresent())
                .map(supply -> supply.started().isDone());
    }

    private void stopAwaiting(String fileName, AwaitedSupply supply) {
        awaited.remove(fileName, supply);
        supply.ended().complete(null);
    }

    /** Sets the function that accepts the supplies of deployments. It is called on the event loop. */
    public void setDeploymentAcceptor(Function<TransferHeader, Optional<Arrival>> acceptor) {
        deploymentAcceptor = acceptor;
    }

    /** Accepts an announced supply. Returns empty if this member is not waiting for it. */
    public Optional<Arrival> accept(TransferHeader header) {
        return deploymentAcceptor
                .apply(header)
                .or(() -> Optional.ofNullable(awaited.get(header.fileName()))
                        .filter(supply -> supply.isRequestedSupply().test(header)
                                && supply.started().complete(true))
                        .map(supply -> new Arrival(
                                supply.contentId(), ContentSink.NONE, _ -> stopAwaiting(header.fileName(), supply))));
    }
}
