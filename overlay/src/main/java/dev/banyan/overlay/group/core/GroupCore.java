package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorSettings;
import dev.banyan.overlay.engine.bulk.coordinator.GroupView;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.coordinator.TransferOutcome;
import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferSettings;
import dev.banyan.overlay.engine.live.core.LiveCore;
import dev.banyan.overlay.engine.live.core.LiveFeed;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.overlay.engine.live.core.StreamHost;
import dev.banyan.overlay.engine.state.core.Entry;
import dev.banyan.overlay.engine.state.core.MemberTableListener;
import dev.banyan.overlay.engine.state.core.Presence;
import dev.banyan.overlay.engine.state.core.QueryRouter;
import dev.banyan.overlay.engine.state.core.StateActions;
import dev.banyan.overlay.engine.state.core.StateCore;
import dev.banyan.overlay.engine.state.core.StateMessage;
import dev.banyan.overlay.engine.state.core.StateSettings;
import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.overlay.group.core.TreeLinks.TreeLink;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.attach.Attachment;
import dev.banyan.tree.protocol.Candidate;
import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.LinkRole;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import dev.banyan.tree.protocol.TreeEvent;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.TreeProtocol;
import dev.banyan.tree.protocol.WireVersions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One group on one node: connects its position in the tree, its transfers, its streams and its state tables. Nodes and the
 * simulator both run this class.
 *
 * <ul>
 *   <li>A tree neighbour is a neighbour for transfers, streams and state while its tree link is open.
 *   <li>While a transfer is running on this node, the node postpones optional changes of its parent.
 *   <li>The root reports the changes of its roster, the list of the tree's members, to the transfer and state engines.
 *   <li>The {@link Attachment} and the tree builder get the same {@link Contacts}.
 * </ul>
 *
 * <p>A pure, single-threaded state machine: it takes inputs with the current monotonic time, and responds by calling its {@link Host}.
 */
public final class GroupCore {
    /**
     * The settings of the components.
     *
     * @param coordinator the settings of the {@link TransferCoordinator}
     * @param leaveTimeout how long a leaving node waits for its published messages to be acknowledged
     * @param buildVersion the version of Banyan that the node states in the member table
     */
    public record Settings(
            CoordinatorSettings coordinator,
            TransferSettings transfer,
            LiveSettings live,
            StateSettings state,
            SiteSettings siteLabel,
            Duration leaveTimeout,
            String buildVersion) {}

    /**
     * Executes the core's effects.
     *
     * @param transfers called for each effect, so that the host can start its transfers lazily
     * @param streams called once, when the first topic is used
     */
    public record Host(
            GroupActions group,
            Supplier<TransferActions> transfers,
            StateActions state,
            Supplier<StreamHost> streams) {}

    private final NodeId self;

    private final Settings settings;
    private final Attachment attachment;
    private final TransferCoordinator coordinator;
    private final GroupActions actions;
    private final StateActions stateActions;
    private final Supplier<StreamHost> streamHost;
    private final TreeLinks links = new TreeLinks();
    private final OwnEntry ownEntry;
    private final GroupView view = new View();
    private final MemberTable memberTable;
    private final Contacts contacts;
    private final Departure departure;
    private final Pacing pacing;
    private final TreeEffects treeEffects;
    private final TransferEffects transferEffects;
    /** Calls from one component to another, deferred until the current input has been processed. */
    private final ArrayDeque<Runnable> deferred = new ArrayDeque<>();

    private final RosterBatch rosterBatch = new RosterBatch(this::membersAttached, this::membersDetached);

    private @Nullable LiveFeed streams;
    private @Nullable StateCore state;
    private long nowNanos;
    private long coordinatorWakeNanos = TreeProtocol.NEVER;
    private long stateWakeNanos;
    private boolean stateWakeCached;
    private boolean handlingInput;
    private boolean selfIsRoot;
    private boolean parentChangesPostponed;
    private long lastTrafficBytes;
    private long uploadLimitBitsPerSecond;

