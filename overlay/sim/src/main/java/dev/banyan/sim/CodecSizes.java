package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.BulkFrameSizes;
import dev.banyan.overlay.engine.bulk.TransferSchema;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.BulkFrame;
import dev.banyan.overlay.engine.state.StateSchema;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.Presence;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.handshake.HandshakeSizes;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.actor.TreeMessageSize;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.WireBytes;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Computes the payload sizes of messages, without the frame header, with the codecs of real nodes. Thread-safe. */
public final class CodecSizes implements WireSizes {
    /** The capacity of the size cache; must be a power of two. */
    private static final int CACHE_SLOTS = 1 << 16;

    private record CachedSize(Object item, int bytes) {}

    private final CborCodec<TransferMessage> transferCodec = TransferSchema.codec(Integer.MAX_VALUE);
    private final CborCodec<StateMessage> stateCodec = StateSchema.codec(Integer.MAX_VALUE);
    private final int emptyChangesBytes = stateCodec.encode(changes(List.of())).length;
    /**
     * A direct-mapped cache of the sizes of {@link Entry} and {@link Presence} objects, each of which is sent over
     * thousands of links at about the same time. It needs no lock, because a race only causes a miss.
     */
    private final @Nullable CachedSize[] sizeCache = new CachedSize[CACHE_SLOTS];

    @Override
    public int treeMessage(TreeMessage message) {
        return TreeMessageSize.of(message);
    }

    @Override
    public int transferMessage(TransferMessage message) {
        return transferCodec.encode(message).length;
    }

    @Override
    public int state(StateMessage message) {
        return message instanceof StateMessage.Changes changes ? bytesOf(changes) : stateCodec.encode(message).length;
    }

    private int bytesOf(StateMessage.Changes changes) {
        return emptyChangesBytes
                - 2 * WireBytes.of(List.of())
                + WireBytes.of(changes.presences(), this::bytesOf)
                + WireBytes.of(changes.entries(), this::bytesOf);
    }

    private int bytesOf(Entry entry) {
        return bytesOf(entry, entry.owner().hashCode() + (int) entry.number(), () -> changes(List.of(entry)));
    }

    private int bytesOf(Presence presence) {
        return bytesOf(
                presence,
                ~presence.owner().hashCode(),
                () -> new StateMessage.Changes(List.of(presence), List.of(), false));
    }

    @SuppressWarnings("ReferenceEquality") // comparing by identity is fast; an equal object is merely encoded again
    private int bytesOf(Object item, int hash, Supplier<StateMessage> messageWithOnlyItem) {
        int slot = hash & (sizeCache.length - 1);
        CachedSize cached = sizeCache[slot];
        if (cached == null || cached.item != item) {
            cached = new CachedSize(item, stateCodec.encode(messageWithOnlyItem.get()).length - emptyChangesBytes);
            sizeCache[slot] = cached;
        }
        return cached.bytes;
    }

    private static StateMessage.Changes changes(List<Entry> entries) {
        return new StateMessage.Changes(List.of(), entries, false);
    }

    @Override
    public int bulk(BulkFrame frame) {
        return BulkFrameSizes.controlFrameBytes(frame);
    }

    @Override
    public int page(int digestBytes) {
        return BulkFrameSizes.pageFrameBytes(digestBytes);
    }

    @Override
    public int chunk(int fileBytes) {
        return BulkFrameSizes.chunkFrameBytes(fileBytes);
    }

    @Override
    public int hello(NodeId from, NodeId to, LinkKind kind) {
        return HandshakeSizes.hello(from, to, kind);
    }

    @Override
    public int welcome(NodeId from) {
        return HandshakeSizes.welcome(from);
    }

    @Override
    public int refusal(NodeId from, String reason) {
        return HandshakeSizes.refusal(from, reason);
    }
}
