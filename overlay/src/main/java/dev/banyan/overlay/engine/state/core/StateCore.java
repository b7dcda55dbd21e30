package dev.banyan.overlay.engine.state.core;

import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Replicates one group's state tables and routes its queries, on one member. Dispatches each input to the class that handles it.
 *
 * <p>A pure, single-threaded state machine whose outputs are calls of {@link StateActions}. {@code now} is monotonic, in nanoseconds.
 */
public final class StateCore {
    /** The table in which members register. It has its own memory budget, so that applications cannot displace members. */
    public static final String MEMBER_TABLE = "banyan.members";

    private final TreeMap<Integer, Neighbour> neighbours = new TreeMap<>();
    private final DepartureDetector detector = new DepartureDetector();
    private final Replica replica;
    private final OwnEntries ownEntries;
    private final UpdateSender sender;
    private final Reconciler reconciler;
    private final Departures departures;
    private final UpdateReceiver receiver;
    private final QueryRouter queries;

    public StateCore(
            NodeId self, StateSettings settings, StateActions actions, MemberTableListener memberTableListener) {
        String name = self.name();
        StateSignatures signatures = actions.signatures().orElse(null);
        boolean signs = signatures != null;
        Collection<Neighbour> allNeighbours = neighbours.values();
        // Fill only half of a message, because the encoded sizes of keys are only estimated.
        int batchBytes = settings.messageBytesMax() / 2;
        this.replica = new Replica(
                name, settings.totalBytesMax(), signs, actions, memberTableListener, allNeighbours, detector);
        this.ownEntries = new OwnEntries(self, replica, memberTableListener, signatures);
        this.sender = new UpdateSender(replica, ownEntries, allNeighbours, batchBytes, actions);
        this.reconciler = new Reconciler(replica, sender, allNeighbours, batchBytes, actions);
        this.departures =
                new Departures(self, settings.grace().toMillis(), signs, replica, ownEntries, reconciler, detector);
        this.receiver = new UpdateReceiver(name, replica, ownEntries, departures, reconciler, actions, signatures);
        this.queries = new QueryRouter(name, allNeighbours, batchBytes, actions);
    }

    /** Sets whether this node is short of CPU time. */
    public void cpuStarved(boolean starved) {
        sender.setCpuStarved(starved);
        detector.setCpuStarved(starved);
    }

    /** Returns the router, through which the host sends this node's queries and responses. */
    public QueryRouter queries() {
        return queries;
    }

    /**
     * Writes this node's value in a table.
     *
     * @param writtenMillis the time of the write, since the Unix epoch
     * @param value empty to remove it
     * @return the reason for a refusal, if the memory limit leaves no room
     */
    public Optional<String> put(long now, String table, long writtenMillis, Optional<Value> value) {
        Optional<String> refusal = ownEntries.put(now, table, writtenMillis, value);
        sender.flush(now);
        return refusal;
    }

    /** Sends pending changes without the usual pause between batches, because the links are about to close. */
    public void flushNow(long now) {
        sender.flushWithoutPause(now);
    }

    /** Visits the entry of each live member in the member table. Scans the entries of all tables. */
    public void forEachMember(Consumer<Entry> visitor) {
        replica.entries.forEachByBucket(entry -> {
            if (entry.isOfMemberTable() && isLiveValue(entry)) {
                visitor.accept(entry);
            }
        });
    }

    /**
     * Whether the member table says that this incarnation or a later one has left or failed; false without an entry.
     */
    public boolean hasDeparted(NodeId member) {
        Entry entry = replica.entries.get(member.name(), MEMBER_TABLE);
        return entry != null && entry.life() >= member.incarnation() && !isLiveValue(entry);
    }

    private boolean isLiveValue(Entry entry) {
        return entry.value().isPresent() && replica.isAlive(entry);
    }

    /** Whether the member table has an entry of this incarnation or a later one. */
    public boolean hasEntryOf(NodeId member) {
        Entry entry = replica.entries.get(member.name(), MEMBER_TABLE);
        return entry != null && entry.life() >= member.incarnation();
    }

