package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.WireBytes;
import java.util.List;
import java.util.Optional;

/**
 * What tree neighbours say about shared values, and about questions to all, over their tree link; reliable and in order while it is open. When a link opens, both ends find out
 * step by step in what they differ: all, the buckets of owners, the versions in a bucket.
 */
public sealed interface StateMessage {
    /** Dispatches on the kind; a new kind does not compile until every visitor has an answer to it. */
    void accept(Visitor visitor);

    /** Digest of all that the sender has. */
    record Whole(long digest) implements StateMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.whole(this);
        }
    }

    /** Digests of what the sender has in each bucket; 0 where it has nothing. */
    record Buckets(List<Long> digests) implements StateMessage {
        public Buckets {
            digests = List.copyOf(digests);
            if (digests.size() != Entries.BUCKETS) {
                throw new IllegalArgumentException(
                        "received digests of " + digests.size() + " buckets; expected " + Entries.BUCKETS);
            }
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.buckets(this);
        }
    }

    /** All that the sender has in one bucket. */
    record Versions(int bucket, List<Version> held) implements StateMessage {
        public Versions {
            held = List.copyOf(held);
            if (bucket < 0 || bucket >= Entries.BUCKETS) {
                throw new IllegalArgumentException("versions in bucket " + bucket + " of " + Entries.BUCKETS);
            }
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.versions(this);
        }
    }

    /**
     * How new something is.
     *
     * @param first life of an entry, stamp of a presence
     * @param second number of an entry, root of a presence
     */
    record Version(Key key, long first, long second) {
        boolean isNewerThan(Version other) {
            return first != other.first ? first > other.first : second > other.second;
        }
    }

    /** The sender lacks these, or has them older. */
    record Wanted(List<Key> keys) implements StateMessage {
        public Wanted {
            keys = List.copyOf(keys);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.wanted(this);
        }
    }

    /**
     * News, as far as the sender knows.
     *
     * @param more others follow: the receiver says {@link Taken}
     */
    record Changes(List<Presence> presences, List<Entry> entries, boolean more) implements StateMessage {
        public Changes {
            presences = List.copyOf(presences);
            entries = List.copyOf(entries);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.changes(this);
        }
    }

    /** The receiver of news has taken them and can take more. */
    record Taken() implements StateMessage {
        @Override
        public void accept(Visitor visitor) {
            visitor.taken(this);
        }
    }

    /**
     * Somebody asks all members. The receiver asks those beyond it, and brings back what they answer.
     *
     * @param id chosen by chance
     * @param wave increases each time that the question is repeated
     * @param topic 1 to {@value Entry#TABLE_CHARS_MAX} characters
     * @param atMostMillis how long the answers are waited for
     * @param to names of the members that are asked; empty: all
     */
    record Asked(long id, int wave, String topic, Value question, long atMostMillis, List<String> to)
            implements StateMessage {
        /** A query whose topic starts with this travels only towards the root. */
        public static final String TO_ROOT = "banyan.root.";

        /** The waves of a query for signed responses are numbered from here. */
        private static final int FIRST_SIGNED_WAVE = 1 << 15;

        public Asked {
            Entry.requireTable(topic);
            to = List.copyOf(to);
        }

        /** The first wave of a question. */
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

        Asked within(long millis) {
            return new Asked(id, wave, topic, question, millis, to);
        }

        Asked again(int wavesLater, long millis, List<String> missing) {
            return new Asked(id, wave + wavesLater, topic, question, millis, missing);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.asked(this);
        }
    }

    /**
     * What members have answered.
     *
     * @param wave the one that is answered
     * @param last nothing more comes from there
     */
    record Answers(long id, int wave, List<Answer> answers, boolean last) implements StateMessage {
        public Answers {
            answers = List.copyOf(answers);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.answers(this);
        }
    }

    /**
     * One member's response.
     *
     * @param value empty if the member has no responder for the topic, or its responder failed
     * @param failure why its responder failed
     */
    record Answer(String member, Optional<Value> value, Optional<String> failure) {
        /** A response that is no failure. */
        public Answer(String member, Optional<Value> value) {
            this(member, value, Optional.empty());
        }

        /** Its approximate length in a message, in bytes. */
        public int wireBytes() {
            return StateCore.KEY_BYTES
                    + WireBytes.of(member)
                    + value.map(it -> it.bytes().length).orElse(0)
                    + failure.map(WireBytes::of).orElse(0);
        }
    }

    /** One method per kind. */
    interface Visitor {
        void whole(Whole message);

        void buckets(Buckets message);

        void versions(Versions message);

        void wanted(Wanted message);

        void changes(Changes message);

        void taken(Taken message);

        void asked(Asked message);

        void answers(Answers message);
    }
}
