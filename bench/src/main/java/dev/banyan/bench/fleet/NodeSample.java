package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.NodeHandle;

/**
 * The state of one node at one moment.
 *
 * @param messages the number of messages of the phase {@code topic} that the node has received in order
 * @param violation a description of the first lost, repeated or reordered message; empty if there is none
 */
record NodeSample(
        String name, NodeHandle.Position position, NodeHandle.Sockets sockets, int messages, String violation) {}
