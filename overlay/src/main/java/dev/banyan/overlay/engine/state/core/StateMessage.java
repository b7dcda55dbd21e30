package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.WireBytes;
import java.util.List;
import java.util.Optional;

/** The messages of the state protocol. They travel over tree links, reliably and in order. */
public sealed interface StateMessage {
    /** Starts a round of anti-entropy, with the digest of the sender's whole replica. */
    record Whole(long digest) implements StateMessage {}

    /** The digests of the sender's buckets; 0 for an empty one. */
    record Buckets(List<Long> digests) implements StateMessage {
        public Buckets {
            digests = List.copyOf(digests);
            if (digests.size() != Entries.BUCKETS) {
                throw new IllegalArgumentException(
                        "received digests of " + digests.size() + " buckets; expected " + Entries.BUCKETS);
            }
        }
    }

    /** The versions in one of the sender's buckets. */
    record Versions(int bucket, List<Version> held) implements StateMessage {
        public Versions {
            held = List.copyOf(held);
            if (bucket < 0 || bucket >= Entries.BUCKETS) {
                throw new IllegalArgumentException("versions in bucket " + bucket + " of " + Entries.BUCKETS);
            }
        }
    }

    /** A two-part version: an entry's life and number, or a presence's stamp and its tie-breaker. */
    record Version(Key key, long first, long second) {
        boolean isNewerThan(Version other) {
            return first != other.first ? first > other.first : second > other.second;
        }
    }

    /** Requests entries and presences that the sender lacks, or has in an older version. */
    record Wanted(List<Key> keys) implements StateMessage {
        public Wanted {
            keys = List.copyOf(keys);
        }
    }

    /** A batch of updates. If {@code more} is set, more batches follow, and the receiver replies with {@link Taken}. */
    record Changes(List<Presence> presences, List<Entry> entries, boolean more) implements StateMessage {
        public Changes {
            presences = List.copyOf(presences);
            entries = List.copyOf(entries);
        }
    }

    /** Acknowledges a batch of {@link Changes}, for flow control. */
    record Taken() implements StateMessage {}

    /**
     * One attempt (wave) of a query. The receiver forwards it to its other neighbours, and returns their responses with its own.
     *
     * @param id the query's random ID, which all its waves share
     * @param topic 1 to {@value Entry#TABLE_CHARS_MAX} characters
     * @param atMostMillis the time that remains until the query times out
     * @param to the names of the recipients; empty for all members
     */
    record Asked(long id, int wave, String topic, Value question, long atMostMillis, List<String> to)
            implements StateMessage {
        /** A query whose topic starts with this travels only towards the root. */
        public static final String TO_ROOT_PREFIX = "banyan.root.";

        /** A query requests signed responses by numbering its waves from this value instead of 0. */
        private static final int FIRST_SIGNED_WAVE = 1 << 15;

        public Asked {
            Entry.requireValidTableName(topic);
            to = List.copyOf(to);
        }

        /** The first wave of a query. */
        public Asked(long id, String topic, Value question, long atMostMillis, List<String> to) {
            this(id, 0, topic, question, atMostMillis, to);
        }

        /** The first wave of a query whose responses are to be signed. The ID must be unpredictable. */
        public static Asked signed(long id, String topic, Value question, long atMostMillis, List<String> to) {
            return new Asked(id, FIRST_SIGNED_WAVE, topic, question, atMostMillis, to);
        }

        /** Whether the asker verifies signed responses. */
        public boolean wantsSignatures() {
            return wave >= FIRST_SIGNED_WAVE;
        }

        Asked withTimeout(long timeoutMillis) {
            return new Asked(id, wave, topic, question, timeoutMillis, to);
        }

        Asked laterWave(int wavesLater, long timeoutMillis, List<String> unansweredMembers) {
            return new Asked(id, wave + wavesLater, topic, question, timeoutMillis, unansweredMembers);
        }
    }

    /** Responses to a wave. {@code last} says that no more will come from the sender's side of the tree. */
    record Answers(long id, int wave, List<Answer> answers, boolean last) implements StateMessage {
        public Answers {
            answers = List.copyOf(answers);
        }
    }

    /**
     * One member's response.
     *
     * @param value empty if the member has no responder for the topic, or its responder failed
     * @param failure why the member's responder failed; empty if it did not fail
     */
    record Answer(String member, Optional<Value> value, Optional<String> failure) {
        /** Its approximate length in a message, in bytes. */
        public int wireBytes() {
            return Key.OVERHEAD_BYTES
                    + WireBytes.of(member)
                    + value.map(it -> it.bytes().length).orElse(0)
                    + failure.map(WireBytes::of).orElse(0);
        }
    }
}
