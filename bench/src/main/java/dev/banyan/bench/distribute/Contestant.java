package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Contestants;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** A file distribution system that {@code bench distribute} can measure. */
@SuppressWarnings("ImmutableEnumChecker") // the factories are constructor references
public enum Contestant {
    /** Embedded Banyan nodes, all of them core nodes. */
    BANYAN(GroupCrew::new),
    /** Like {@link #BANYAN}, but the recipients are edge nodes, which join through the source, a core node. */
    EDGE(GroupCrew::new),
    /** Like {@link #EDGE}, with TLS and signed transfers, which is the recommended set-up. */
    EDGE_TLS(GroupCrew::new),
    /** Standalone nodes from {@code init} and {@code join}, with TLS and default settings. Each run has new nodes. */
    INSTALLED(InstalledCrew::new),
    /** Like {@link #INSTALLED}, but with the build of Banyan that {@code --baseline} names. */
    BASELINE(InstalledCrew::new),
    /** Plain sockets. Each recipient writes to its disk and forwards to the next. */
    CHAIN(PipeCrew::new),
    /** Like {@link #CHAIN}, but each recipient also computes the SHA-256, as verification would require. */
    HASHING_CHAIN(PipeCrew::new),
    /** The source sends a copy to every recipient at once. */
    STAR(PipeCrew::new),
    /** BitTorrent with aria2. */
    ARIA2(SwarmCrew::new),
    /** BitTorrent with libtorrent. */
    LIBTORRENT(SwarmCrew::new);

    private final BiFunction<Contestant, Crew.Testbed, Crew<?>> crewFactory;

    Contestant(BiFunction<Contestant, Crew.Testbed, Crew<?>> crewFactory) {
        this.crewFactory = crewFactory;
    }

    /** Starts a source and this many recipients. */
    Crew<?> start(Crew.Testbed testbed, int recipients) {
        return crewFactory.apply(this, testbed).start(recipients);
    }

    /** Returns the default contestants. A BitTorrent client is among them only if it is installed. */
    public static List<Contestant> defaults() {
        List<Contestant> contestants = new ArrayList<>(List.of(BANYAN, CHAIN, STAR));
        Stream.of(ARIA2, LIBTORRENT).filter(SwarmHost::isInstalled).forEach(contestants::add);
        return contestants;
    }

    /** Returns a message that says which program is missing and how to install it; empty if the system can run. */
    Optional<String> missingProgram() {
        String missing = switch (this) {
            case ARIA2 -> "aria2c is not on the PATH; install it (Debian, Ubuntu: apt-get install aria2)";
            case LIBTORRENT ->
                "/usr/bin/python3 cannot import it; install it (Debian, Ubuntu: apt-get install python3-libtorrent)";
            default -> "";
        };
        return missing.isEmpty() || SwarmHost.isInstalled(this) ? Optional.empty() : Optional.of(missing);
    }

    /** Whether the contestant's processes are {@code banyan node} commands. */
    public boolean isStandalone() {
        return this == INSTALLED || this == BASELINE;
    }

    /** Whether the contestant's processes embed Banyan nodes. */
    public boolean isEmbedded() {
        return this == BANYAN || this == EDGE || this == EDGE_TLS;
    }

    /** Whether {@code --kill} applies to this contestant. */
    public boolean supportsKills() {
        return this == BANYAN || this == EDGE;
    }

    /** The name on the command line and in reports. */
    public String label() {
        return Contestants.label(this);
    }

    /** Returns the system with this label, or throws an {@link IllegalArgumentException}. */
    public static Contestant of(String label) {
        return Contestants.parse(Contestant.class, label);
    }
}