    public GroupCore(Member self, Attachment attachment, Settings settings, Host host) {
        this.self = self.id();

        this.settings = settings;
        this.attachment = attachment;
        this.coordinator = new TransferCoordinator(self, settings.coordinator(), view);
        this.actions = host.group();
        this.stateActions = host.state();
        this.streamHost = host.streams();
        this.ownEntry = new OwnEntry(self, settings.buildVersion());
        this.memberTable = new MemberTable(self);
        this.contacts = new Contacts(this.self, attachment, memberTable);
        this.departure = new Departure(this, actions, settings.leaveTimeout().toNanos());
        this.pacing = new Pacing(actions);
        this.treeEffects = new TreeEffects(this, links, actions, pacing);
        this.transferEffects = new TransferEffects(this, links, actions, host.transfers());
    }

    // ---- queries of the host

    public Attachment attachment() {
        return attachment;
    }

    /** The latest incarnation of a member according to the member table, even if that member is no longer alive. */
    public Optional<NodeId> member(String name) {
        return memberTable.idOf(name);
    }

    /** The outcome of a transfer of which this node is the source; otherwise empty. */
    public Optional<TransferOutcome> outcome(TransferId id) {
        return coordinator.outcome(id);
    }

    /**
     * The members that this node has reported as unreachable over a bulk link within the last hour, and has not reached
     * since; oldest report first, at most 32.
     */
    public List<NodeId> unreachablePeers(long now) {
        return coordinator.unreachablePeers(now);
    }

    /** Returns an epoch for a new lease to download this key from its origin, higher than that of any lease that this node knows. */
    public long nextLeaseEpoch(String key) {
        return coordinator.nextLeaseEpoch(key);
    }

    /**
     * Creates the core for a {@link CoordinatorEffect.Start}. A recipient's core requests nothing until it knows which chunks
     * are on disk.
     */
    public TransferCore newTransfer(CoordinatorEffect.Start start) {
        TransferCore core = start.learntFrom().isEmpty()
                ? TransferCore.source(start.header(), settings.transfer())
                : TransferCore.recovering(
                        start.header(),
                        settings.transfer(),
                        start.learntFrom(),
                        estimatedRecipientCount(start.header()));
        return core.on(attachment.self()).withCrossSiteLimit(coordinator.crossSiteLimitBitsPerSecond());
    }

    /** Assumes a group of at least two, because a new edge node knows only itself until the member table arrives. */
    private int estimatedRecipientCount(TransferHeader header) {
        return header.recipients().includesEveryone()
                ? Math.max(2, contacts.groupSize())
                : header.recipients().size();
    }

    /**
     * Returns the role of a peer that dials a bulk link. It is {@link LinkRole#CHILD} if the transfer is {@linkplain
     * TransferHeader#isOpen open}, or has a selection (too many recipients to announce). In other transfers, a tree
     * neighbour that takes part keeps its role in the tree, and any other peer is a child.
     *
     * @return empty if the link must be refused, because neither a plan nor the tree connects the two nodes in this transfer
     */
    public Optional<LinkRole> roleOnBulkLink(TransferHeader header, NodeId peer) {
        if (header.isOpen() || header.recipients().isSelection()) {
            return Optional.of(LinkRole.CHILD);
        }
        if (!header.involves(peer)) {
            return coordinator.isPlanned(header.id(), peer) ? Optional.of(LinkRole.CHILD) : Optional.empty();
        }
        TreeLink link = links.linkTo(peer);
        if (link != null && link.open) {
            return Optional.of(link.peerRole);
        }
        return header.isPlanned() ? Optional.of(LinkRole.CHILD) : Optional.empty();
    }

    /** The site of a peer of a transfer, if that site is known and differs from this node's. */
    public Optional<Site> otherSiteOf(TransferId id, NodeId peer) {
        return coordinator
                .peer(id, peer)
                .flatMap(Routing.Peer::site)
                .or(() -> view.siteOf(peer))
                .filter(site -> !site.equals(attachment.site()));
    }

    private final class View implements GroupView {
        @Override
        public List<NodeId> possiblyDetachedMembers() {
            StateCore stateCore = state;
            return contacts.recentOrUnknownMembers(
                    nowNanos, member -> stateCore != null && !stateCore.hasEntryOf(member));
        }

