package dev.banyan.bench.chaos.history;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Something that an application or operator saw on a node. */
public sealed interface Observation extends Fact {
    /** The version of a file, directory or image that a node holds. */
    sealed interface Held extends Observation {
        String name();

        Copy copy();
    }

    /**
     * The content of a file or directory that the node has received. It is recorded when it changes, when the node
     * restarts, and after each command.
     */
    record Read(String name, Copy copy) implements Held {
        @Override
        public String text() {
            return name + " is " + copy;
        }
    }

    /** An image that the node's mirror has served completely. */
    record Pulled(String name, Copy copy) implements Held {
        @Override
        public String text() {
            return "pulled " + name + ": " + copy;
        }
    }

    /** A recipient that a send reported as crashed or unreachable. The event spans the command. */
    record ReportedGone(String member) implements Observation {
        @Override
        public String text() {
            return "send reported " + member + " as gone";
        }
    }

    /** The deletion of a received file by the application. */
    record Consumed(String name) implements Observation {
        @Override
        public String text() {
            return "the application deleted " + name;
        }
    }

    /**
     * A run of the hook. The event's time is when the hook's log line was read, not when the hook ran.
     *
     * @param digest the value of {@code BANYAN_DIGEST}
     * @param version the version with that digest; for a directory, the version that the hook found on disk
     */
    record HookRan(String name, String digest, int version) implements Observation {
        @Override
        public String text() {
            return "hook ran for " + name + " v" + version;
        }
    }

    /**
     * The start of the deployment's hook, which takes the member out of service. These events and {@link Passed} are
     * recorded in their true order across all nodes.
     */
    record Switched(int version, boolean rollback) implements Observation {
        @Override
        public String text() {
            return (rollback ? "rolled back to v" : "switched to v") + version;
        }
    }

    /** A run of the {@code after-healthy} hook: the member has passed its health gate and is back in service. */
    record Passed(int version) implements Observation {
        @Override
        public String text() {
            return "passed the health gate with v" + version;
        }
    }

    /** An event of a subscription. */
    sealed interface Subscription extends Observation {
        /** Returns the number of the subscription, which is unique in the run. */
        long id();
    }

    /** The position at which a subscription starts. */
    enum Start {
        LATEST,
        /** At the saved position of the node's durable subscription. */
        NAME,
        EARLIEST
    }

    /** The request for a subscription. */
    record Opened(long id, String topic, Start start) implements Subscription {
        @Override
        public String text() {
            return "subscription " + id + " to " + topic + " requested from " + start;
        }
    }

    /** The kinds of notice that carry no further data. */
    enum Signal {
        READY,
        INTERRUPTED,
        REPLAYED,
        CLOSED
    }

    /** A notice to a subscriber, or the end of its connection. */
    record Notified(long id, Signal signal) implements Subscription {
        @Override
        public String text() {
            return "subscription " + id + ": " + signal;
        }
    }

    /**
     * A message that the subscription received.
     *
     * @param batch the batch in which the message was published; -1 if its content matches no published message
     * @param index its position in the batch
     */
    record Delivered(long id, String publisher, long number, long batch, int index) implements Subscription {
        @Override
        public String text() {
            return "subscription " + id + ": message " + number + " of " + publisher
                    + (batch < 0 ? " with unknown content" : " (batch " + batch + ")");
        }
    }

    /** A notice that the messages {@code from} to {@code to} of a publisher are missing. */
    record Gap(long id, String publisher, long from, long to, String cause) implements Subscription {
        @Override
        public String text() {
            return "subscription " + id + ": gap " + from + " to " + to + " of " + publisher + " (" + cause + ")";
        }
    }

    /** The node's replica of the state table. */
    record Table(Map<String, Long> values) implements Observation {
        @Override
        public String text() {
            return "state is " + new TreeMap<>(values);
        }
    }

    /** A query that the node's application has received and responds to. */
    record Responded(String question) implements Observation {
        @Override
        public String text() {
            return "responded to " + question;
        }
    }

    /**
     * The node's view of its cluster.
     *
     * @param problem a failing health check, missing core nodes, or a wrongly reported NAT site; empty if there is none
     */
    record View(String problem, String root, Set<String> members, Set<String> revoked) implements Observation {
        @Override
        public String text() {
            return (problem.isEmpty() ? "healthy" : problem) + "; root " + root + ", members " + new TreeSet<>(members)
                    + ", revoked " + new TreeSet<>(revoked);
        }
    }

    /** One member's entry in the status of a deployment. */
    record Target(String state, String versionId, String detail) {
        @Override
        public String toString() {
            return state + (detail.isEmpty() ? "" : " (" + detail + ")");
        }
    }

    /**
     * The status of a deployment.
     *
     * @param ofCommand whether this is the final report of a command; the event then spans the command
     */
    record Rollout(String name, String generation, String state, Map<String, Target> members, boolean ofCommand)
            implements Observation {
        @Override
        public String text() {
            return "deployment " + name + " is at " + generation + ", " + state + ": " + new TreeMap<>(members);
        }
    }

    /** The resources that the node's process uses. */
    record Usage(Map<Resource, Long> amounts) implements Observation {
        @Override
        public String text() {
            return "uses " + new TreeMap<>(amounts);
        }
    }

    /** The resources that are checked for leaks. */
    enum Resource {
        HEAP_BYTES,
        DIRECT_BYTES,
        THREADS,
        DESCRIPTORS,
        DISK_BYTES
    }
}
