package dev.banyan.bench.distribute;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Who distributes the file. */
public enum Contestant {
    /** Core nodes. */
    BANYAN("banyan"),
    /** Edge nodes as recipients; the source is the core node that they join through. */
    EDGE("edge"),
    /** The same with TLS and signed transfers, which is the recommended set-up. */
    EDGE_TLS("edge-tls"),
    /** Standalone nodes from {@code init} and {@code join}, with TLS and default settings. They are new in each run. */
    INSTALLED("installed"),
    /** The same with another build. */
    BASELINE("baseline"),
    /** Each receives from the one before and writes to its disk and to the next: pipes. */
    CHAIN("chain"),
    /** The same, but each also digests what it receives, as whoever checks a copy must. */
    HASHING_CHAIN("hashing-chain"),
    /** The source sends to all at once. */
    STAR("star"),
    /** BitTorrent peers, which exchange pieces as each sees fit. */
    ARIA2("aria2"),
    /** The same with libtorrent. */
    LIBTORRENT("libtorrent");

    private final String label;

    Contestant(String label) {
        this.label = label;
    }

    /** Those that take part unless others are asked for: what this machine has. */
    public static List<Contestant> usual() {
        List<Contestant> usual = new ArrayList<>(List.of(BANYAN, CHAIN, STAR));
        Stream.of(ARIA2, LIBTORRENT).filter(SwarmPart::isInstalled).forEach(usual::add);
        return usual;
    }

    /** Whether its processes are {@code banyan node} commands. */
    public boolean isStandalone() {
        return this == INSTALLED || this == BASELINE;
    }

    /** Whether its processes embed Banyan nodes. */
    public boolean isBanyan() {
        return this == BANYAN || this == EDGE || this == EDGE_TLS;
    }

    /** Whether {@code --kill} applies to it. */
    public boolean runsWithKills() {
        return this == BANYAN || this == EDGE;
    }

    /** The name on the command line and in reports. */
    public String label() {
        return label;
    }

    /**
     * Returns the system with this label.
     *
     * @throws IllegalArgumentException naming those there are
     */
    public static Contestant of(String label) {
        return choose(List.of(values()), Contestant::label, label);
    }

    static <T> T choose(List<T> all, Function<T, String> labelOf, String label) {
        return all.stream()
                .filter(contestant -> labelOf.apply(contestant).equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--contestants must be chosen from "
                        + all.stream().map(labelOf).collect(Collectors.joining(", ")) + ", was "
                        + label));
    }
}
