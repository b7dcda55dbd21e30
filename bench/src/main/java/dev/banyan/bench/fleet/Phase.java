package dev.banyan.bench.fleet;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The phases of the benchmark, in the order in which they run. */
public enum Phase {
    /** All nodes start and form one tree. Always runs. */
    TREE,
    /** One node lists and surveys all members. */
    MEMBERS,
    /** One node sends a file to all others. */
    FILE,
    /** One node publishes messages to all others. */
    TOPIC,
    /** One node changes its value in a state table. */
    STATE,
    /** A deployment in waves, and a query for its status. */
    DEPLOY,
    /** The fleet is left alone. */
    IDLE,
    /** Every node has a durable name, and half of them miss all messages. */
    DURABLE,
    /** A quarter of the nodes, including the root, is killed during a transfer. */
    KILL,
    /** All core nodes are killed. */
    CORE,
    /** All nodes are killed and started at once. */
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
