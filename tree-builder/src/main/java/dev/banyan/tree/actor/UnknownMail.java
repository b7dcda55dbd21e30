package dev.banyan.tree.actor;

import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.setup.Setup;

/**
 * The result of deserialising a control message whose type this version of Banyan does not know. No actor handles it,
 * so it is dropped.
 *
 * @param kind the name of the message type on the wire
 */
public record UnknownMail(String kind) {
    /** Counts unknown messages. Passed to an ActorSystem at its creation. Thread-safe. */
    public static final class Counter extends Setup {
        private final LongAdder count = new LongAdder();

        void increment() {
            count.increment();
        }

        /** Returns the number of unknown messages received. */
        public long total() {
            return count.sum();
        }
    }
}
