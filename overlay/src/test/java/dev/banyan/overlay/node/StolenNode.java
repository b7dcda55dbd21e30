package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Group;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.net.link.emulation.FrameTap;
import dev.banyan.overlay.net.security.MessageSignatures;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.overlay.net.security.TestAuthority;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A group of real nodes with certificates, in which all traffic on the tree passes through the node {@link #THIEF}. A test can rewrite, drop, record and
 * inject the frames that this node sends. The other nodes are its neighbours.
 */
public final class StolenNode implements AutoCloseable {
    public static final String THIEF = "thief";
    public static final String GROUP = "g";

    /** The frame type of transfer messages. */
    public static final int TRANSFER = 17;

    /** The frame type of values, queries and responses. */
    public static final int STATE = 21;

    /** The frame type of routed packets. */
    public static final int PACKET = 22;

    private static final int RECORDED_MAX = 100_000;

    /** The thief's place in the tree. */
    public enum Place {
        /** All other nodes are its children. */
        ROOT,
        /** The first of the other nodes is its parent and the root; the rest are its children. */
        RELAY
    }

    /** A frame from the thief to its neighbour {@code to}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Sent(String to, int type, byte[] payload) {
        public Sent with(byte[] other) {
            return new Sent(to, type, other);
        }

        public boolean contains(String text) {
            return latin1().contains(text);
        }

        /** Replaces ASCII text. With text of the same length, the frame stays well-formed. */
        public Sent replace(String text, String other) {
            return with(latin1().replace(text, other).getBytes(StandardCharsets.ISO_8859_1));
        }

        private String latin1() {
            return new String(payload, StandardCharsets.ISO_8859_1);
        }
    }

    private final Path directory;
    private final BiFunction<String, OverlaySettings, OverlaySettings> settings;
    private final TestAuthority authority;
    private final FaultInjector faults = new FaultInjector();
    private final Nodes nodes;
    private final Nodes.Party party;
    private final List<String> names = new ArrayList<>();
    private final Map<String, FrameTap.Sink> links = new ConcurrentHashMap<>();
    private final Queue<Sent> recorded = new ArrayBlockingQueue<>(RECORDED_MAX);
    private volatile Function<Sent, List<Sent>> rewrite = List::of;

    /**
     * Starts the nodes, and waits until each has its place.
     *
     * @param others the honest nodes
     * @param settings changes the settings of the node with that name, including the thief
     */
    public StolenNode(
            Path directory,
            Place place,
            List<String> others,
            BiFunction<String, OverlaySettings, OverlaySettings> settings)
            throws Exception {
        this.directory = Files.createDirectories(directory);
        this.settings = settings;
        this.authority = new TestAuthority(directory, "ours");
        this.nodes = new Nodes(directory, faults::start);
        faults.tap(THIEF, this::opened);
        boolean started = false;
        try {
            if (place == Place.RELAY) {
                start(others.get(0), 1);
            }
            start(THIEF, 8);
            this.party = nodes.party(GROUP);
            for (String leaf : others.subList(place == Place.RELAY ? 1 : 0, others.size())) {
                add(leaf);
            }
            started = true;
        } finally {
            if (!started) {
                nodes.close();
            }
        }
    }

    private void start(String name, int fanOut) throws Exception {
        Map<String, Object> files = authority.issue(name);
        nodes.start(
                name,
                base -> settings.apply(
                        name,
                        Nodes.secured(base, files)
                                .with("banyan.tree.fan-out", fanOut)
                                .with("banyan.state-directory", stateDirectory(name))));
        if (!names.contains(name)) {
            names.add(name);
        }
    }

    /** Starts a child of the thief. It may be one that has been closed, which keeps its state directory. */
    public void add(String name) throws Exception {
        start(name, 0);
        party.add(name);
        party.awaitTreeOf(
                (int) names.stream().filter(one -> !node(one).isStopped()).count());
        assertThat(party.parents()).containsEntry(name, THIEF);
    }

    private FrameTap.Sink opened(String peer, FrameTap.Sink link) {
        links.put(peer, link);
        return (type, payload) -> {
            Sent frame = new Sent(peer, type, payload);
            recorded.offer(frame.with(payload.clone()));
            for (Sent out : rewrite.apply(frame)) {
                (out.to().equals(peer) ? link : links.get(out.to())).send(out.type(), out.payload());
            }
        };
    }

    /** Sends the function's result instead of each frame. It runs on the thief's event loop, and replaces the previous function. */
    public void rewrite(Function<Sent, List<Sent>> next) {
        rewrite = next;
    }

    /** Withholds the matching frames; see {@link #rewrite}. */
    public void drop(Predicate<Sent> which) {
        rewrite(frame -> which.test(frame) ? List.of() : List.of(frame));
    }

    /** Stops rewriting. */
    public void behave() {
        rewrite(List::of);
    }

    /** Sends a frame, which is neither rewritten nor recorded. */
    public void inject(Sent frame) {
        links.get(frame.to()).send(frame.type(), frame.payload());
    }

    /** The matching frames that the thief would have sent without rewriting, oldest first. */
    public List<Sent> recorded(Predicate<Sent> which) {
        return recorded.stream().filter(which).toList();
    }

    /** The thief's key and certificate. */
    public Signer signer() {
        return signatures(THIEF).tls().signer();
    }

    public MessageSignatures signatures(String name) {
        return node(name).signatures();
    }

    /** Revokes a node on these nodes only. If they include none of its neighbours, it stays in the tree. */
    public void revoke(String name, String... on) {
        Instant now = Instant.now();
        for (String one : on) {
            signatures(one).tls().trust().revoke(new Revocation(name, now, now, List.of(), List.of(), false));
        }
    }

    public OverlayNode node(String name) {
        return nodes.node(name);
    }

    public Group at(String name) {
        return party.at(name);
    }

    public Path stateDirectory(String name) {
        return directory.resolve(name + "-state");
    }

    public TestAuthority authority() {
        return authority;
    }

    /** Partitions and kills the nodes. */
    public FaultInjector faults() {
        return faults;
    }

    @Override
    public void close() {
        nodes.close();
    }
}
