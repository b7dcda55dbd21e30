package dev.banyan.bench.fleet;

/**
 * The state of one node at one moment.
 *
 * @param messages the number of topic messages that it has received in order
 * @param violation the first violation of their order; empty if there is none
 */
record NodeSample(
        String name, FleetNode.Position position, FleetNode.Sockets sockets, int messages, String violation) {}