        @Override
        public Presence presenceOf(NodeId member) {
            StateCore stateCore = state;
            if (!contacts.isInClusterList(member) || (stateCore != null && stateCore.hasDeparted(member))) {
                return Presence.DEPARTED;
            }
            return stateCore == null || stateCore.hasEntryOf(member) ? Presence.JOINED : Presence.JOINING;
        }

        @Override
        public int disconnectedDescendantCount() {
            return attachment.missingDescendantCount();
        }

        @Override
        public Optional<NodeId> childTowards(NodeId member) {
            return attachment.childTowards(member);
        }

        @Override
        public Optional<Site> siteOf(NodeId member) {
            StateCore stateCore = state;
            return attachment
                    .siteOf(member)
                    .or(() -> stateCore == null
                            ? Optional.empty()
                            : settings.siteLabel().of(member.name(), table -> stateCore.valueOf(member.name(), table)));
        }
    }

    /** Returns the engine of the topic streams. The first call creates it, so that a group without topics costs nothing. */
    public LiveFeed streams(long now) {
        LiveFeed current = streams;
        if (current == null) {
            current = new LiveFeed(new LiveCore(self, settings.live()), streamHost.get(), this::afterStreamInput);
            streams = current;
            for (TreeLink link : links.all()) {
                if (link.open) {
                    current.add((core, at) -> core.linkOpened(at, link.number, link.peer, link.peerRole));
                }
            }
            Optional<Member> treeRoot = attachment.root();
            if (treeRoot.isPresent()) {
                current.add(
                        (core, at) -> core.treeRootChanged(at, treeRoot.get().id()));
            }
            boolean isRoot = selfIsRoot;
            current.addAndRun(now, (core, at) -> core.rootChanged(at, isRoot));
        }
        return current;
    }

    /** Null until this node or a neighbour has used a topic. */
    public @Nullable LiveFeed streamsIfAny() {
        return streams;
    }

    /** Returns the time at which the next {@link #tick} is due, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        long next = Math.min(attachment.nextWakeNanos(), coordinatorWakeNanos);
        next = Math.min(next, Math.min(departure.nextWakeNanos(), contacts.nextWakeNanos()));
        next = Math.min(next, pacing.nextWakeNanos());
        next = Math.min(next, stateWakeNanos());
        return streams == null ? next : Math.min(next, streams.core().nextWakeNanos());
    }

    // ---- the tree

    /** Writes this node's entry in the member table, which {@link #leave} removes. Further calls have no effect. */
    public void register(long now) {
        ownEntry.register().ifPresent(value -> put(now, MemberEntry.TABLE, self.incarnation(), Optional.of(value)));
    }

    /** Sets the cluster's list, oldest first and including this node, and derives the contacts again. */
    public void contacts(long now, List<NodeId> oldestFirst) {
        beginInput(now);
        contacts.clusterChanged(oldestFirst, now);
        updateContacts();
        finishInput();
    }

    /** A seed has named members of the group, in no order; some may be dead. The list is empty if the seed knows none. */
    public void introduced(long now, List<NodeId> members) {
        beginInput(now);
        contacts.introduced(members, now);
        updateContacts();
        tellTree(new Input.Introduced(members));
        finishInput();
    }

    /** A seed has tested whether it can connect to this node; see {@link Input.NatTested}. */
    public void natTested(long now, String publicAddress) {
        beginInput(now);
        tellBuilderAndTree(new Input.NatTested(publicAddress));
        selfChanged();
        finishInput();
    }

    /** The current contacts, oldest first: dialable members, including this node if it is one. Empty before the node has any. */
    public List<NodeId> contacts() {
        return contacts.members();
    }

    private void updateContacts() {
        Optional<List<NodeId>> changed = contacts.update(nowNanos);
        executeCoordinatorEffects(coordinator.setGroupMembers(nowNanos, contacts.expectedMembers()));
        changed.map(Input.ContactsChanged::new).ifPresent(this::tellBuilderAndTree);
    }

    /**
     * Sets whether this node is short of CPU time. A starved node slows the heartbeats in its subtree to the rate of an idle tree, and
     * does not look for a better parent.
     */
    public void cpuStarved(long now, boolean starved) {
        beginInput(now);
        stateForInput().cpuStarved(starved);
        coordinator.setStarved(starved);
        tellTree(new Input.Starved(starved));
        finishInput();
    }

