package dev.banyan.bench.chaos.history;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A command or request of a client, with its result. */
public sealed interface Operation extends Fact {
    default Feature feature() {
        return switch (this) {
            case Sent sent -> sent.feature;
            case Published published -> published.feature;
            case Pushed _ -> Feature.IMAGE;
            case Deployed _ -> Feature.DEPLOY;
            case RolledBack _ -> Feature.ROLLBACK;
            case Downloaded _ -> Feature.DOWNLOAD;
            case Put _ -> Feature.STATE;
            case Asked _ -> Feature.QUERY;
            case Joined _ -> Feature.JOIN;
            case Revoked _ -> Feature.REVOKE;
        };
    }

    Result result();

    /** A send or an image push, which gives other members a new version of a named file, directory or image. */
    sealed interface Write extends Operation {
        String name();

        /** Returns the version, which is positive. No other write to this name has the same version. */
        int version();

        /** Returns whether the node is known to have begun the write before the operation ended. */
        boolean begun();

        /** Returns the members that were reported to have the version. */
        List<String> confirmed();
    }

    /**
     * {@code banyan send}.
     *
     * @param members the number of recipients in the command's report
     * @param verified how many recipients the command reports as verified
     */
    record Sent(
            Feature feature,
            String name,
            int version,
            Result result,
            boolean begun,
            int members,
            int verified,
            List<String> confirmed)
            implements Write {
        @Override
        public String text() {
            return "send " + name + " v" + version + ": " + result + "; " + verified + " of " + members + " verified "
                    + confirmed;
        }
    }

    /**
     * {@code banyan image push}.
     *
     * @param failed the number of members that the command reports as having failed or refused the image
     */
    record Pushed(String name, int version, Result result, long failed, List<String> confirmed) implements Write {
        @Override
        public boolean begun() {
            return result.succeeded();
        }

        @Override
        public String text() {
            return "image push " + name + " v" + version + ": " + result + "; ready " + confirmed;
        }
    }

    /**
     * The limits of a rollout, which switches the members to a new version in waves.
     *
     * @param canaries how many members must pass their health check before any other member switches; 0 or more
     * @param batch the most members that may switch at once; positive
     */
    record Waves(int canaries, int batch) {}

    /**
     * {@code banyan deploy}.
     *
     * @param targets the members that match the selector
     * @param broken whether the version's hook or health check fails
     * @param current the members whose state in the command's report is CURRENT
     */
    record Deployed(
            String name,
            int version,
            String selector,
            List<String> targets,
            Waves waves,
            boolean broken,
            Result result,
            List<String> current)
            implements Operation {
        @Override
        public String text() {
            return "deploy " + name + " v" + version + (broken ? " (broken)" : "") + " --where " + selector
                    + " --canary " + waves.canaries() + " --batch " + waves.batch() + ": " + result + "; current "
                    + current;
        }
    }

    /**
     * {@code banyan rollback}.
     *
     * @param reportedSuccess whether the command's report shows success
     * @param current the version ID of each member whose state in the command's report is CURRENT
     */
    record RolledBack(String name, Result result, boolean reportedSuccess, Map<String, String> current)
            implements Operation {
        @Override
        public String text() {
            return "rollback " + name + ": " + result + "; current " + new TreeSet<>(current.keySet());
        }
    }

    /**
     * {@code banyan get}, or the equivalent request to the admin API.
     *
     * @param version the only correct version
     * @param output the content of the client's output after the operation
     * @param mustBeCached whether the node must already have the content in its cache
     */
    record Downloaded(String request, int version, boolean mustBeCached, Result result, Copy output)
            implements Operation {
        @Override
        public String text() {
            return request + ", expecting v" + version + ": " + result + "; got " + output;
        }
    }

    /** The acknowledgement level of a publisher. */
    enum Ack {
        SENT,
        ALL,
        STORED
    }

    /**
     * The publication of a batch: consecutive messages of one publisher.
     *
     * @param batch the batch's ID, unique in the run; each message contains it and the message's index
     * @param firstNumber the publisher's sequence number of the first message
     * @param acknowledged how many messages, counted from the first, were acknowledged
     * @param members for {@link Ack#ALL}, the number of members in each receipt
     */
    record Published(
            Feature feature,
            String topic,
            long batch,
            int count,
            Ack ack,
            Result result,
            long firstNumber,
            int acknowledged,
            List<Integer> members)
            implements Operation {
        /** The topics on which each batch is one request, so that a batch's duration is the latency of its acknowledgement. */
        public static final List<String> LEDGER_TOPICS = List.of("ledger.debit", "ledger.credit");

        /** The topic pattern that matches the {@link #LEDGER_TOPICS}. */
        public static final String LEDGER_PATTERN = "ledger.*";

        @Override
        public String text() {
            return "publish batch " + batch + " on " + topic + " with ack " + ack + ": " + result + "; " + acknowledged
                    + " of " + count + " acknowledged" + (members.isEmpty() ? "" : " by members " + members);
        }
    }

    /** A write of the node's own value in the replicated state. Values increase throughout the run. */
    record Put(long value, Result result) implements Operation {
        @Override
        public String text() {
            return "state put " + value + ": " + result;
        }
    }

    /**
     * A query, to which each member responds with its name and the question.
     *
     * @param withoutAnswer the members that the result lists as not having responded
     * @param members the smallest of the node's member counts before, during and after the query; 0 if any is unknown
     */
    record Asked(String question, Result result, Map<String, String> answers, Set<String> withoutAnswer, int members)
            implements Operation {
        @Override
        public String text() {
            return "ask " + question + ": " + result + "; responses " + new TreeMap<>(answers) + ", none from "
                    + new TreeSet<>(withoutAnswer);
        }
    }

    /** {@code banyan join} on a new machine. */
    record Joined(Result result) implements Operation {
        @Override
        public String text() {
            return "join: " + result;
        }
    }

    /**
     * {@code banyan revoke}.
     *
     * @param everywhere whether all other nodes were reported to enforce the revocation
     */
    record Revoked(String name, Result result, boolean everywhere) implements Operation {
        @Override
        public String text() {
            return "revoke " + name + ": " + result + (everywhere ? "; all nodes confirmed" : "");
        }
    }
}
