package dev.banyan.overlay.group.records;

import dev.banyan.overlay.group.Callbacks;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkListener;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.handshake.Hello;
import dev.banyan.overlay.net.security.CertificateNames;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Manages visits: short-lived links, opened only for {@link RecordService} to reconcile records. Thread-safe. */
public final class RecordVisits {
    /** The group name in the handshake of a visit; no real group can have this name. */
    private static final String VISIT_GROUP = "*records";

    private static final int OUTGOING_MAX = 32;
    private static final int QUEUED_MAX = 100_000;
    private static final int ACCEPTED_MAX = 128;

    /** Without this limit, a malicious node could occupy all slots and block the revocation of its certificate. */
    private static final int ACCEPTED_PER_PEER_MAX = 4;

    /** A visit is closed after this time. Any remaining records are exchanged in the next visit. */
    private static final Duration DURATION_MAX = Duration.ofSeconds(20);

    /**
     * The result of a visit.
     *
     * @param peer the node that accepted the visit, if any
     * @param busy whether the visit is worth retrying: this node's queue was full, or the handshake was refused as busy, timed out or broke off
     */
    public record Outcome(Optional<String> peer, boolean busy) {
        private static final Outcome NOT_DIALLED = new Outcome(Optional.empty(), false);
    }

    private record Visit(String address, CompletableFuture<Outcome> ended) {}

    private final LinkService links;

    // Guarded by this object.
    private final Queue<Visit> queued = new ArrayDeque<>();
    private final List<String> visitors = new ArrayList<>();
    private int outgoingVisits;

    public RecordVisits(LinkService links) {
        this.links = links;
    }

    static boolean isVisit(Link link) {
        return link.group().equals(VISIT_GROUP);
    }

    /** Whether a peer's handshake requests a visit. */
    public static boolean isVisit(Hello hello) {
        return hello.kind() instanceof LinkKind.Mail && hello.group().equals(VISIT_GROUP);
    }

    /** Accepts a visit, unless there are too many. */
    public void offered(OfferedLink offered) {
        String peer = CertificateNames.normalized(offered.hello().from().name());
        if (!tryAdmitVisitor(peer)) {
            offered.refuse(LinkReason.BUSY, "too many nodes are comparing records; retry later");
        } else {
            offered.accept(new VisitListener(_ -> releaseVisitor(peer)));
        }
    }

    private synchronized boolean tryAdmitVisitor(String peer) {
        return visitors.size() < ACCEPTED_MAX
                && Collections.frequency(visitors, peer) < ACCEPTED_PER_PEER_MAX
                && visitors.add(peer);
    }

    private synchronized void releaseVisitor(String peer) {
        visitors.remove(peer);
    }

    /** Reconciles records with the node at a link address. Completes normally when the attempt is over, whatever its result. */
    public CompletableFuture<Outcome> visit(String address) {
        Visit visit = new Visit(address, new CompletableFuture<>());
        synchronized (this) {
            if (queued.size() >= QUEUED_MAX) {
                return CompletableFuture.completedFuture(new Outcome(Optional.empty(), true));
            }
            queued.add(visit);
        }
        dialNext();
        return visit.ended();
    }

    private void dialNext() {
        Visit visit;
        synchronized (this) {
            visit = outgoingVisits < OUTGOING_MAX ? queued.poll() : null;
            if (visit == null) {
                return;
            }
            outgoingVisits++;
        }
        try {
            links.dial(
                    DataAddress.parse(visit.address()),
                    LinkKind.Mail.ANY_NODE,
                    VISIT_GROUP,
                    new LinkKind.Mail(),
                    new VisitListener(outcome -> ended(visit, outcome)));
        } catch (IllegalArgumentException | RejectedExecutionException e) {
            // A peer has reported an invalid address, or the node has stopped.
            ended(visit, Outcome.NOT_DIALLED);
        }
    }

    private void ended(Visit visit, Outcome outcome) {
        synchronized (this) {
            outgoingVisits--;
        }
        visit.ended().complete(outcome);
        // Dial on a pool thread. Otherwise, dials that fail immediately would recurse through the whole queue.
        Callbacks.POOL.execute(this::dialNext);
    }

    private static final class VisitListener implements LinkListener {
        private final Consumer<Outcome> onEnd;
        private Optional<String> peer = Optional.empty();
        private @Nullable Future<?> timeout;

        VisitListener(Consumer<Outcome> onEnd) {
            this.onEnd = onEnd;
        }

        @Override
        public void opened(Link link) {
            peer = Optional.of(link.peer().name());
            timeout =
                    link.loop().schedule(() -> link.close("timed out"), DURATION_MAX.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void received(Link link, Frame frame) {
            frame.release();
            link.countIgnoredMessage();
        }

        @Override
        public void closed(LinkEnd end) {
            if (timeout != null) {
                timeout.cancel(false);
            }
            boolean busy = switch (end.reason()) {
                case BUSY, TOO_MANY_CONNECTIONS, TOO_MANY_HANDSHAKES, HANDSHAKE_TIMEOUT, CONNECTION_LOST ->
                    peer.isEmpty();
                default -> false;
            };
            onEnd.accept(new Outcome(peer, busy));
        }
    }
}
