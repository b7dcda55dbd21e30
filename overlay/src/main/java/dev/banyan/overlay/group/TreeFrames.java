package dev.banyan.overlay.group;

import dev.banyan.overlay.engine.bulk.TransferSchema;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.state.StateSchema;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.protocol.TreeMessage;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Encodes and decodes the tree, transfer and state messages on tree links. Confined to the group's event loop. */
final class TreeFrames {
    @SuppressWarnings("ArrayRecordComponent") // Never compared; a wrapper would only add an allocation.
    record Encoded(int type, byte[] payload) {}

    /** The codecs for one frame limit. They are thread-safe, so the JVM's groups share the latest instance. */
    private static final class Codecs {
        private static @Nullable Codecs shared;

        private final int bytesMax;
        private final CborCodec<TreeMessage> tree;
        private final CborCodec<StateMessage> state;
        private @Nullable CborCodec<TransferMessage> transfers;

        private Codecs(int bytesMax) {
            this.bytesMax = bytesMax;
            this.tree = CborCodec.ofTreeMessages(bytesMax);
            this.state = StateSchema.codec(bytesMax);
        }

        static synchronized Codecs of(int bytesMax) {
            if (shared == null || shared.bytesMax != bytesMax) {
                shared = new Codecs(bytesMax);
            }
            return shared;
        }

        /** Created at the first transfer, so that a program without transfers does not load their classes. */
        synchronized CborCodec<TransferMessage> transfers() {
            if (transfers == null) {
                transfers = TransferSchema.codec(bytesMax);
            }
            return transfers;
        }
    }

    // Frame types.
    static final int TREE_MESSAGE = 16;
    static final int TRANSFER_MESSAGE = 17;
    static final int STATE_MESSAGE = 21;
    /** A routed packet for one member. */
    static final int PACKET = 22;

    private static final Logger LOG = LoggerFactory.getLogger(TreeFrames.class);

    private final String group;
    private final int bytesMax;
    private final Codecs codecs;

    private @Nullable TransferMessage cachedMessage;
    private Optional<Encoded> cachedFrame = Optional.empty();

    /** @param bytesMax the frame limit */
    TreeFrames(String group, int bytesMax) {
        this.group = group;
        this.bytesMax = bytesMax;
        this.codecs = Codecs.of(bytesMax);
    }

    /** Logs an error and returns empty for a frame over the limit, because it would make the peer close the link. */
    Optional<Encoded> encode(TreeMessage message) {
        return ifWithinLimit(message, new Encoded(TREE_MESSAGE, codecs.tree.encode(message)));
    }

    /** As {@link #encode(TreeMessage)}. Caches the last frame, so that a message for several neighbours is encoded once. */
    @SuppressWarnings("ReferenceEquality") // comparing by identity is fast; an equal message is merely encoded again
    Optional<Encoded> encode(TransferMessage message) {
        if (message != cachedMessage) {
            cachedFrame = ifWithinLimit(
                    message, new Encoded(TRANSFER_MESSAGE, codecs.transfers().encode(message)));
            cachedMessage = message;
        }
        return cachedFrame;
    }

    /** As {@link #encode(TreeMessage)}. */
    Optional<Encoded> encode(StateMessage message) {
        return ifWithinLimit(message, new Encoded(STATE_MESSAGE, codecs.state.encode(message)));
    }

    private Optional<Encoded> ifWithinLimit(Object message, Encoded encoded) {
        if (encoded.payload().length <= bytesMax) {
            return Optional.of(encoded);
        }
        LOG.error(
                "cannot send {} in group {}: its {} bytes exceed the limit of {}; raise"
                        + " banyan.link.control-frame-limit on all nodes",
                message.getClass().getSimpleName(),
                group,
                encoded.payload().length,
                bytesMax);
        return Optional.empty();
    }

    TreeMessage decodeTreeMessage(byte[] bytes) throws IOException {
        return codecs.tree.decode(bytes);
    }

    StateMessage decodeStateMessage(byte[] bytes) throws IOException {
        return codecs.state.decode(bytes);
    }

    TransferMessage decodeTransferMessage(byte[] bytes) throws IOException {
        return codecs.transfers().decode(bytes);
    }
}
