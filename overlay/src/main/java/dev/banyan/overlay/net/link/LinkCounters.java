package dev.banyan.overlay.net.link;

import dev.banyan.overlay.net.link.frame.LinkReason;
import io.netty.channel.Channel;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** Statistics of one node's links since it started. Readable from any thread, but not an atomic snapshot. */
public final class LinkCounters {
    /**
     * The bytes transferred over all links with one peer.
     *
     * @param bytesSent frame bytes accepted by the kernel, including headers and excluding TLS overhead
     * @param bytesReceived bytes read from sockets, including handshakes and TLS overhead
     */
    public record PeerBytes(long bytesSent, long bytesReceived) {}

    private final Map<LinkReason, LongAdder> ends = new EnumMap<>(LinkReason.class);
    private final LongAdder accepted = new LongAdder();
    private final LongAdder opened = new LongAdder();
    private final LongAdder bytesReceived = new LongAdder();
    private final LongAdder treeBytesSent = new LongAdder();
    private final LongAdder bulkBytesSent = new LongAdder();
    private final LongAdder ignoredMessages = new LongAdder();
    private final AtomicInteger sockets = new AtomicInteger();
    private final AtomicInteger peakSockets = new AtomicInteger();
    private final AtomicInteger lanLinks = new AtomicInteger();
    private final AtomicInteger nonLanLinks = new AtomicInteger();
    private final LoopStalls stalls = new LoopStalls();
    private final PeerCounters peers;

    /**
     * @param peersMax the number of counted peers above which disconnected ones are evicted; see {@link PeerCounters}
     */
    LinkCounters(int peersMax) {
        peers = new PeerCounters(peersMax);
        for (LinkReason reason : LinkReason.values()) {
            ends.put(reason, new LongAdder());
        }
    }

    /** The number of links and connections, dialled or accepted, that were refused or ended for this reason. */
    public long ended(LinkReason reason) {
        return adder(reason).sum();
    }

    /** All reasons that occurred, with their counts, in the order of {@link LinkReason}. */
    public Map<LinkReason, Long> ended() {
        Map<LinkReason, Long> result = new EnumMap<>(LinkReason.class);
        ends.forEach((reason, adder) -> {
            long count = adder.sum();
            if (count > 0) {
                result.put(reason, count);
            }
        });
        return result;
    }

    /** Links that this node ended because the peer broke the protocol. */
    public long protocolErrors() {
        return countEndsMatching(LinkReason::isPeerAtFault);
    }

    /** Connections that ended because one end did not trust the other, or only one end uses TLS. */
    public long distrusted() {
        return countEndsMatching(LinkReason::isTrustFailure);
    }

    private long countEndsMatching(Predicate<LinkReason> kind) {
        return ends.entrySet().stream()
                .filter(end -> kind.test(end.getKey()))
                .mapToLong(end -> end.getValue().sum())
                .sum();
    }

    /** The statistics of the periods in which the links' event loops ran their timers late. */
    public LoopStalls stalls() {
        return stalls;
    }

    /** The sockets that are open now, in any state, including the listening one. */
    public int sockets() {
        return sockets.get();
    }

    /** The highest value of {@link #sockets} since the start. */
    public int peakSockets() {
        return peakSockets.get();
    }

    /** Counts a socket until it is closed. The channel must be registered with an event loop. */
    void countSocket(Channel channel) {
        socketOpened();
        decrementOnClose(channel);
    }

    void socketOpened() {
        peakSockets.accumulateAndGet(sockets.incrementAndGet(), Math::max);
    }

    /**
     * Undoes {@link #socketOpened} when the channel closes. The channel must be registered with an event loop.
     */
    void decrementOnClose(Channel channel) {
        channel.closeFuture().addListener(_ -> sockets.decrementAndGet());
    }

    /**
     * Whether there are open tree links, and all of them stay within this node's LAN. A link is classified by the
     * round-trip time that the kernel reports, so the result is false on systems that report none.
     */
    public boolean hasOnlyLanNeighbours() {
        return lanLinks.get() > 0 && nonLanLinks.get() == 0;
    }

    /** Counts a tree link until its socket is closed. */
    void countTreeLink(Channel channel, boolean isOnLan) {
        AtomicInteger links = isOnLan ? lanLinks : nonLanLinks;
        links.incrementAndGet();
        channel.closeFuture().addListener(_ -> links.decrementAndGet());
    }

    /** The number of incoming connections since the start. */
    public long connectionsAccepted() {
        return accepted.sum();
    }

    /** The number of links that were established, both outgoing and incoming. */
    public long linksOpened() {
        return opened.sum();
    }

    /** Bytes read from sockets, including handshakes. */
    public long bytesReceived() {
        return bytesReceived.sum();
    }

    /** Frame bytes, including headers, that the kernel accepted on all links other than bulk links. */
    public long treeBytesSent() {
        return treeBytesSent.sum();
    }

    /** Frame bytes, including headers, that the kernel accepted on bulk links. */
    public long bulkBytesSent() {
        return bulkBytesSent.sum();
    }

    /** Received messages that were ignored because this release does not know their type. */
    public long messagesIgnored() {
        return ignoredMessages.sum();
    }

    /** The byte counts by peer name, over all links and restarts of that peer. Disconnected peers may be evicted. */
    public SortedMap<String, PeerBytes> peers() {
        return peers.snapshot();
    }

    PeerCounters peerCounters() {
        return peers;
    }

    void countEnd(LinkReason reason) {
        adder(reason).increment();
    }

    void countAccepted() {
        accepted.increment();
    }

    void countOpened() {
        opened.increment();
    }

    void countReceived(int bytes) {
        bytesReceived.add(bytes);
    }

    void countBytesSent(boolean bulk, long bytes) {
        (bulk ? bulkBytesSent : treeBytesSent).add(bytes);
    }

    void countIgnored() {
        ignoredMessages.increment();
    }

    private LongAdder adder(LinkReason reason) {
        LongAdder adder = ends.get(reason);
        if (adder == null) {
            throw new IllegalStateException("no counter for " + reason);
        }
        return adder;
    }
}
