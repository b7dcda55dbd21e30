package dev.banyan.tree.attach;

import dev.banyan.tree.attach.Children.Child;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Sends the root heartbeat and the ancestor path down the tree, on the root and on every forwarding node. The root also
 * names its successor, and polls its contacts for other roots, so that separate trees merge quickly.
 */
final class RootDuty {
    /**
     * The time between two polls for other roots. It limits how long two trees of a group remain unaware of each other.
     */
    private static final Duration ROOT_POLL_INTERVAL = Duration.ofSeconds(2);

    private final AttachContext context;
    private final Place place;
    private final Children children;
    private final SubtreeMembers roster;
    private long nextHeartbeatNanos = Long.MAX_VALUE;
    private long nextPollNanos = Long.MAX_VALUE;
    private long heartbeatNumber;
    private int pollIndex;
    private @Nullable NodeId extraPollTarget;
    private List<NodeId> contacts = List.of();

    RootDuty(AttachContext context, Place place, Children children, SubtreeMembers roster) {
        this.context = context;
        this.place = place;
        this.children = children;
        this.roster = roster;
    }

    /** Sets the known members of the group. If there are more than before, the root polls at once. */
    void contacts(List<NodeId> oldestFirst) {
        boolean hasGrown = oldestFirst.size() > contacts.size();
        contacts = oldestFirst;
        if (place.isRoot() && hasGrown) {
            nextPollNanos = context.now();
        }
    }

    List<NodeId> contacts() {
        return contacts;
    }

    /** Returns the group's oldest member other than this node. */
    Optional<NodeId> rendezvous() {
        return contacts.stream()
                .filter(contact -> !contact.equals(context.id()))
                .findFirst();
    }

    /** Starts the heartbeats and polls when this node becomes the root. */
    void start() {
        heartbeatNumber = Math.max(heartbeatNumber, place.beaconNumber());
        nextHeartbeatNanos = context.now();
        nextPollNanos = context.now();
    }

    /** Makes the next call of {@link #tick} send a heartbeat, if this node is the root. */
    void makeHeartbeatDue() {
        nextHeartbeatNanos = context.now();
    }

    void stop() {
        nextHeartbeatNanos = Long.MAX_VALUE;
        nextPollNanos = Long.MAX_VALUE;
    }

    void tick() {
        if (!place.isRoot()) {
            return;
        }
        if (context.now() >= nextHeartbeatNanos) {
            nextHeartbeatNanos = context.now() + place.beaconIntervalNanos();
            refreshSuccessor();
            passOnHeartbeat(new AttachMessage.RootHeartbeat(++heartbeatNumber, 0, 0), place.idleIntervalNanos());
        }
        if (context.now() >= nextPollNanos) {
            nextPollNanos = context.now() + context.jittered(ROOT_POLL_INTERVAL.toNanos());
            pollForOtherRoots();
        }
    }

    long nextWakeNanos() {
        return place.isRoot() ? Math.min(nextHeartbeatNanos, nextPollNanos) : Long.MAX_VALUE;
    }

    void sendToChildren(AttachMessage message) {
        for (Child child : children.all()) {
            context.sendOnLink(child.id(), message);
        }
    }

    /**
     * Sends a heartbeat to the children for which one is due. A child whose link has a longer interval than this node's
     * receives only some of the heartbeats.
     *
     * @param intervalNanos the interval at which this node creates or receives heartbeats; 0 at the full rate
     */
    void passOnHeartbeat(AttachMessage.RootHeartbeat heartbeat, long intervalNanos) {
        for (Child child : children.all()) {
            long childIntervalNanos = child.pace.intervalNanos();
            if (childIntervalNanos <= intervalNanos
                    || child.heartbeatAtNanos <= context.now() + intervalNanos / 2 - childIntervalNanos) {
                child.heartbeatAtNanos = context.now();
                context.sendOnLink(child.id(), heartbeat);
            }
        }
    }

    /** Makes the next heartbeat go to all children, whatever their rates. */
    void markAllChildrenDue() {
        children.all().forEach(child -> child.heartbeatAtNanos = Long.MIN_VALUE);
    }

    /** Sends a new child the ancestor path, if a root is known, and the latest heartbeat, if this node is attached. */
    void greetChild(NodeId child) {

        if (place.root() != null) {
            context.sendOnLink(child, ancestorPath(place.root()));
        }
        if (place.isAttached()) {
            long current = place.isRoot() ? heartbeatNumber : place.beaconNumber();
            long ageNanos = place.isRoot() ? 0 : place.beaconAge();
            context.sendOnLink(
                    child, new AttachMessage.RootHeartbeat(Math.max(0, current), place.delayNanos(), ageNanos));
        }
    }

    void passOnAncestorPath() {
        Member root = place.root();
        if (root != null) {
            sendToChildren(ancestorPath(root));
            // If the root has changed, a child counts as detached until it receives a heartbeat of the new root.
            markAllChildrenDue();
        }
    }

    private AttachMessage.AncestorPath ancestorPath(Member root) {
        List<NodeId> path = new ArrayList<>(place.pathToParent());
        path.add(context.id());
        return new AttachMessage.AncestorPath(root, Optional.ofNullable(place.successor()), path);
    }

    /** Chooses the successor and, if it has changed, sends the ancestor path again. */
    void refreshSuccessor() {
        @Nullable Member best = roster.highestRanked().orElse(null);
        @Nullable Member successor = place.successor();
        boolean same = best == null
                ? successor == null
                : successor != null && best.id().equals(successor.id());
        if (!same) {
            place.successor(best);
            passOnAncestorPath();
        }
    }

    /**
     * Asks up to three members which root they follow: the member given to {@link #addToNextPoll}, the oldest contact other
     * than this node, and one more contact in round-robin order. Members that are already in this node's tree are not
     * asked.
     */
    private void pollForOtherRoots() {
        if (extraPollTarget != null && !roster.contains(extraPollTarget)) {
            askForRoot(extraPollTarget);
        }
        extraPollTarget = null;
        Optional<NodeId> rendezvous = rendezvous().filter(r -> !roster.contains(r));
        rendezvous.ifPresent(this::askForRoot);
        for (int i = 0; i < contacts.size(); i++) {
            NodeId contact = contacts.get(Math.floorMod(pollIndex++, contacts.size()));
            boolean outsider = !contact.equals(context.id()) && !roster.contains(contact);
            if (outsider && !Optional.of(contact).equals(rendezvous)) {
                askForRoot(contact);
                return;
            }
        }
    }

    void addToNextPoll(NodeId member) {
        extraPollTarget = member;
    }

    /** Tells the member that this node is a root, and asks which root the member follows. */
    void askForRoot(NodeId to) {
        context.send(to, new AttachMessage.RootProbe(context.self));
    }

    /** Schedules an early poll at the root, because a lost child may become the root of a separate tree. */
    void pollSoon() {
        if (place.isRoot()) {
            nextPollNanos = Math.min(
                    nextPollNanos,
                    context.now() + context.settings.requestTimeout().toNanos());
        }
    }
}
