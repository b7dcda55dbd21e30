package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * One member of a messaging system that is being benchmarked. Implementations need a public constructor without
 * arguments. One thread calls {@link #publish} and {@link #flush}, and another calls all other methods.
 */
public interface Peer extends AutoCloseable {
    /**
     * The configuration of one member.
     *
     * @param index 0 for the publisher; the subscribers are numbered from 1
     * @param fanOut the maximum number of children of a member, if the system has a tree
     * @param sizeBytes the size of each message
     * @param directory the directory for this member's files
     * @param host the IP address of this member
     * @param port a free port for the publisher, which all members know before the publisher has started
     * @param tlsSettings Banyan's settings for this member's certificate; empty without TLS
     */
    record Setup(
            int index,
            int subscribers,
            int fanOut,
            int sizeBytes,
            String directory,
            String host,
            String publisherHost,
            int port,
            Map<String, Object> tlsSettings) {
        public boolean publishes() {
            return index == 0;
        }
    }

    /** Consumes the message that starts at an offset. Thread-safe. */
    @FunctionalInterface
    interface Receiver {
        void received(ByteBuffer buffer, int offset);
    }

    static Peer create(String className) throws ReflectiveOperationException {
        return Class.forName(className)
                .asSubclass(Peer.class)
                .getDeclaredConstructor()
                .newInstance();
    }

    /**
     * Starts the member.
     *
     * @param publisherContact the contact details that the publisher's {@code open} returned; a {@code MissingNode} if
     *     this member is the publisher, or if the system's members are opened concurrently
     * @return the contact details that the other members need
     */
    JsonNode open(Setup setup, JsonNode publisherContact, Receiver receiver) throws Exception;

    /**
     * Connects the member once all members are open. When all calls have returned, new messages reach every subscriber.
     *
     * @param contacts the results of {@link #open}, by index
     */
    void connect(List<JsonNode> contacts) throws Exception;

    /** Publishes the whole buffer, which the caller reuses once this returns. Blocks under back-pressure. */
    void publish(ByteBuffer message) throws Exception;

    /** Sends any batched messages, because the publisher is about to pause. Most systems do that by themselves. */
    default void flush() throws Exception {}

    /** Returns the CPU time of the servers that this member has started. */
    default long childCpuNanos() {
        return 0;
    }

    /** Returns whether the member busy-polls. It is then closed while other systems are measured. */
    default boolean busyWhenIdle() {
        return false;
    }
}