    /** Sets the candidate parents that the tree builder proposes, which replace the previous ones. */
    public void setCandidates(long now, List<Candidate> nearestFirst) {
        beginInput(now);
        tellTree(new Input.CandidatesOffered(nearestFirst));
        finishInput();
    }

    /** Processes a tree message that came by mail. {@code received} also passes those from tree links here. */
    public void mailReceived(long now, NodeId from, TreeMessage message) {
        beginInput(now);
        if (message instanceof AttachMessage.Abdicated || message instanceof AttachMessage.Leaving) {
            coordinator.neighbourExited(from);
        }
        tellTree(new Input.Received(from, message));
        finishInput();
    }

    /** A peer has dialled a tree link, with a reserved child slot or a request for one. The core may refuse. */
    public void linkOffered(long now, NodeId peer, long reservation, Optional<TreeMessage> request) {
        beginInput(now);
        tellTree(new Input.LinkOffered(peer, reservation, request));
        finishInput();
    }

    public void linkOpened(long now, int linkNumber) {
        TreeLink link = links.get(linkNumber);
        if (link == null || link.open) {
            return;
        }
        beginInput(now);
        link.open = true;
        executeCoordinatorEffects(coordinator.neighbourUp(now, link.peer, link.peerRole));
        tellStreamsIfCreated((core, at) -> core.linkOpened(at, linkNumber, link.peer, link.peerRole));
        tellStateIfCreated(core -> core.linkOpened(now, linkNumber, link.peerRole == LinkRole.PARENT));
        if (link.peerRole == LinkRole.PARENT) {
            tellTree(new Input.LinkOpened(link.peer));
        }
        finishInput();
    }

    /** A tree link has closed, or its dial has failed. {@code processGone} says that the peer is known to be dead. */
    public void linkClosed(long now, int linkNumber, String cause, boolean processGone) {
        TreeLink link = links.get(linkNumber);
        if (link == null) {
            return;
        }
        beginInput(now);
        removeLink(link, processGone);
        tellBuilderAndTree(new Input.LinkClosed(link.peer, cause, processGone));
        finishInput();
    }

    void removeLink(TreeLink link, boolean processGone) {
        links.remove(link);
        if (link.open) {
            if (processGone) {
                coordinator.neighbourExited(link.peer);
            }
            executeCoordinatorEffects(coordinator.neighbourDown(nowNanos, link.peer));
            tellStreamsIfCreated((core, at) -> core.linkClosed(at, link.number, processGone));
            tellStateIfCreated(core -> core.linkClosed(nowNanos, link.number));
        }
    }

    /** A tree link has been silent for longer than a healthy one can be, or has recovered. */
    public void linkSuspected(long now, int linkNumber, boolean suspected) {
        TreeLink link = links.get(linkNumber);
        if (link == null) {
            return;
        }
        beginInput(now);
        tellStreamsIfCreated((core, at) -> core.linkSuspected(at, linkNumber, suspected));
        tellTree(suspected ? new Input.LinkSuspected(link.peer) : new Input.LinkRecovered(link.peer));
        finishInput();
    }

    public void rttMeasured(long now, int linkNumber, long rttNanos) {
        TreeLink link = links.get(linkNumber);
        if (link == null) {
            return;
        }
        beginInput(now);
        tellBuilderAndTree(new Input.RttMeasured(link.peer, rttNanos));
        finishInput();
    }

    public void received(long now, int linkNumber, TreeMessage message) {
        TreeLink link = links.get(linkNumber);
        if (link != null) {
            if (link.peerRole == LinkRole.PARENT) {
                pacing.onMessageToChild(link, message);
            }
            mailReceived(now, link.peer, message);
        }
    }

    public void received(long now, int linkNumber, TransferMessage message) {
        TreeLink link = links.get(linkNumber);
        if (link != null) {
            beginInput(now);
            executeCoordinatorEffects(coordinator.messageReceived(now, link.peer, message));
            finishInput();
        }
    }

    public void received(long now, int linkNumber, StateMessage message) {
        if (links.get(linkNumber) != null) {
            beginInput(now);
            stateForInput().received(now, linkNumber, message);
            finishInput();
        }
    }

    // ---- state and queries

