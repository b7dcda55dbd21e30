package dev.banyan.server.doctor;

/**
 * What {@link Doctor} has to say about a node.
 *
 * @param check what it looked at: configuration, host, port, directory, disk, files, certificate, clock, seeds, node
 * @param problem whether the node cannot do its work as long as that is so; else it is good to know
 * @param text one line: what is wrong, with which value, what to do next
 */
public record Finding(String check, boolean problem, String text) {}
