package dev.banyan.bench.chaos.cluster;

import java.util.List;

/**
 * The network identity of a node.
 *
 * @param enter the runner for the host's network namespace; empty on loopback
 * @param linkPort a core node also uses the port 10 below it
 */
public record Host(List<String> enter, String address, int linkPort, int adminPort, int mirrorPort) {}
