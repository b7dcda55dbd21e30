package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.base.threads.SerialExecutor;
import dev.banyan.overlay.engine.live.IncomingStreams;
import dev.banyan.overlay.engine.live.LiveStreams;
import dev.banyan.overlay.engine.live.MessageFormat;
import dev.banyan.overlay.engine.live.OutgoingStream;
import dev.banyan.overlay.engine.live.PublisherListener;
import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.LiveUsage;
import dev.banyan.overlay.engine.live.core.SlowPolicy;
import dev.banyan.overlay.engine.live.core.StartAt;
import dev.banyan.overlay.engine.live.core.TopicStatistics;
import dev.banyan.overlay.net.security.MessageSignatures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds signatures to a group's live streams. A node <em>restricts</em> a topic by listing the permitted publishers in
 * {@code banyan.topic.from}. If this node has a certificate, it signs the topics that any node restricts. It verifies
 * the topics that it restricts itself. Any thread.
 */
public final class SignedStreams implements LiveStreams {
    /**
     * The dependencies and limits.
     *
     * @param announce sends this node's restricted topic patterns to {@link SigningDirectory#requireSigning(byte[])} on
     *     all members; completes when the members have responded or timed out
     * @param isStored whether a known node stores a topic
     * @param heldBytesMax bounds a subscription's messages that wait for a signature, unless its policy is to block
     * @param messageBytesMax the longest message for which the heap has room
     * @param endedMax the number of ended streams that a subscription remembers
     */
    public record Wiring(
            String group,
            TopicPermissions permissions,
            MessageSignatures signatures,
            SigningDirectory directory,
            Function<byte[], CompletionStage<?>> announce,
            Function<String, CompletionStage<Boolean>> isStored,
            long heldBytesMax,
            long messageBytesMax,
            int endedMax) {}

    /**
     * Replaces {@link Wiring#heldBytesMax} under the blocking policy. The protocol then bounds the genuine messages, so
     * only forgeries reach this limit.
     */
    private static final long BLOCKING_HELD_BYTES_MAX = 3L * MessageFormat.BODY_BYTES_MAX;

    /** The streams of the node's current session in the group. */
    private final Supplier<LiveStreams> delegate;

    private final Wiring wiring;
    private final BatchVerifier verifier;
    private @Nullable CompletionStage<?> announcement;

    public SignedStreams(Supplier<LiveStreams> delegate, Wiring wiring) {
        this.delegate = delegate;
        this.wiring = wiring;
        this.verifier = new BatchVerifier(
                wiring.group(), wiring.permissions().publishers(), wiring.signatures(), wiring.directory());
    }

    /** Returns the verifier, for messages that are read from stores. */
    public BatchVerifier verifier() {
        return verifier;
    }

    @Override
    public OutgoingStream publish(String topic, PublisherListener listener) {
        if (!wiring.signatures().canSign()) {
            return delegate.get().publish(topic, listener);
        }
        SigningStream stream = new SigningStream(delegate.get(), topic, listener, wiring);
        if (!verifier.permits(stream.stream())) {
            stream.fail(BatchVerifier.unlistedReason(stream.stream()) + "; publish from a node that it lists");
        }
        return stream;
    }

    @Override
    public IncomingStreams subscribe(String key, StartAt start, SlowPolicy policy, SubscriberListener listener) {
        if (!verifier.restricts(key)) {
            return delegate.get().subscribe(key, start, policy, listener);
        }
        Duration skew = wiring.permissions().clockSkew();
        return new VerifiedSubscription(
                new VerifiedSubscription.Wiring(
                        verifier,
                        skew,
                        start.isLatest()
                                ? TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis() - skew.toMillis())
                                : Long.MIN_VALUE,
                        this::announceOnce,
                        policy == SlowPolicy.BLOCK ? BLOCKING_HELD_BYTES_MAX : wiring.heldBytesMax(),
                        wiring.messageBytesMax(),
                        wiring.endedMax(),
                        new SerialExecutor(ListenerThreads.POOL)),
                listener,
                verifying -> delegate.get().subscribe(key, start, policy, verifying));
    }

    /**
     * Announces this node's new restrictions, once. A subscription waits for the result, because until then publishers
     * might send unsigned messages, which the subscription would reject.
     */
    private synchronized CompletionStage<?> announceOnce() {
        if (announcement == null) {
            announcement = wiring.directory()
                    .declared()
                    .thenCompose(patterns -> patterns.map(wiring.announce())
                            .orElse(CompletableFuture.completedStage(true))
                            .thenApply(_ -> true))
                    .exceptionally(_ -> false);
        }
        return announcement;
    }

    @Override
    public Optional<String> olderMember() {
        return delegate.get().olderMember();
    }

    @Override
    public CompletionStage<LiveUsage> resourceUsage() {
        return delegate.get().resourceUsage();
    }

    @Override
    public CompletionStage<List<TopicStatistics>> topics() {
        return delegate.get().topics();
    }
}