    /** Writes this node's value in a state table, or returns why it cannot; see {@link StateCore#put}. */
    public Optional<String> put(long now, String table, long writtenMillis, Optional<Value> value) {
        beginInput(now);
        pacing.recordTraffic(now);
        Optional<String> refusal = stateForInput().put(now, table, writtenMillis, value);
        if (table.equals(SiteSettings.TABLE)) {
            tellTree(new Input.SiteLabelled(value.map(settings.siteLabel()::of).orElse(Site.NONE)));
        }
        finishInput();
        return refusal;
    }

    /** Sends a query to the members; see {@link QueryRouter#ask}. */
    public void ask(long now, StateMessage.Asked question, Collection<String> members) {
        beginInput(now);
        pacing.recordTraffic(now);
        stateForInput().queries().ask(now, question, members);
        finishInput();
    }

    /** Passes an input to the state engine, such as a response or the result of a verification. */
    public void state(long now, Consumer<StateCore> input) {
        beginInput(now);
        input.accept(stateForInput());
        finishInput();
    }

    /** Returns the state core, creating it on first use. Invalidates the cached wake time, because the caller is about to pass an input. */
    private StateCore stateForInput() {
        stateWakeCached = false;
        StateCore current = state;
        if (current == null) {
            current = new StateCore(self, settings.state(), stateActions, new MemberTableChanges());
            memberTable.setStateCore(current);
            state = current;
            for (TreeLink link : links.all()) {
                if (link.open) {
                    current.linkOpened(nowNanos, link.number, link.peerRole == LinkRole.PARENT);
                }
            }
            if (selfIsRoot) {
                current.rootChanged(nowNanos, true, selfAndDescendants());
            }
        }
        return current;
    }

    private final class MemberTableChanges implements MemberTableListener {
        private final NameConflict conflict = new NameConflict(self);

        /** The names of the live members that run Banyan 0.3.0. */
        private final TreeSet<String> olderMembers = new TreeSet<>();

        @Override
        public void changed(Entry entry, boolean alive) {
            contacts.entryChanged(entry, alive, nowNanos);
            setOlder(
                    entry.owner(),
                    alive
                            && MemberEntry.of(entry)
                                    .filter(member -> WireVersions.isPreviousRelease(member.version()))
                                    .isPresent());
        }

        @Override
        public void forgotten(Entry entry) {
            contacts.entryForgotten(entry, nowNanos);
            setOlder(entry.owner(), false);
        }

        private void setOlder(String name, boolean isOlder) {
            if (!name.equals(self.name()) && (isOlder ? olderMembers.add(name) : olderMembers.remove(name))) {
                Optional<String> first = olderMembers.stream().findFirst();
                deferred.add(
                        () -> streams(nowNanos).addAndRun(nowNanos, (core, at) -> core.olderMemberChanged(at, first)));
            }
        }

        @Override
        public void overwritten(Entry other) {
            MemberEntry.idOf(other)
                    .flatMap(rival -> conflict.overwrittenBy(rival, nowNanos))
                    .ifPresent(actions::nameTaken);
        }
    }

    /** Removes this node's entry from the member table while its tree links are still open. */
    void deregister() {
        ownEntry.markRemoved();
        tellStateIfCreated(core -> {
            core.put(nowNanos, MemberEntry.TABLE, self.incarnation(), Optional.empty());
            core.flushNow(nowNanos);
        });
    }

    private void tellStateIfCreated(Consumer<StateCore> input) {
        if (state != null) {
            input.accept(stateForInput());
        }
    }

    /** Cached, because the host asks for the wake time after every input, and few inputs concern the state engine. */
    private long stateWakeNanos() {
        if (!stateWakeCached) {
            stateWakeCached = true;
            stateWakeNanos = state == null ? TreeProtocol.NEVER : state.nextWakeNanos();
        }
        return stateWakeNanos;
    }

    private List<NodeId> selfAndDescendants() {
        List<NodeId> members = new ArrayList<>();
        members.add(self);
        attachment.forEachInSubtree((member, _) -> members.add(member.id()));
        return members;
    }

    // ---- transfers, leaving and timers

