package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.PublisherId;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.tree.protocol.NodeId;

/** Identifies a stream in stores. Unlike a {@link StreamId}, it omits the address of the publisher's node. */
record StreamKey(String topic, PublisherId publisher) {
    static StreamKey of(StreamId id) {
        return new StreamKey(
                id.topic(),
                new PublisherId(id.publisher().name(), id.publisher().incarnation(), id.number()));
    }

    StreamId toStreamId() {
        return new StreamId(topic, NodeId.outbound(publisher.node(), publisher.life()), publisher.number());
    }

    /** Whether this key, as decoded from a peer, has all its fields. */
    boolean isValid() {
        return topic != null && publisher != null && publisher.node() != null;
    }
}
