package dev.banyan.bench.chaos.history;

import java.util.List;

/** An event in the nodes' environment or lifecycle: a fault, a stop, an upgrade, or a phase of the run. */
public sealed interface Incident extends Fact {
    /** A fault, from its injection to its repair. */
    record Fault(FaultKind kind, List<String> nodes, String detail) implements Incident {
        public Fault {
            nodes = List.copyOf(nodes);
        }

        @Override
        public String text() {
            return "fault " + kind + " on " + String.join(", ", nodes) + (detail.isEmpty() ? "" : ": " + detail);
        }
    }

    /** The reason for a process's end. */
    enum Cause {
        SIGTERM,
        SIGKILL,
        POWER_LOSS,
        /** The process exited by itself, failed to start or ignored SIGTERM. */
        UNEXPECTED
    }

    /** The end of a node's process. */
    record Stopped(Cause cause, String detail) implements Incident {
        @Override
        public String text() {
            return "stopped: " + cause + detail;
        }
    }

    /** An upgrade to another build. It lasts from the node's stop until the node serves requests again. */
    record Upgraded() implements Incident {
        @Override
        public String text() {
            return "upgraded";
        }
    }

    /**
     * A file that the chaos run has damaged on purpose.
     *
     * @param fileIdentity identifies the file by its inode and damaged content, so that it is recognized after a rename
     */
    record Corrupted(String path, String fileIdentity) implements Incident {
        @Override
        public String text() {
            return "corrupted " + path;
        }
    }

    /** An initial phase, before the faults and most workloads, in which the nodes' wall clocks are skewed. */
    record Skewed() implements Incident {
        @Override
        public String text() {
            return "the nodes' clocks are skewed";
        }
    }

    /** The end of all faults and workloads. From here on, the nodes must converge. */
    record Healed() implements Incident {
        @Override
        public String text() {
            return "all faults and workloads have ended";
        }
    }
}
