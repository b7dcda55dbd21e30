package dev.banyan.bench.live.fanout;

/** As {@link TlsBanyanPeer}, but the subscribers accept only signed messages. */
public final class SignedBanyanPeer extends TlsBanyanPeer {
    @Override
    String restrictedTopics() {
        return ">"; // the pattern that matches every topic
    }
}
