package dev.banyan.bench.chaos.cluster;

import java.util.ArrayList;
import java.util.List;

/**
 * Where a node runs.
 *
 * @param enter the words in front of a command that runs in the host's network namespace; empty on loopback
 * @param linkPort a core node also uses the port 10 below it
 */
public record Host(List<String> enter, String address, int linkPort, int adminPort, int mirrorPort) {
    /** Returns the command line that runs a command on this host. */
    public List<String> run(List<String> command) {
        List<String> words = new ArrayList<>(enter);
        words.addAll(command);
        return words;
    }
}
