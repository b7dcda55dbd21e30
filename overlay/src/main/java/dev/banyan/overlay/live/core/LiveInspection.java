package dev.banyan.overlay.live.core;

import dev.banyan.tree.protocol.NodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the simulator's invariants and tests see of a {@link LiveCore}; nodes have no use for it. */
public record LiveInspection(LiveCore core) {
    /** Bytes that logs hold and may come to hold by what is granted, beyond the minimum of each; within the memory setting. */
    public long sharedBytesUsed() {
        return core.state.memory.usedBytes();
    }

    /** What all streams together may have beyond the minimum of each. */
    public long sharedBytes() {
        return core.state.memory.sharedBytes();
    }

    /** By whose word this node knows floors; empty before there was any. */
    public Optional<NodeId> floorsBy() {
        return Optional.ofNullable(core.state.term).map(RootTerm::root);
    }

    /** Members below this node whose word it has, as {@code member} is one of them or this node itself. */
    public boolean counts(NodeId member) {
        return member.equals(core.state.self) || core.roster.contains(member);
    }

    /** The child that reports that member; empty if nobody does. */
    public Optional<NodeId> childTowards(NodeId member) {
        return Optional.ofNullable(core.roster.via(member))
                .filter(child -> core.state.links.values().stream().anyMatch(link -> link.peer.equals(child)));
    }

    /** Whether that child has said that somebody there, at it or below, subscribes to the topic or to a matching pattern. */
    public boolean wants(String topic, NodeId child) {
        return core.state.topics.values().stream()
                .filter(known -> known.name.equals(topic) || known.matches(topic))
                .anyMatch(known -> core.state.links.values().stream()
                        .anyMatch(link -> link.peer.equals(child) && known.children.containsKey(link.number)));
    }

    /** How the stream stands at this node; null if it is not known here. */
    public @Nullable StreamStatus status(StreamId id) {
        StreamState stream = core.state.streams.get(id);
        if (stream == null) {
            return null;
        }
        return new StreamStatus(
                stream.held, stream.low, stream.stored, stream.have, stream.limit, stream.floor, stream.isEnded());
    }

    /** Whether the floor of the stream does not wait for that child and all below it, since they were too slow. */
    public boolean isExcluded(StreamId id, NodeId child) {
        StreamState stream = core.state.streams.get(id);
        if (stream == null) {
            return false;
        }
        for (Channel channel : stream.channels) {
            if (channel.excluded && channel.link.peer.equals(child)) {
                return true;
            }
        }
        return false;
    }

    /** At the root: whether the stream does not wait for that member, which has no line now, since its line was too slow before. */
    public boolean isGivenUp(StreamId id, NodeId member) {
        return core.roster.isGivenUp(member, id);
    }

    /** Whether the stream has ended and been forgotten here, so that all of it was here. */
    public boolean isDead(StreamId id) {
        return core.endings.isDead(id);
    }
}
