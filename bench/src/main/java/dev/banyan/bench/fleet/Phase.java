package dev.banyan.bench.fleet;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The phases of the benchmark, in the order in which they run. */
public enum Phase {
    /** All nodes start and form one tree. Always runs. */
    TREE,
    /** One node lists all members, and queries each of them. */
    MEMBERS,
    /** One node sends a file to all others. */
    FILE,
    /** One node publishes messages to all others. */
    TOPIC,
    /** One node changes its value in a state table. */
    STATE,
    /** A deployment in waves, and a query for its status. */
    DEPLOY,
    /** The CPU, memory and sockets of the idle fleet are measured. */
    IDLE,
    /** Every node has a durable subscription. Up to half are down during publishing, and must catch up. */
    DURABLE,
    /** A quarter of the nodes, including the root, is killed during a transfer. */
    KILL,
    /** All core nodes are killed. Without them, a file is sent, and one JVM of edge nodes is restarted. */
    CORE,
    /** All nodes are killed, and then restarted together. */
    RESTART,
    /** The network is partitioned, and then healed. */
    PARTITION;

    /** Returns the name that the command line and the reports use. */
    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
