package dev.banyan.overlay.group.mail;

import dev.banyan.overlay.group.membership.GroupMail;
import dev.banyan.overlay.group.membership.SeedLookup;
import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.seed.core.RememberedNetwork;
import dev.banyan.overlay.group.seed.core.SeedAddress;
import dev.banyan.overlay.group.seed.core.SeedCore;
import dev.banyan.overlay.group.seed.core.SeedFailure;
import dev.banyan.overlay.group.seed.core.SeedMessage;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.OfferedLink;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.pacing.Alarm;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries mail (control messages), and runs the {@link SeedCore}. Callable from any thread; the
 * state is confined to one event loop.
 */
public final class MailService {
    /**
     * The service's collaborators.
     *
     * @param node the node's name
     * @param linksMax maximum number of mail links
     * @param remember saves link addresses for the next start; must not block
     */
    public record Wiring(
            String node,
            LinkService links,
            int linksMax,
            SeedCore.Start start,
            SeedLookup seeds,
            Consumer<RememberedNetwork> remember,
            LongSupplier nanoClock) {}

    /**
     * The progress of an edge node in finding its groups.
     *
     * @param waitsFor describes what the node is waiting for; empty if it has been introduced to all its groups
     * @param refusal the reasons, if the node is waiting and every seed refuses it
     */
    public record Status(String waitsFor, Optional<String> refusal) {}

    private record Session(NodeId self, GroupMail.Inbox inbox) {}

    private static final Logger LOG = LoggerFactory.getLogger(MailService.class);

    /**
     * The interval between keep-alives. It is shorter than a mail link's idle timeout, but long enough that the link
     * counts as unused in between, so that a full pool can still evict it.
     */
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(18);

    /** The shortest interval between the lookups of an edge node that neither waits for a seed nor fails to reach one. */
    private static final Duration IDLE_LOOKUP_INTERVAL = Duration.ofMinutes(5);

    private final Wiring wiring;
    private final MailLinks links;
    private final SeedCore seedCore;
    private final DialBacks dialBacks;
    private final Alarm seedCoreTimer;
    private final Map<String, Session> sessions = new HashMap<>();

    /** When a keep-alive was last sent to each address of the latest {@link #keepOpen} call. */
    private final Map<String, Long> lastKeepAliveNanos = new HashMap<>();

    private @Nullable CompletableFuture<Void> latestLookup;
    private volatile boolean stopped;

    public MailService(Wiring wiring) {
        this.wiring = wiring;
        this.links = new MailLinks(wiring.links(), wiring.linksMax(), wiring.nanoClock(), new Incoming());
        this.dialBacks = new DialBacks(wiring.links(), links);
        this.seedCore = new SeedCore(wiring.start(), new SplittableRandom(), new SeedActions());
        wiring.links().setBehindNat(!seedCore.publicAddress().isEmpty());
        this.seedCoreTimer = new Alarm(links.loop(), wiring.nanoClock(), () -> tellSeedCore(seedCore::tick));
    }

    /**
     * Creates a group's access to the mail links and the seeds.
     *
     * @param linkAddresses looks up a core node's link address in the group's member table or the cluster; must not block
     */
    public GroupMail channel(String group, Function<NodeId, Optional<String>> linkAddresses) {
        return new Channel(group, linkAddresses);
    }

    /** Accepts or refuses a mail link that a peer has dialled. */
    public void offered(OfferedLink offered) {
        if (offered.hello().group().equals(LinkKind.Mail.DIAL_BACK)) {
            offered.refuse(LinkReason.OTHER, "the test is complete");
            links.later(() -> tellSeedCore(
                    now -> seedCore.dialledBack(now, offered.hello().from())));
        } else {
            links.later(() -> links.offered(offered));
        }
    }

    /** Keeps mail links to these addresses open, so that revocations can arrive. Call it every few seconds. */
    public void keepOpen(Set<String> addresses) {
        links.later(() -> tellSeedCore(now -> {
            lastKeepAliveNanos.keySet().retainAll(addresses);
            lastKeepAliveNanos.values().removeIf(sentNanos -> now - sentNanos >= KEEP_ALIVE_NANOS);
            for (String address : addresses) {
                if (lastKeepAliveNanos.putIfAbsent(address, now) == null) {
                    // No search for seeds uses the sequence number 0, so the response is ignored.
                    links.send(address, MailCodec.encode(new SeedMessage.Check(0)));
                }
            }
        }));
    }

