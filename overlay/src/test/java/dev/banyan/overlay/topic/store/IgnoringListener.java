package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.SubscriberListener;
import dev.banyan.overlay.engine.live.core.EndCause;
import dev.banyan.overlay.engine.live.core.GapReason;
import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.StreamPosition;
import io.netty.buffer.ByteBuf;
import java.time.Duration;

/** Ignores all that a subscription delivers. Tests override what they observe. */
class IgnoringListener implements SubscriberListener {
    @Override
    public void ready() {}

    @Override
    public void started(StreamId stream, StreamPosition at, long fromNumber) {}

    @Override
    public void delivered(StreamId stream, ByteBuf bytes) {}

    @Override
    public void gap(StreamId stream, StreamPosition resume, GapReason reason) {}

    @Override
    public void ended(StreamId stream, EndCause cause) {}

    @Override
    public void demoted(StreamId stream, Duration stalled) {}

    @Override
    public void closed(String reason, boolean failure) {}
}
