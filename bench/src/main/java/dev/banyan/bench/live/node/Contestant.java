package dev.banyan.bench.live.node;

import dev.banyan.bench.harness.Contestants;
import java.util.Optional;

/** A system whose processes {@code bench node} measures. */
public enum Contestant {
    /** A core node as {@code banyan node} runs it, with its admin API. */
    BANYAN(""),
    /** Like {@link #BANYAN}, but an edge node. Its seed is an additional core node, which is not measured. */
    EDGE(""),
    /** A Banyan node in an application that does nothing else. */
    EMBEDDED("dev.banyan.bench.live.node.EmbeddedMain"),
    /** A JGroups channel with the bundled tcp.xml. */
    JGROUPS("dev.banyan.bench.live.peers.JGroupsMain"),
    /** An idle Pekko Cluster node. */
    PEKKO("dev.banyan.bench.live.node.PekkoMain");

    private final String mainClass;

    Contestant(String mainClass) {
        this.mainClass = mainClass;
    }

    /** Returns the name on the command line and in reports. */
    public String label() {
        return Contestants.label(this);
    }

    /** Returns the main class of the program that embeds the measured library; empty for {@code banyan node}. */
    String mainClass() {
        return mainClass;
    }

    /** Returns why this contestant cannot run, and the remedy; empty if it can. */
    Optional<String> unavailableReason() {
        return mainClass.isEmpty() ? Optional.empty() : Contestants.problemIfMissing(mainClass);
    }

    /** Returns the system with this label, or throws an {@link IllegalArgumentException}. */
    public static Contestant of(String label) {
        return Contestants.parse(Contestant.class, label);
    }
}