    /** Returns the status; never completes if the node's event loops have stopped. */
    public CompletableFuture<Status> status() {
        CompletableFuture<Status> status = new CompletableFuture<>();
        links.later(() -> status.complete(
                new Status(seedCore.describeWait(wiring.nanoClock().getAsLong()), seedCore.refusal())));
        return status;
    }

    /** Tells the seed core that this edge node has started; see {@link SeedCore#started}. */
    public void edgeStarted() {
        links.later(() -> tellSeedCore(seedCore::started));
    }

    /** See {@link SeedCore#hasRespondingSeed}; never completes if the node's event loops have stopped. */
    public CompletableFuture<Boolean> hasRespondingSeed() {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        links.later(() -> result.complete(seedCore.hasRespondingSeed()));
        return result;
    }

    /** Stops sending, and cancels the timers, which would otherwise outlive the node on a shared event loop. */
    public void stop() {
        stopped = true;
        links.later(() -> {
            seedCoreTimer.cancel();
            links.stop();
        });
    }

    /** Runs an input with the current time, and reschedules the seed core's timer. Runs on the links' event loop. */
    private void tellSeedCore(LongConsumer input) {
        if (!stopped) {
            input.accept(wiring.nanoClock().getAsLong());
            seedCoreTimer.fireBy(seedCore.nextWakeNanos());
            lookUpSeeds(seedCore.isWaiting() ? SeedLookup.SEARCH_INTERVAL : IDLE_LOOKUP_INTERVAL);
        }
    }

    /** Passes an edge node's seeds to the seed core after each lookup. Lookups follow its activity, and need no timer. */
    @SuppressWarnings("ReferenceEquality") // each lookup has its own future
    private void lookUpSeeds(Duration interval) {
        if (stopped || wiring.start().cluster().isPresent()) {
            return;
        }
        CompletableFuture<Void> lookup = wiring.seeds().refresh(interval);
        if (lookup != latestLookup) {
            latestLookup = lookup;
            var _ = lookup.thenRun(() -> links.later(() -> {
                if (!stopped) {
                    seedCore.setSeeds(
                            wiring.nanoClock().getAsLong(),
                            wiring.seeds().current().targets());
                    seedCoreTimer.fireBy(seedCore.nextWakeNanos());
                }
            }));
        }
    }

    private final class Channel implements GroupMail {
        private final String group;
        private final Function<NodeId, Optional<String>> linkAddresses;
        private volatile boolean isCut;

        Channel(String group, Function<NodeId, Optional<String>> linkAddresses) {
            this.group = group;
            this.linkAddresses = linkAddresses;
        }

        @Override
        public void cut() {
            isCut = true;
        }

        @Override
        public void open(NodeId self, Inbox inbox) {
            links.later(() -> {
                sessions.put(group, new Session(self, inbox));
                if (!seedCore.publicAddress().isEmpty()) {
                    inbox.natTested(seedCore.publicAddress());
                }
                tellSeedCore(now -> seedCore.joined(now, group, self));
            });
        }

        @Override
        public void send(TreeMail mail) {
            if (isCut) {
                return;
            }
            MailCodec.Encoded frame = MailCodec.encode(group, mail);
            links.later(() -> {
                if (!stopped) {
                    links.send(mail.to(), () -> addressOf(mail.to()), frame);
                }
            });
        }

        private Optional<String> addressOf(NodeId node) {
            if (node.isEdge()) {
                return node.isDialable() ? Optional.of(node.displayAddress()) : Optional.empty();
            }
            return linkAddresses.apply(node).or(() -> seedCore.linkAddressOf(node));
        }

        @Override
        public void treeChanged(TreeEvent event) {
            boolean left = event instanceof TreeEvent.Left;
            // A root sees an event for every member, and none of those is relevant here.
            if (left
                    || event instanceof TreeEvent.ParentChanged
                    || event instanceof TreeEvent.RootChanged
                    || event instanceof TreeEvent.Orphaned) {
                links.later(() -> {
                    if (left) {
                        sessions.remove(group);
                    }
                    tellSeedCore(now -> seedCore.treeChanged(now, group, event));
                });
            }
        }