    /** Passes an input to the transfer coordinator. */
    public void transfer(long now, TransferCoordinator.Call call) {
        beginInput(now);
        executeCoordinatorEffects(call.applyTo(coordinator, now));
        finishInput();
    }

    /** Sets the node's upload limit for the plans of transfers; 0, the initial value, for no limit. */
    public void setUploadLimit(long now, long bitsPerSecond) {
        if (bitsPerSecond != uploadLimitBitsPerSecond) {
            uploadLimitBitsPerSecond = bitsPerSecond;
            transfer(now, (transfers, at) -> transfers.setUploadLimit(at, bitsPerSecond));
        }
    }

    /** Sets the limit on the file data that leaves this node's site, and on the data that enters it; 0, the initial value, for no limit. */
    public void setCrossSiteLimit(long now, long bitsPerSecond) {
        if (bitsPerSecond != coordinator.crossSiteLimitBitsPerSecond()) {
            transfer(now, (transfers, at) -> transfers.setCrossSiteLimit(at, bitsPerSecond));
        }
    }

    /** Leaves the group; {@link TreeEvent.Left} follows. */
    public void leave(long now) {
        beginInput(now);
        departure.begin(now);
        finishInput();
    }

    /** The host has finished {@link GroupActions#closePublishers}: the last messages are in their streams' logs. */
    public void publishersClosed(long now) {
        beginInput(now);
        departure.publishersClosed();
        finishInput();
    }

    /** Runs the timers that are due. May be called early. */
    public void tick(long now) {
        beginInput(now);
        pacing.takeActivity().ifPresent(this::tellTree);
        if (attachment.nextWakeNanos() <= now) {
            tellTree(new Input.Tick());
        }
        if (coordinatorWakeNanos <= now) {
            executeCoordinatorEffects(coordinator.tick(now));
        }
        LiveFeed current = streams;
        if (current != null && current.core().nextWakeNanos() <= now) {
            current.addAndRun(now, LiveCore::tick);
        }
        if (stateWakeNanos() <= now) {
            stateForInput().tick(now);
        }
        if (contacts.nextWakeNanos() <= now) {
            updateContacts();
        }
        departure.tick(now);
        finishInput();
    }

    /** Reports the streams' traffic to {@link Pacing}, and lets a departure proceed once they have drained. */
    private void afterStreamInput(long now) {
        if (streams != null && streams.core().trafficBytes() != lastTrafficBytes) {
            lastTrafficBytes = streams.core().trafficBytes();
            pacing.recordTraffic(now);
        }
        if (!departure.awaitsStreams()) {
            return;
        }
        if (handlingInput) {
            deferred.add(departure::proceedIfDrained);
        } else {
            beginInput(now);
            departure.proceedIfDrained();
            finishInput();
        }
    }

    // ---- calls between the components

    private void beginInput(long now) {
        if (handlingInput) {
            throw new IllegalStateException("the host of " + self + " called the group's core during another call");
        }
        handlingInput = true;
        nowNanos = now;
    }

    private void finishInput() {
        try {
            for (Runnable next = deferred.poll(); next != null; next = deferred.poll()) {
                next.run();
            }
        } finally {
            handlingInput = false;
        }
    }

    void tellBuilderAndTree(Input input) {
        actions.tellBuilder(input);
        tellTree(input);
    }

    /** Passes an input to the {@link Attachment}, and executes the resulting effects. */
    void tellTree(Input input) {
        if (input instanceof Input.Received received
                && received.message() instanceof AttachMessage.Detached detached
                && detached.leaving()) {
            tellStreamsIfCreated((core, at) -> core.childLeaving(at, received.from()));
        }
        List<Effect> effects = attachment.handle(nowNanos, input);
        for (int i = 0; i < effects.size(); i++) {
            treeEffects.execute(effects.get(i));
        }
        pacing.setTreeSettled(attachment.isSettled());
        rosterBatch.flush();
    }

