package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.topic.signing.BatchReader;
import dev.banyan.overlay.topic.signing.BatchVerifier;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Filters the responses of stores: on a topic with restricted publishers, keeps only the messages that a permitted
 * publisher has signed. A store that returns a forged message then looks like one that lacks it, so the caller turns to
 * the other stores.
 */
record VerifyingClient(StoreHost host, BatchVerifier verifier, StoreClient client) implements StoreClient {
    /** The number of further messages that each extra read requests, in search of a signature for those received. */
    private static final int READ_AHEAD = 1024;

    @Override
    public void ask(KnownStore store, StoreMessage request, Consumer<StoreMessage> onResponse) {
        if (host.permissions().publishers().isEmpty()) {
            client.ask(store, request, onResponse);
        } else if (request instanceof StoreMessage.Read read
                && verifier.restricts(read.stream().topic())) {
            new Verification(store, read).ask(read, onResponse);
        } else {
            client.ask(store, request, unverified -> onResponse.accept(verified(store, request, unverified)));
        }
    }

    private boolean isPermitted(StreamSummary summary) {
        return host.permissions()
                .publishers()
                .permits(summary.stream().topic(), summary.stream().publisher().node());
    }

    private StoreMessage verified(KnownStore store, StoreMessage request, StoreMessage response) {
        if (response instanceof StoreMessage.Page page) {
            return page.withStreams(page.streams().stream()
                    .flatMap(summary -> verified(store, summary).stream())
                    .toList());
        }
        if (response instanceof StoreMessage.LogPage page) {
            StoreMessage.LogPage permitted = page.filter(this::isPermitted);
            List<StreamSummary> withoutContent = permitted.streams().stream()
                    .map(summary -> summary.withStampAndContent(summary.stamp(), List.of()))
                    .toList();
            return new StoreMessage.LogPage(withoutContent, permitted.marks(), page.upTo(), page.more());
        }
        if (response instanceof StoreMessage.Contents found && request instanceof StoreMessage.ReadMany many) {
            return new StoreMessage.Contents(IntStream.range(0, found.contents().size())
                    .mapToObj(i -> verified(
                            store, many.reads().get(i), found.contents().get(i)))
                    .toList());
        }
        return response;
    }

    private Optional<StreamSummary> verified(KnownStore store, StreamSummary summary) {
        if (!isPermitted(summary)) {
            verifier.countUnlisted(summary.stream().toStreamId(), 1);
            return Optional.empty();
        }
        if (summary.content().isEmpty()) {
            return Optional.of(summary);
        }
        StoreMessage.Content content = verified(
                store,
                new StoreMessage.Read(summary.stream(), 1, summary.last(), StoreMessage.ANY_TIME),
                new StoreMessage.Content(summary.content(), summary.last(), 0, null));
        return Optional.of(summary.withStampAndContent(summary.stamp(), content.chunks()));
    }

    /** Keeps the authentic messages. Those whose signature is not in the response are left to a later {@link StoreMessage.Read}. */
    private StoreMessage.Content verified(KnownStore store, StoreMessage.Read read, StoreMessage.Content content) {
        if (!verifier.restricts(read.stream().topic())) {
            return content;
        }
        Verification verification = new Verification(store, read);
        verification.add(content);
        return verification.result();
    }

    private final class Verification {
        private final KnownStore store;
        private final StoreMessage.Read read;
        private final BatchReader reader;
        private final List<Chunk> authentic = new ArrayList<>();
        private StoreMessage.@Nullable Content firstResponse;
        private long storedMillis;

        /** The last message number that the store has returned; 0 if none. */
        private long lastReceived;

        Verification(KnownStore store, StoreMessage.Read read) {
            this.store = store;
            this.read = read;
            this.reader = verifier.storedReader(read.stream().toStreamId(), this::storedAt, run -> {
                long next =
                        authentic.isEmpty() ? read.from() : authentic.getLast().last() + 1;
                if (next <= read.to() && run.last() >= next && run.first() <= read.to()) {
                    authentic.add(new Chunk(
                                    run.first(),
                                    run.last(),
                                    run.micros(),
                                    storedMillis,
                                    ByteBufUtil.getBytes(Unpooled.wrappedBuffer(run.bytes())))
                            .slice(next, read.to()));
                }
            });
        }

        /** When the chunk was stored; {@link Instant#MAX} if unknown or from a remote store not listed as trusted. */
        private Instant storedAt() {
            String topic = read.stream().topic();
            boolean trusted = store.node().equals(host.node())
                    || (host.permissions().stores().restricts(topic)
                            && host.permissions().stores().permits(topic, store.node()));
            return trusted && storedMillis > 0 ? Instant.ofEpochMilli(storedMillis) : Instant.MAX;
        }

        void ask(StoreMessage.Read request, Consumer<StoreMessage> onResponse) {
            client.ask(store, request, answer -> {
                if (!(answer instanceof StoreMessage.Content content)) {
                    onResponse.accept(answer);
                    return;
                }
                long before = lastReceived;
                add(content);
                if (authentic.isEmpty() && lastReceived > before && decidedUpTo() < Math.min(lastReceived, read.to())) {
                    ask(
                            new StoreMessage.Read(
                                    read.stream(), lastReceived + 1, lastReceived + READ_AHEAD, StoreMessage.ANY_TIME),
                            onResponse);
                } else {
                    onResponse.accept(result());
                }
            });
        }

        void add(StoreMessage.Content content) {
            firstResponse = firstResponse == null ? content : firstResponse;
            for (Chunk chunk : content.chunks()) {
                if (chunk.first() > lastReceived) {
                    // Restarting the reader would drop its held messages, whose signature may still follow a gap.
                    if (reader.heldCount() == 0) {
                        reader.restartAfter(chunk.first() - 1);
                    }
                    storedMillis = chunk.storedMillis();
                    reader.add(chunk.bytes(), 0, chunk.bytes().length);
                    lastReceived = chunk.last();
                }
            }
            // Treat old messages that still lack a signature at the end of the stream as unsigned. Otherwise readers
            // would wait for the signatures of messages that were published before the topic was restricted.
            if (lastReceived >= content.last()
                    && storedMillis > 0
                    && host.millis() - storedMillis
                            > host.permissions().clockSkew().toMillis()) {
                reader.end();
            }
        }

        /** Returns the number of the last message that has been accepted or rejected. Later messages await their signature. */
        private long decidedUpTo() {
            return lastReceived - reader.heldCount();
        }

        /**
         * Returns the authentic messages. If there are none, it lowers the response's {@code last} to {@link
         * #decidedUpTo}, so that later messages, which may be authentic, do not count as missing.
         */
        StoreMessage.Content result() {
            StoreMessage.Content content = Objects.requireNonNull(firstResponse);
            return new StoreMessage.Content(
                    authentic,
                    authentic.isEmpty() && lastReceived > 0 ? Math.min(decidedUpTo(), content.last()) : content.last(),
                    read.sinceMicros() == StoreMessage.ANY_TIME ? 0 : content.tooEarly(),
                    content.removed());
        }
    }
}
