package dev.banyan.bench.live.fanout;

import dev.banyan.bench.live.Programs;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A system that takes part. */
public enum Contestant {
    /** Banyan's topics. */
    BANYAN("dev.banyan.bench.live.fanout.BanyanPeer", false, null),
    /** A durable topic of Banyan, which the publisher's node stores. */
    BANYAN_DURABLE("dev.banyan.bench.live.fanout.DurableBanyanPeer", false, null),
    /** Banyan's topics over TLS. */
    BANYAN_TLS("dev.banyan.bench.live.fanout.TlsBanyanPeer", false, null),
    /** A topic of Banyan over TLS whose messages are signed. */
    BANYAN_SIGNED("dev.banyan.bench.live.fanout.SignedBanyanPeer", false, null),
    /** A bare tree of sockets. */
    TCP_TREE("dev.banyan.bench.live.fanout.TcpTree", false, null),
    /** JGroups over TCP. */
    JGROUPS("dev.banyan.bench.live.peers.JGroupsPeer", true, null),
    /** NATS: a server in the middle, which the publisher's process runs. */
    NATS("dev.banyan.bench.live.peers.NatsPeer", true, "nats-server"),
    /** NATS JetStream with one replica in a file store. */
    NATS_JETSTREAM("dev.banyan.bench.live.peers.JetStreamPeer", true, "nats-server"),
    /** Aeron over UDP, one destination per subscriber. */
    AERON("dev.banyan.bench.live.peers.AeronPeer", true, null),
    /** The topics of Pekko's typed actors. */
    PEKKO("dev.banyan.bench.live.peers.PekkoPeer", true, null);

    private final String peerClass;
    private final boolean rival;
    private final @Nullable String program;

    Contestant(String peerClass, boolean rival, @Nullable String program) {
        this.peerClass = peerClass;
        this.rival = rival;
        this.program = program;
    }

    /** As it is written on the command line and in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether it is a system of its own that is built only with the Maven profile {@code peers}. */
    public boolean rival() {
        return rival;
    }

    /** Whether members find each other in whatever order they start. */
    boolean startsTogether() {
        return this == BANYAN || this == BANYAN_DURABLE || needsCertificates();
    }

    boolean needsCertificates() {
        return this == BANYAN_TLS || this == BANYAN_SIGNED;
    }

    /** When a stored message is acknowledged; empty for a system that stores none. */
    Optional<String> syncPolicy() {
        return switch (this) {
            case BANYAN_DURABLE -> Optional.of("one copy, acknowledged after it is synced to disk");
            case NATS_JETSTREAM ->
                Optional.of("one copy, acknowledged before it is synced to disk (the server's default)");
            default -> Optional.empty();
        };
    }

    String peerClass() {
        return peerClass;
    }

    /** What this machine or this build lacks for it, and how to get it; empty if it can take part. */
    Optional<String> obstacle() {
        if (Contestant.class.getClassLoader().getResource(peerClass.replace('.', '/') + ".class") == null) {
            return Optional.of("it is not built; run the benchmark with ./banyan, or build with mvn -Ppeers");
        }
        if (program != null && Programs.find(program).isEmpty()) {
            return Optional.of(
                    program + " is not on the PATH; install it (Debian, Ubuntu: apt-get install " + program + ")");
        }
        return Optional.empty();
    }

    /**
     * Returns the system with this label.
     *
     * @throws IllegalArgumentException if there is none of that name
     */
    public static Contestant of(String label) {
        return Arrays.stream(values())
                .filter(contestant -> contestant.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "--contestants must be chosen from " + labels() + ", was " + label));
    }

    private static String labels() {
        return List.of(values()).stream().map(Contestant::label).collect(Collectors.joining(", "));
    }
}