    void onTreeEvent(TreeEvent event) {
        if (event instanceof TreeEvent.RootChanged changed) {
            rosterBatch.flush();
            setRootRole(changed.root().equals(self));
            tellStreamsIfCreated((core, at) -> core.treeRootChanged(at, changed.root()));
        } else if (event instanceof TreeEvent.ParentChanged) {
            contacts.parentChanged(nowNanos);
        } else if (event instanceof TreeEvent.SiteChanged changed) {
            siteChanged(changed.site());
        } else if (selfIsRoot && event instanceof TreeEvent.MemberAttached attached) {
            rosterBatch.attached(new RosterMember(attached.member(), Optional.of(attached.parent())));
        } else if (selfIsRoot && event instanceof TreeEvent.MemberDetached detached) {
            rosterBatch.detached(detached);
        }
        actions.treeChanged(event);
    }

    private void siteChanged(Site site) {
        executeCoordinatorEffects(coordinator.siteChanged(nowNanos, site));
        selfChanged();
    }

    /** Propagates a change of this node's site or NAT status to the contacts and the member table. */
    private void selfChanged() {
        contacts.selfChanged(attachment.self(), nowNanos);
        ownEntry.update(attachment.self())
                .ifPresent(entry ->
                        stateForInput().put(nowNanos, MemberEntry.TABLE, self.incarnation(), Optional.of(entry)));
    }

    private void membersAttached(List<RosterMember> attached) {
        executeCoordinatorEffects(coordinator.membersAttached(nowNanos, attached));
        tellStateIfCreated(core ->
                core.attached(nowNanos, attached.stream().map(RosterMember::id).toList()));
    }

    private void membersDetached(List<TreeEvent.MemberDetached> detached) {
        executeCoordinatorEffects(coordinator.membersDetached(nowNanos, detached));
        tellStateIfCreated(core -> detached.forEach(gone -> core.detached(nowNanos, gone.member())));
    }

    void leaveTransfers() {
        executeCoordinatorEffects(coordinator.leave(nowNanos));
    }

    /** This node has left its transfers. The sources of those in the list have not acknowledged its results. */
    void transfersLeft(List<TransferId> unacknowledged) {
        deferred.add(() -> departure.transfersLeft(unacknowledged));
    }

    /** Fails the dial of a bulk link, because the peer's address is unknown. */
    void bulkLinkFailed(TransferId id, NodeId peer) {
        deferred.add(() -> executeCoordinatorEffects(
                coordinator.bulkLinkClosed(nowNanos, id, peer, TransferCoordinator.BulkLinkCloseReason.ORDERLY)));
    }

    private void executeCoordinatorEffects(List<CoordinatorEffect> effects) {
        for (CoordinatorEffect effect : effects) {
            transferEffects.execute(effect);
        }
        coordinatorWakeNanos = coordinator.nextWakeNanos();
        postponeOrResumeParentChanges();
    }

    void tellStreamsIfCreated(LiveFeed.Call input) {
        if (streams != null) {
            streams.addAndRun(nowNanos, input);
        }
    }

    boolean hasStreams() {
        return streams != null;
    }

    boolean areStreamsDrained() {
        return streams == null || streams.core().canLeaveWithoutLoss();
    }

    /** Postpones optional changes of parent during a transfer, because they delay the whole subtree and duplicate data. */
    private void postponeOrResumeParentChanges() {
        boolean postpone = coordinator.isUnderWay();
        if (postpone != parentChangesPostponed) {
            parentChangesPostponed = postpone;
            pacing.setTransferring(nowNanos, postpone);
            deferred.add(() -> tellTree(new Input.MovesHeld(postpone)));
        }
    }

    private void setRootRole(boolean isRoot) {
        if (isRoot == selfIsRoot) {
            return;
        }
        selfIsRoot = isRoot;
        contacts.rootChanged(isRoot, nowNanos);
        if (isRoot) {
            executeCoordinatorEffects(coordinator.setGroupMembers(nowNanos, contacts.expectedMembers()));
            List<RosterMember> members = new ArrayList<>();
            attachment.forEachInSubtree((member, parent) -> members.add(new RosterMember(member, Optional.of(parent))));
            executeCoordinatorEffects(coordinator.membersAttached(nowNanos, members));
        } else {
            executeCoordinatorEffects(coordinator.rootRoleLost(nowNanos));
        }
        tellStreamsIfCreated((core, at) -> core.rootChanged(at, isRoot));
        tellStateIfCreated(core -> core.rootChanged(nowNanos, isRoot, isRoot ? selfAndDescendants() : List.of()));
    }
}