    /** An owner's value in a table, whether or not the owner is still a member. */
    public Optional<Value> valueOf(String owner, String table) {
        return Optional.ofNullable(replica.entries.get(owner, table)).flatMap(Entry::value);
    }

    List<Entry> entriesOf(String owner) {
        return replica.entries.ofOwner(owner);
    }

    /**
     * Accepts the result of {@link StateSignatures#verify}.
     *
     * @param valid for each entry, whether its owner has signed it with a certificate that this node accepts
     */
    public void verified(long now, List<Boolean> valid) {
        Objects.requireNonNull(receiver.verifier).verified(now, valid);
        sender.flush(now);
    }

    /** Signs this node's entries again, with its new certificate. */
    public void certificateChanged(long now) {
        ownEntries.rewriteAll(now);
        sender.flush(now);
    }

    /** The other owners whose signatures this node relies on. Scans the entries of all tables. */
    public Set<Author> authors() {
        return replica.otherAuthors();
    }

    /**
     * The trusted CAs or the revocations have changed. Entries that this node has rejected may be valid now.
     *
     * @param distrusted the {@link #authors} that are no longer accepted; their entries are dropped, so that their
     *     versions cannot override valid entries
     */
    public void trustChanged(long now, Set<Author> distrusted) {
        boolean hasRejected = receiver.verifier != null && receiver.verifier.takeRejection();
        if (replica.distrust(now, distrusted) || hasRejected) {
            reconciler.scheduleComparison(now);
        }
    }

    public void linkOpened(long now, int link, boolean isParent) {
        Neighbour neighbour = new Neighbour(link, isParent, now);
        neighbours.put(link, neighbour);
        reconciler.startComparison(neighbour);
    }

    public void linkClosed(long now, int link) {
        Neighbour closed = neighbours.remove(link);
        if (closed != null && receiver.verifier != null) {
            receiver.verifier.linkClosed(closed);
        }
        queries.linkClosed(now, link);
    }

    /**
     * Reports that this node has become, or ceased to be, the root. If it has become the root, {@code members} is its
     * roster.
     */
    public void rootChanged(long now, boolean isRoot, List<NodeId> members) {
        if (isRoot) {
            departures.becameRoot(now, members);
            sender.flush(now);
        } else {
            detector.ceasedToBeRoot();
        }
    }

    /** On the root: members have entered the roster, the list of the members in the tree. */
    public void attached(long now, List<NodeId> members) {
        departures.attached(now, members);
        sender.flush(now);
    }

    /** On the root: a member has left the roster, perhaps only to change its parent. */
    public void detached(long now, NodeId member) {
        departures.detached(now, member);
    }

    public void received(long now, int link, StateMessage message) {
        Neighbour from = neighbours.get(link);
        if (from != null) {
            switch (message) {
                case StateMessage.Whole whole -> reconciler.received(from, whole);
                case StateMessage.Buckets buckets -> reconciler.received(from, buckets);
                case StateMessage.Versions versions -> reconciler.received(from, versions);
                case StateMessage.Wanted wanted -> reconciler.received(from, wanted);
                case StateMessage.Changes changes -> receiver.received(now, from, changes);
                case StateMessage.Taken _ -> sender.onBatchAcknowledged(from);
                case StateMessage.Asked asked -> queries.route(now, asked, from);
                case StateMessage.Answers answers -> queries.responsesReceived(now, from.link, answers);
            }
            sender.flush(now);
        }
    }

    /** When the core needs a {@link #tick} at the latest, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        long next = Math.min(replica.nextWakeNanos(), departures.nextWakeNanos());
        next = Math.min(next, Math.min(reconciler.nextWakeNanos(), queries.nextWakeNanos()));
        return Math.min(next, sender.nextWakeNanos());
    }

    /** Runs the timers that are due. May be called early. */
    public void tick(long now) {
        replica.expire(now, ownEntries::onTombstoneExpired);
        departures.refuteIfDue(now);
        reconciler.tick(now);
        replica.trimDiscarded(now);
        departures.announceDueDepartures(now);
        queries.tick(now);
        sender.flush(now);
    }
}
