package dev.banyan.bench.live.node;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Whose members are measured. */
public enum Contestant {
    /** A core node as {@code banyan node} runs it, with its admin API. */
    BANYAN(""),
    /** The same as an edge node. Its seed is one more process, a core node that is not measured. */
    EDGE(""),
    /** A Banyan node in an application that does nothing else. */
    EMBEDDED("dev.banyan.bench.live.node.EmbeddedMain"),
    /** A JGroups channel with the tcp.xml it comes with. */
    JGROUPS("dev.banyan.bench.live.peers.JGroupsMain"),
    /** A node of a Pekko cluster on which nothing runs. */
    PEKKO("dev.banyan.bench.live.node.PekkoMain");

    private final String mainClass;

    Contestant(String mainClass) {
        this.mainClass = mainClass;
    }

    /** As it is written on the command line and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What is run with a name and, but for the first member, the address of the first one; empty for Banyan's own command. */
    String mainClass() {
        return mainClass;
    }

    /** What this build lacks for it, and how to get it; empty if it can take part. */
    Optional<String> obstacle() {
        boolean built = mainClass.isEmpty()
                || Contestant.class.getClassLoader().getResource(mainClass.replace('.', '/') + ".class") != null;
        return built
                ? Optional.empty()
                : Optional.of("it is not built; run the benchmark with ./banyan, or build with mvn -Ppeers");
    }

    /**
     * Returns the system with this label.
     *
     * @throws IllegalArgumentException naming those there are
     */
    public static Contestant of(String label) {
        return Arrays.stream(values())
                .filter(contestant -> contestant.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--contestants must be chosen from "
                        + Arrays.stream(values()).map(Contestant::label).collect(Collectors.joining(", ")) + ", was "
                        + label));
    }
}