        @Override
        public void contactsChanged(List<NodeId> contacts) {
            links.later(() -> tellSeedCore(now -> seedCore.contactsChanged(now, group, contacts)));
        }
    }

    private final class Incoming implements MailLinks.Receiver {
        @Override
        public boolean received(Link link, int type, byte[] payload) throws IOException {
            NodeId from = link.peer();
            if (type == MailCodec.SEED) {
                SeedMessage message = MailCodec.decodeSeedMessage(payload);
                SeedCore.Endpoints endpoints = new SeedCore.Endpoints(link.localHost(), link.remoteHost());
                tellSeedCore(now -> seedCore.received(now, from, endpoints, message));
            } else if (type == MailCodec.TREE) {
                deliver(from, MailCodec.decodeEnvelope(payload));
            }
            return type == MailCodec.SEED || type == MailCodec.TREE;
        }

        private void deliver(NodeId peer, MailCodec.Envelope envelope) {
            Session session = sessions.get(envelope.group());
            if (session != null && session.self().incarnation() == envelope.toIncarnation() && tryAdmit(peer)) {
                NodeId from = new NodeId(peer.name(), envelope.fromIncarnation(), peer.address());
                session.inbox().mail(new TreeMail(from, session.self(), envelope.message()));
            }
        }

        /**
         * Whether to accept the peer's mail. A core node first admits an edge node, which may have used another seed.
         */
        private boolean tryAdmit(NodeId peer) {
            return !peer.isEdge()
                    || wiring.start()
                            .cluster()
                            .filter(cluster -> !cluster.hasEdges())
                            .flatMap(CoreCluster::admitEdge)
                            .isEmpty();
        }

        @Override
        public void connected(NodeId peer) {
            sessions.values().forEach(session -> session.inbox().connected(peer));
        }

        @Override
        public void unreachable(String address, LinkEnd end) {
            lookUpSeeds(SeedLookup.SEARCH_INTERVAL);
            if (end.reason() == LinkReason.CONNECTION_REFUSED) {
                tellSeedCore(now -> seedCore.unreachable(now, address, "connection refused", SeedFailure.DOWN));
            } else {
                SeedFailure failure = isIncompatibility(end.reason()) ? SeedFailure.REJECTED : SeedFailure.SLOW;
                tellSeedCore(now -> seedCore.unreachable(now, address, end.cause(), failure));
            }
        }
    }

    /** Whether a dial failed because of the configuration or version of either node. */
    static boolean isIncompatibility(LinkReason reason) {
        return switch (reason) {
            case VERSION_MISMATCH, BAD_HANDSHAKE, OTHER_CLUSTER, SELF -> true;
            default -> reason.isTrustFailure();
        };
    }

    private final class SeedActions implements SeedCore.Actions {
        @Override
        public void ask(SeedAddress seed, SeedMessage message) {
            MailCodec.Encoded frame = MailCodec.encode(message);
            String address = seed.address();
            seed.name()
                    .ifPresentOrElse(
                            name -> links.send(seedCore.nodeAt(name, address), () -> Optional.of(address), frame),
                            () -> links.send(address, frame));
        }

        @Override
        public void respond(NodeId to, SeedMessage message) {
            links.send(to, Optional::empty, MailCodec.encode(message));
        }

        @Override
        public void introduced(String group, List<NodeId> members) {
            Session session = sessions.get(group);
            if (session != null) {
                session.inbox().introduced(members);
            }
        }

        @Override
        public void dialBack(NodeId node) {
            dialBacks.dial(node);
        }

        @Override
        public void publicAddressChanged(String publicAddress) {
            wiring.links().setBehindNat(!publicAddress.isEmpty());
            sessions.values().forEach(session -> session.inbox().natTested(publicAddress));
        }

        @Override
        public void remember(RememberedNetwork network) {
            wiring.remember().accept(network);
        }

        @Override
        public void logInfo(String message) {
            LOG.info("node {} {}", wiring.node(), message);
        }

        @Override
        public void warn(String message) {
            LOG.warn("node {} {}", wiring.node(), message);
        }
    }
}
