package dev.banyan.overlay.engine.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A view of a {@link LiveCore} for tests and the simulator's invariants. Production nodes do not use it. */
public record LiveInspection(LiveCore core) {
    /** Returns the part of {@link #sharedBytes} that streams occupy or have reserved. */
    public long sharedBytesUsed() {
        return core.state.memory.usedBytes();
    }

    /** Returns the size of the memory pool that streams share beyond their guaranteed minimum windows. */
    public long sharedBytes() {
        return core.state.memory.sharedBytes();
    }

    /** Returns the root, possibly this node, that computed this node's current low watermarks; initially empty. */
    public Optional<NodeId> watermarkRoot() {
        return Optional.ofNullable(core.state.term).map(RootTerm::root);
    }

    /** Returns the root of the tree, as the tree builder knows it; empty before this node has been in a tree. */
    public Optional<NodeId> treeRoot() {
        return Optional.ofNullable(core.state.treeRoot);
    }

    /** Whether {@code member} is this node, or is known to be in its subtree. */
    public boolean isInSubtree(NodeId member) {
        return member.equals(core.state.self) || core.roster.contains(member);
    }

    /** Returns the connected child whose reported subtree contains the member; empty if there is none. */
    public Optional<NodeId> childTowards(NodeId member) {
        return Optional.ofNullable(core.roster.via(member))
                .filter(child -> core.state.links.values().stream().anyMatch(link -> link.peer.equals(child)));
    }

    /** Whether the child has requested the topic, or a pattern that matches it. */
    public boolean hasChildRequested(String topic, NodeId child) {
        return core.state.topics.values().stream()
                .filter(known -> known.name.equals(topic) || known.matches(topic))
                .anyMatch(known -> core.state.links.values().stream()
                        .anyMatch(link -> link.peer.equals(child) && known.countsByChild.containsKey(link.number)));
    }

    /** Returns the stream's status at this node; null if the stream is not in the stream table. */
    public @Nullable StreamStatus status(StreamId id) {
        StreamState stream = core.state.streams.get(id);
        if (stream == null) {
            return null;
        }
        return new StreamStatus(stream.logEnd, stream.creditEnd, stream.floor);
    }

    /** Whether the child is excluded from the stream's low watermark. */
    public boolean isExcluded(StreamId id, NodeId child) {
        StreamState stream = core.state.streams.get(id);
        return stream != null
                && stream.channels.stream().anyMatch(channel -> channel.excluded && channel.link.peer.equals(child));
    }

    /**
     * At the root: whether the low watermark ignores a missing member, because the member was already excluded when it
     * disconnected.
     */
    public boolean wasExcludedWhenCutOff(StreamId id, NodeId member) {
        return core.roster.wasExcludedWhenCutOff(member, id);
    }

    /** Whether the stream has ended and is in this node's archive. */
    public boolean isArchived(StreamId id) {
        return core.state.archive.get(id) != null;
    }
}
