package dev.banyan.overlay;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * Records a transfer as one distributed trace, to which the source and each member on the way add their part.
 * {@link OpenTelemetryTracer} implements it with OpenTelemetry.
 *
 * <p>A node calls the tracer a few times per transfer, on its internal threads. Implementations must neither block nor
 * throw.
 */
public interface TransferTracer {
    /**
     * Starts this node's part of a transfer.
     *
     * @param announcerContext the {@link Part#context} of the member that announced the transfer to this node. Empty on the
     *     source, whose part belongs to the current thread's trace, if there is one
     */
    Part begin(Beginning beginning, Optional<String> announcerContext);

    /**
     * Captures the current thread's trace context, so that a part that starts later on another thread can join that
     * trace.
     */
    default Caller caller() {
        return Caller.NOBODY;
    }

    /** The captured trace context of an application thread. */
    interface Caller {
        /** A caller without a trace context. */
        Caller NOBODY = new Caller() {
            @Override
            public <T> T call(Supplier<T> task) {
                return task.get();
            }
        };

        /** Runs the task on the current thread, in the captured context. */
        <T> T call(Supplier<T> task);
    }

    /**
     * The attributes that are known when a part starts.
     *
     * @param node the name of the node that records the part
     * @param transfer the transfer's ID
     * @param source the name of the node that sends the file
     * @param fileBytes the size of the file, in bytes; 0 for a stream
     */
    record Beginning(String node, String group, String transfer, String source, String fileName, long fileBytes) {}

    /**
     * Counts a node's attempts, since it joined the transfer, to recover chunks that its upstreams did not push.
     *
     * @param requestedChunks the number of chunks that it requested explicitly
     * @param lateChunks the number of those requests that timed out
     * @param upstreamChanges the number of times that it switched to another upstream neighbour
     */
    record Repairs(long requestedChunks, long lateChunks, long upstreamChanges) {
        /** No repairs. */
        public static final Repairs NONE = new Repairs(0, 0, 0);
    }

    /** Records one node's part in one transfer, for example as a span. Its methods are never called concurrently. */
    interface Part {
        /**
         * Returns the W3C Trace Context {@code traceparent} that is forwarded with the announcement; empty for none.
         */
        Optional<String> context();

        /** Called when the first bytes of the file have arrived. */
        void receives();

        /** Called when a chunk request has timed out or an upstream has been replaced, with the totals so far. */
        void repairs(Repairs soFar);

        /**
         * Called last, when this node's part has ended.
         *
         * @param result the final status; it has no outcome if the node stopped first
         */
        void end(TransferStatus result, Repairs repairs);
    }
}
