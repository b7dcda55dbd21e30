package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.tree.actor.TreeBuilder;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.actor.TreePost;
import dev.banyan.tree.protocol.NodeId;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Sends the tree messages of one group. Between two core nodes, they travel over Pekko remoting, after any emulated
 * delay. Messages from or to an edge node travel over mail links.
 */
public final class ControlChannel implements TreePost {

    /** An ActorSystem and the references it resolved. */
    private record SystemWithRefs(
            NodeActors control, ConcurrentHashMap<NodeId, ActorRef<TreeBuilder.Command>> refs) {}

    private final String group;
    private final ToLongFunction<NodeId> delayNanos;
    private final ScheduledExecutorService delayTimer;
    private final int cachedRefsMax;
    private final EdgeChannel edges;
    private final Predicate<NodeId> isRefused;
    private volatile @Nullable SystemWithRefs activeSystem;
    private volatile boolean isCut;

    /**
     * Creates a channel that has no ActorSystem yet.
     *
     * @param delayNanos the emulated one-way delay to a node, for tests; 0 for none
     * @param delayTimer must have a single thread, so that messages with equal delays keep their order
     * @param cachedRefsMax the capacity of the cache of resolved references
     * @param isRefused selects the senders whose messages are dropped; must not block
     */
    public ControlChannel(
            String group,
            ToLongFunction<NodeId> delayNanos,
            ScheduledExecutorService delayTimer,
            int cachedRefsMax,
            EdgeChannel edges,
            Predicate<NodeId> isRefused) {
        this.group = group;
        this.delayNanos = delayNanos;
        this.delayTimer = delayTimer;
        this.cachedRefsMax = cachedRefsMax;
        this.edges = edges;
        this.isRefused = isRefused;
    }

    /** The group's access to mail links and seeds. */
    public EdgeChannel edges() {
        return edges;
    }

    /** Sends through this ActorSystem from now on. */
    public void setControlSystem(NodeActors control) {
        activeSystem = new SystemWithRefs(control, new ConcurrentHashMap<>());
    }

    @Override
    // Control messages are delivered at most once, so a failure needs no handling.
    @SuppressWarnings("FutureReturnValueIgnored")
    public void send(TreeMail mail) {
        if (mail.from().isEdge() || mail.to().isEdge()) {
            if (!isCut) {
                edges.send(mail);
            }
            return;
        }
        long nanos = delayNanos.applyAsLong(mail.to());
        if (nanos == 0) {
            sendOverRemoting(mail);
        } else if (!delayTimer.isShutdown()) {
            delayTimer.schedule(() -> sendOverRemoting(mail), nanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public boolean accepts(NodeId sender) {
        return !isRefused.test(sender);
    }

    /** Drops all outgoing messages from now on, so that peers see this node as dead. */
    public void cut() {
        isCut = true;
    }

    private void sendOverRemoting(TreeMail mail) {
        SystemWithRefs current = activeSystem;
        if (!isCut && current != null) {
            refOf(current, mail.to()).tell(mail);
        }
    }

    private ActorRef<TreeBuilder.Command> refOf(SystemWithRefs current, NodeId node) {
        if (current.refs().size() >= cachedRefsMax) {
            current.refs().clear();
        }
        NodeActors control = current.control();
        return current.refs()
                .computeIfAbsent(
                        node,
                        n -> control.resolve(
                                GroupAddress.treeBuilderPath(control.system().name(), group, n)));
    }
}
