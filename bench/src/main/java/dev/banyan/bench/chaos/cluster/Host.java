package dev.banyan.bench.chaos.cluster;

import java.util.List;

/**
 * The network identity of a node.
 *
 * @param enter the command prefix that runs a program in the host's network namespace; empty on loopback
 * @param linkPort the port for links; a core node also uses {@code linkPort - 10} as its control port
 */
public record Host(List<String> enter, String address, int linkPort, int adminPort, int mirrorPort) {}
