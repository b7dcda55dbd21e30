package dev.banyan.bench.live.fanout;

import dev.banyan.bench.harness.Contestants;
import dev.banyan.bench.harness.Programs;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A measured system. Its {@link Peer} is loaded by name, because some are built only with the Maven profile {@code peers}. */
public enum Contestant {
    /** Banyan's topics. */
    BANYAN("dev.banyan.bench.live.fanout.BanyanPeer", false, null),
    /** A durable topic of Banyan, which the publisher's node stores. */
    BANYAN_DURABLE("dev.banyan.bench.live.fanout.DurableBanyanPeer", false, null),
    /** Banyan's topics over TLS. */
    BANYAN_TLS("dev.banyan.bench.live.fanout.TlsBanyanPeer", false, null),
    /** A topic of Banyan over TLS whose messages are signed. */
    BANYAN_SIGNED("dev.banyan.bench.live.fanout.SignedBanyanPeer", false, null),
    /** A minimal tree of TCP sockets. */
    TCP_TREE("dev.banyan.bench.live.fanout.TcpTree", false, null),
    /** JGroups over TCP. */
    JGROUPS("dev.banyan.bench.live.peers.JGroupsPeer", true, null),
    /** NATS, with a server that the publisher's worker starts. */
    NATS("dev.banyan.bench.live.peers.NatsPeer", true, "nats-server"),
    /** NATS JetStream with one replica in a file store. */
    NATS_JETSTREAM("dev.banyan.bench.live.peers.JetStreamPeer", true, "nats-server"),
    /** Aeron over UDP, one destination per subscriber. */
    AERON("dev.banyan.bench.live.peers.AeronPeer", true, null),
    /** The topics of Pekko's typed actors. */
    PEKKO("dev.banyan.bench.live.peers.PekkoPeer", true, null);

    private final String peerClass;
    private final boolean thirdParty;
    private final @Nullable String requiredProgram;

    Contestant(String peerClass, boolean thirdParty, @Nullable String requiredProgram) {
        this.peerClass = peerClass;
        this.thirdParty = thirdParty;
        this.requiredProgram = requiredProgram;
    }

    /** Returns the name on the command line and in reports. */
    public String label() {
        return Contestants.label(this);
    }

    /** Returns whether this contestant is a third-party system. */
    public boolean thirdParty() {
        return thirdParty;
    }

    /** Returns whether the subscribers can start before the publisher is open. */
    boolean opensConcurrently() {
        return this == BANYAN || this == BANYAN_DURABLE || needsCertificates();
    }

    boolean needsCertificates() {
        return this == BANYAN_TLS || this == BANYAN_SIGNED;
    }

    /** Describes when a stored message is acknowledged; empty for a system that stores none. */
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

    /** Returns why this contestant cannot run, and the remedy; empty if it can. */
    Optional<String> unavailableReason() {
        return Contestants.problemIfMissing(peerClass)
                .or(() -> Optional.ofNullable(requiredProgram)
                        .filter(name -> Programs.find(name).isEmpty())
                        .map(name -> name + " is not on the PATH; install it (Debian, Ubuntu: apt-get install " + name
                                + ")"));
    }

    /** Returns the system with this label, or throws an {@link IllegalArgumentException}. */
    public static Contestant of(String label) {
        return Contestants.parse(Contestant.class, label);
    }
}
