package dev.banyan.bench.fleet;

/**
 * What the benchmark asks of the nodes in one JVM.
 *
 * @param source the name of the node that sends, publishes and writes
 * @param text a path or a value, as the kind requires
 * @param number a rate or a count, as the kind requires
 */
record Order(Kind kind, String source, String text, long number, long timeoutMillis) {
    /** The kinds of order. Those from {@link #MEMBERS} on concern only the source. */
    enum Kind {
        /** Responds with a {@link NodeSample} of each node. */
        SAMPLE,
        /** Responds with the source's value in each node's replica of the state table, by node name. */
        VALUES,
        /** Subscribes on all nodes except the source. */
        SUBSCRIBE,
        /** Responds with the core nodes that each node lists as members, by node name. */
        CORES,
        /** Creates or resumes a durable name on all nodes. */
        NAME,
        /** Subscribes to the plain topic of the phase {@code durable} on all nodes. */
        LISTEN,
        /** Responds with the {@link DurableCheck.Progress} of each node, by node name. */
        PROGRESS,
        MEMBERS,
        NAMES,
        SURVEY,
        SEND,
        UNLIMIT,
        SENDING,
        PUBLISH,
        PUT,
        /** Publishes the durable messages, and waits for {@code number} copies. */
        STORE,
        START_TICKS,
        /** Responds with the number of plain messages. */
        STOP_TICKS,
        /** Starts a deployment of the directory {@code text}. */
        DEPLOY,
        /** Reports on that deployment. */
        DEPLOYMENT
    }
}
