package dev.banyan.overlay.engine.live.core;

import java.util.List;

/**
 * The range of a stream's bytes in the log of the sender, the node that reports this range to a neighbour.
 *
 * @param alias the sender's alias for the stream
 * @param first the first message boundary from which the sender can serve the stream
 * @param logEnd the end offset of the log; -1 if the sender has no log of the stream
 */
public record HeldRange(int alias, StreamPosition first, long logEnd) {
    /** Returns the update which states that the sender has no log of the stream. */
    static LiveFrame noLogFrame(int alias) {
        return new LiveFrame.Positions(List.of(new HeldRange(alias, StreamPosition.START, Channel.NO_LOG)));
    }
}
