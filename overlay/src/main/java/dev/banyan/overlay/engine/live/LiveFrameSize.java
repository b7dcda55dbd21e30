package dev.banyan.overlay.engine.live;

import dev.banyan.overlay.engine.live.core.LiveFrame;

/** Computes the encoded size of control frames. The codec and the simulator both use it, so their counts agree. */
public final class LiveFrameSize {
    private LiveFrameSize() {}

    /** Returns the size of the frame's payload in bytes, before any splitting. */
    public static int of(LiveFrame frame) {
        FrameOut.Counter counter = new FrameOut.Counter();
        new FrameWriter(counter, false).write(frame);
        return counter.bytes();
    }
}
