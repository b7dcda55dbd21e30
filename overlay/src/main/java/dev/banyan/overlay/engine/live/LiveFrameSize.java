package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveFrame;

/**
 * Computes the encoded size of publish/subscribe frames without writing them. The computation has no side effects, so
 * the simulator can use it to count the same bytes that the codec writes.
 */
public final class LiveFrameSize {
    private LiveFrameSize() {}

    /**
     * Returns the size of the frame's payload in bytes. Ignores that the codec splits an oversized frame into parts.
     */
    public static int of(LiveFrame frame) {
        FrameOut.Counter counter = new FrameOut.Counter();
        frame.accept(new FrameWriter(counter, false));
        return counter.bytes();
    }
}
