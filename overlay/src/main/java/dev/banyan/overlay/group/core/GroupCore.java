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
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One group at one node: its place in the tree, its transfers, its live streams and the values that members share, and every rule that spans them. Nodes and the
 * simulator run this same class.
 *
 * <ul>
 *   <li>A neighbour in the tree is one for transfers and streams as long as its tree link is open.
 *   <li>While a file is on its way through this node, the node keeps its parent as long as that works.
 *   <li>The root counts all members: it tells transfers and streams who came and who was struck.
 *   <li>A receiver first finds out what it has of a file: until then nobody is asked for it.
 *   <li>The attachment and the tree builder get the same {@link Contacts}.
 *   <li>A node leaves its streams first, then its transfers, then the member table and the tree.
 * </ul>
 *
 * <p>A pure state machine: one thread, time and input in, calls to its {@link Host} out. Time is monotonic and never decreases.
 */
public final class GroupCore {
    /**
     * Settings of the parts.
     *
     * @param leaveTimeout how long a node that leaves waits until all members have what it published
     * @param buildVersion the version of Banyan that the node states in the member table
     */
    public record Settings(
            CoordinatorSettings directory,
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
            GroupActions group, Supplier<TransferActions> transfers, StateActions state, Supplier<StreamHost> streams) {
        /** A host whose transfers have already started. */
        public Host(GroupActions group, TransferActions transfers, StateActions state, Supplier<StreamHost> streams) {
            this(group, () -> transfers, state, streams);
        }
    }

    private final NodeId self;

    private final Settings settings;
    private final Attachment attachment;
    private final TransferCoordinator directory;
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
    /** What one part has to say to another: told when the part at hand has come to its end. */
    private final ArrayDeque<Runnable> later = new ArrayDeque<>();

    private final RosterBatch rosterBatch = new RosterBatch(this::membersAttached, this::membersDetached);

    private @Nullable LiveFeed streams;
    private @Nullable StateCore state;
    private long nowNanos;
    private long directoryWakeNanos = TreeProtocol.NEVER;
    private long stateWakeNanos;
    private boolean stateWakeKnown;
    private boolean handling;
    private boolean root;
    private boolean movesHeld;
    private long flowBytes;
    private long upLimitBitsPerSecond;

    /**
     * A node that is not in the tree yet.
     *
     * @param self this node as the group knows it
     * @param attachment its machine for the place in the tree
     */
    public GroupCore(Member self, Attachment attachment, Settings settings, Host host) {
        this.self = self.id();

        this.settings = settings;
        this.attachment = attachment;
        this.directory = new TransferCoordinator(self, settings.directory(), view);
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

    // ---- what the host asks

    /** This node's place in the tree. */
    public Attachment attachment() {
        return attachment;
    }

    /** The latest incarnation of a member, according to the member table. */
    public Optional<NodeId> member(String name) {
        return memberTable.idOf(name);
    }

    /** What this node, as its source, knows of a transfer; empty for transfers of others and unknown ones. */
    public Optional<TransferOutcome> outcome(TransferId id) {
        return directory.outcome(id);
    }

    /** The members to which this node could not open a bulk link within the last hour, oldest failure first; at most 32. */
    public List<NodeId> unreachablePeers(long now) {
        return directory.unreachablePeers(now);
    }

    /** A number for a fetch of content from outside the group that is higher than all that this node knows. */
    public long nextGrant(String key) {
        return directory.nextGrant(key);
    }

    /** The core of a transfer that {@link TransferActions#start} begins. A receiver first hears what it has of the file. */
    public TransferCore newTransfer(CoordinatorEffect.Start start) {
        TransferCore core = start.learntFrom().isEmpty()
                ? TransferCore.source(start.header(), settings.transfer())
                : TransferCore.recovering(
                        start.header(), settings.transfer(), start.learntFrom(), recipientCount(start.header()));
        return core.on(attachment.self()).withCrossSiteLimit(directory.crossSiteLimitBitsPerSecond());
    }

    /** An estimate. A new edge node knows only itself until the member table arrives. */
    private int recipientCount(TransferHeader header) {
        return header.recipients().areAll()
                ? Math.max(2, contacts.groupSize())
                : header.recipients().size();
    }

    /**
     * Returns the role of a peer that dials a bulk link for one of this node's transfers. It is {@link LinkRole#CHILD}, except that a neighbour in the tree
     * keeps its role there if the transfer is neither open nor addressed to a selection.
     *
     * @return empty if the link must be refused, because neither a plan nor the tree connects the two nodes in this transfer
     */
    public Optional<LinkRole> roleOnBulkLink(TransferHeader header, NodeId peer) {
        if (header.isOpen() || header.recipients().isSelection()) {
            return Optional.of(LinkRole.CHILD);
        }
        if (!header.involves(peer)) {
            return directory.isPlanned(header.id(), peer) ? Optional.of(LinkRole.CHILD) : Optional.empty();
        }
        TreeLink link = links.to(peer);
        if (link != null && link.open) {
            return Optional.of(link.role);
        }
        return header.isPlanned() ? Optional.of(LinkRole.CHILD) : Optional.empty();
    }

    /** The site of a peer of a transfer, if it is known to be another one than this node's. */
    public Optional<Site> otherSiteOf(TransferId id, NodeId peer) {
        return directory
                .peer(id, peer)
                .flatMap(Routing.Peer::site)
                .or(() -> view.siteOf(peer))
                .filter(site -> !site.equals(attachment.site()));
    }

    private final class View implements GroupView {
        @Override
        public List<NodeId> recentMembers() {
            return contacts.recentMembers(nowNanos);
        }

        @Override
        public Presence presenceOf(NodeId member) {
            StateCore shared = state;
            if (!contacts.isListed(member) || (shared != null && shared.hasDeparted(member))) {
                return Presence.DEPARTED;
            }
            return shared == null || shared.hasEntryOf(member) ? Presence.JOINED : Presence.JOINING;
        }

        @Override
        public int missingCount() {
            return attachment.missingCount();
        }

        @Override
        public Optional<NodeId> childTowards(NodeId member) {
            return attachment.childTowards(member);
        }

        @Override
        public Optional<Site> siteOf(NodeId member) {
            StateCore shared = state;
            return attachment
                    .siteOf(member)
                    .or(() -> shared == null
                            ? Optional.empty()
                            : settings.siteLabel().of(member.name(), table -> shared.valueOf(member.name(), table)));
        }
    }

    /**
     * The live streams. There are none before this is first called, so that a group without topics costs nothing.
     *
     * @param now monotonic time
     */
    public LiveFeed streams(long now) {
        LiveFeed there = streams;
        if (there == null) {
            there = new LiveFeed(new LiveCore(self, settings.live()), streamHost.get(), this::streamsMoved);
            streams = there;
            for (TreeLink link : links.all()) {
                if (link.open) {
                    there.add((core, at) -> core.linkOpened(at, link.number, link.peer, link.role));
                }
            }
            Optional<Member> treeRoot = attachment.root();
            if (treeRoot.isPresent()) {
                there.add((core, at) -> core.rootKnown(at, treeRoot.get().id()));
            }
            boolean isRoot = root;
            there.tell(now, (core, at) -> core.rootChanged(at, isRoot));
        }
        return there;
    }

    /** Null if nobody here or at a neighbour has used a topic yet. */
    public @Nullable LiveFeed streamsIfAny() {
        return streams;
    }

    /** When the core wants a {@link #tick} at the latest, or {@link TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        long next = Math.min(attachment.nextWakeNanos(), directoryWakeNanos);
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

    /** The core nodes of the group as the cluster sees them now, oldest first, including this node. */
    public void contacts(long now, List<NodeId> oldestFirst) {
        begin(now);
        contacts.clusterChanged(oldestFirst, now);
        updateContacts();
        finish();
    }

    /** A seed has named members of the group, in no order; some may be dead. Empty if the seed knows none. */
    public void introduced(long now, List<NodeId> members) {
        begin(now);
        contacts.introduced(members, now);
        updateContacts();
        tellTree(new Input.Introduced(members));
        finish();
    }

    /** A seed has tested whether it can connect to this node; see {@link Input.NatTested}. */
    public void natTested(long now, String publicAddress) {
        begin(now);
        Input tested = new Input.NatTested(publicAddress);
        actions.tellBuilder(tested);
        tellTree(tested);
        selfChanged();
        finish();
    }

    /** The current contacts, oldest first: dialable members, including this node if it is one. Empty before the node has any. */
    public List<NodeId> contacts() {
        return contacts.members();
    }

    private void updateContacts() {
        Optional<List<NodeId>> changed = contacts.update(nowNanos);
        carryOut(directory.group(nowNanos, contacts.expected()));
        changed.map(Input.ContactsChanged::new).ifPresent(input -> {
            actions.tellBuilder(input);
            tellTree(input);
        });
    }

    /**
     * This node has become short of CPU time, or has recovered. While starved, it runs its subtree at the rates of an idle tree and does not look
     * for a better parent.
     */
    public void starved(long now, boolean starved) {
        begin(now);
        values().starved(starved);
        directory.starved(starved);
        tellTree(new Input.Starved(starved));
        finish();
    }

    /** The tree builder offers its candidates, nearest first; they replace those before. */
    public void candidates(long now, List<Candidate> nearestFirst) {
        begin(now);
        tellTree(new Input.CandidatesOffered(nearestFirst));
        finish();
    }

    /** A message for the place in the tree came over the control channel. */
    public void mail(long now, NodeId from, TreeMessage message) {
        begin(now);
        if (message instanceof AttachMessage.Abdicated || message instanceof AttachMessage.Leaving) {
            directory.neighbourExited(from);
        }
        tellTree(new Input.Received(from, message));
        finish();
    }

    /**
     * A peer has dialled a tree link and shows a reservation, or asks for one; answered by accept or refuse.
     *
     * @param request what it asks, if it has no reservation
     */
    public void linkOffered(long now, NodeId peer, long reservation, Optional<TreeMessage> request) {
        begin(now);
        tellTree(new Input.LinkOffered(peer, reservation, request));
        finish();
    }

    /** A tree link that was dialled or accepted is open. */
    public void linkOpened(long now, int number) {
        TreeLink link = links.get(number);
        if (link == null || link.open) {
            return;
        }
        begin(now);
        link.open = true;
        carryOut(directory.neighbourUp(now, link.peer, link.role));
        tellStreams((core, at) -> core.linkOpened(at, number, link.peer, link.role));
        tellState(core -> core.linkOpened(now, number, link.role == LinkRole.PARENT));
        if (link.role == LinkRole.PARENT) {
            tellTree(new Input.LinkOpened(link.peer));
        }
        finish();
    }

    /**
     * A tree link is gone, or the dial failed.
     *
     * @param processGone the peer's process is known to be dead
     */
    public void linkClosed(long now, int number, String cause, boolean processGone) {
        TreeLink link = links.get(number);
        if (link == null) {
            return;
        }
        begin(now);
        lose(link, processGone);
        Input closed = new Input.LinkClosed(link.peer, cause, processGone);
        actions.tellBuilder(closed);
        tellTree(closed);
        finish();
    }

    /** A tree link is no more. */
    void lose(TreeLink link, boolean processGone) {
        links.remove(link);
        if (link.open) {
            if (processGone) {
                directory.neighbourExited(link.peer);
            }
            carryOut(directory.neighbourDown(nowNanos, link.peer));
            tellStreams((core, at) -> core.linkClosed(at, link.number, processGone));
            tellState(core -> core.linkClosed(nowNanos, link.number));
        }
    }

    /** Nothing has come over a tree link for longer than a healthy one is ever silent; or something comes again. */
    public void linkSuspected(long now, int number, boolean suspected) {
        TreeLink link = links.get(number);
        if (link == null) {
            return;
        }
        begin(now);
        tellStreams((core, at) -> core.linkSuspected(at, number, suspected));
        tellTree(suspected ? new Input.LinkSuspected(link.peer) : new Input.LinkRecovered(link.peer));
        finish();
    }

    /** A round trip over a tree link was measured. */
    public void rtt(long now, int number, long rttNanos) {
        TreeLink link = links.get(number);
        if (link == null) {
            return;
        }
        begin(now);
        Input measured = new Input.RttMeasured(link.peer, rttNanos);
        actions.tellBuilder(measured);
        tellTree(measured);
        finish();
    }

    /** A message for the place in the tree came over a tree link. */
    public void received(long now, int number, TreeMessage message) {
        TreeLink link = links.get(number);
        if (link != null) {
            if (link.role == LinkRole.PARENT) {
                pacing.passedDown(link, message);
            }
            mail(now, link.peer, message);
        }
    }

    /** A message about transfers came over a tree link. */
    public void received(long now, int number, TransferMessage message) {
        TreeLink link = links.get(number);
        if (link != null) {
            begin(now);
            carryOut(directory.messageReceived(now, link.peer, message));
            finish();
        }
    }

    /** A message about shared values came over a tree link. */
    public void received(long now, int number, StateMessage message) {
        if (links.get(number) != null) {
            begin(now);
            values().received(now, number, message);
            finish();
        }
    }

    // ---- shared values

    /** Writes this node's value in a table; see {@link StateCore#put}. */
    public Optional<String> put(long now, String table, long writtenMillis, Optional<Value> value) {
        begin(now);
        pacing.dataFlows(now);
        Optional<String> refusal = values().put(now, table, writtenMillis, value);
        if (table.equals(SiteSettings.TABLE)) {
            tellTree(new Input.SiteLabelled(value.map(settings.siteLabel()::of).orElse(Site.NONE)));
        }
        finish();
        return refusal;
    }

    /** Asks all members; see {@link QueryRouter#ask}. */
    public void ask(long now, StateMessage.Asked question, Collection<String> members) {
        begin(now);
        pacing.dataFlows(now);
        values().queries().ask(now, question, members);
        finish();
    }

    /** Passes an input to the state engine, such as a response or the result of a verification. */
    public void state(long now, Consumer<StateCore> input) {
        begin(now);
        input.accept(values());
        finish();
    }

    /** There are none before somebody writes one, so that a group without them costs nothing. */
    private StateCore values() {
        stateWakeKnown = false;
        StateCore there = state;
        if (there == null) {
            there = new StateCore(self, settings.state(), stateActions, new FromMemberTable());
            memberTable.readFrom(there);
            state = there;
            for (TreeLink link : links.all()) {
                if (link.open) {
                    there.linkOpened(nowNanos, link.number, link.role == LinkRole.PARENT);
                }
            }
            if (root) {
                there.rootChanged(nowNanos, true, members());
            }
        }
        return there;
    }

    private final class FromMemberTable implements MemberTableListener {
        private final NameConflict conflict = new NameConflict(self);

        @Override
        public void changed(Entry entry, boolean alive) {
            contacts.entryChanged(entry, alive, nowNanos);
        }

        @Override
        public void forgotten(Entry entry) {
            contacts.entryForgotten(entry, nowNanos);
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
        ownEntry.remove();
        tellState(core -> {
            core.put(nowNanos, MemberEntry.TABLE, self.incarnation(), Optional.empty());
            core.flushNow(nowNanos);
        });
    }

    private void tellState(Consumer<StateCore> input) {
        if (state != null) {
            input.accept(values());
        }
    }

    /** Cached, because the host asks after every input and few inputs concern the state. */
    private long stateWakeNanos() {
        if (!stateWakeKnown) {
            stateWakeKnown = true;
            stateWakeNanos = state == null ? TreeProtocol.NEVER : state.nextWakeNanos();
        }
        return stateWakeNanos;
    }

    private List<NodeId> members() {
        List<NodeId> members = new ArrayList<>();
        members.add(self);
        attachment.forEachInSubtree((member, parent) -> members.add(member.id()));
        return members;
    }

    // ---- transfers, and the end

    /** Something about transfers: a request of the application, news of one that runs here, or of its links. */
    public void transfer(long now, TransferCoordinator.Call call) {
        begin(now);
        carryOut(call.on(directory, now));
        finish();
    }

    /** Sets the node's upload limit for the plans of transfers; 0, the initial value, for no limit. */
    public void upLimited(long now, long bitsPerSecond) {
        if (bitsPerSecond != upLimitBitsPerSecond) {
            upLimitBitsPerSecond = bitsPerSecond;
            transfer(now, (coordinator, at) -> coordinator.upLimited(at, bitsPerSecond));
        }
    }

    /** Sets the limit on the file data that leaves this node's site, and on the data that enters it; 0, the initial value, for no limit. */
    public void crossSiteLimited(long now, long bitsPerSecond) {
        if (bitsPerSecond != directory.crossSiteLimitBitsPerSecond()) {
            transfer(now, (coordinator, at) -> coordinator.crossSiteLimited(at, bitsPerSecond));
        }
    }

    /** The application wants to leave the group, or the node stops; {@link TreeEvent.Left} is the answer. */
    public void leave(long now) {
        begin(now);
        departure.begin(now);
        finish();
    }

    /** After {@link GroupActions#closePublishers}: all that publishers of this node had to say is in the logs. */
    public void publishersClosed(long now) {
        begin(now);
        departure.publishersClosed();
        finish();
    }

    /** The moment of {@link #nextWakeNanos} has come, or an earlier one. */
    public void tick(long now) {
        begin(now);
        pacing.takeActivity().ifPresent(this::tellTree);
        if (attachment.nextWakeNanos() <= now) {
            tellTree(new Input.Tick());
        }
        if (directoryWakeNanos <= now) {
            carryOut(directory.tick(now));
        }
        LiveFeed there = streams;
        if (there != null && there.core().nextWakeNanos() <= now) {
            there.tell(now, LiveCore::tick);
        }
        if (stateWakeNanos() <= now) {
            values().tick(now);
        }
        if (contacts.nextWakeNanos() <= now) {
            updateContacts();
        }
        departure.tick(now);
        finish();
    }

    /** Live streams have moved, perhaps to where nothing is left to wait for. */
    private void streamsMoved(long now) {
        if (streams != null && streams.core().flowBytes() != flowBytes) {
            flowBytes = streams.core().flowBytes();
            pacing.dataFlows(now);
        }
        if (!departure.awaitsStreams()) {
            return;
        }
        if (handling) {
            later.add(departure::look);
        } else {
            begin(now);
            departure.look();
            finish();
        }
    }

    // ---- between the parts

    private void begin(long now) {
        if (handling) {
            throw new IllegalStateException("the host of " + self + " called the group's core during another call");
        }
        handling = true;
        nowNanos = now;
    }

    private void finish() {
        try {
            for (Runnable next = later.poll(); next != null; next = later.poll()) {
                next.run();
            }
        } finally {
            handling = false;
        }
    }

    void tellTree(Input input) {
        if (input instanceof Input.Received received
                && received.message() instanceof AttachMessage.Detached detached
                && detached.leaving()) {
            tellStreams((core, at) -> core.childLeaving(at, received.from()));
        }
        List<Effect> effects = attachment.handle(nowNanos, input);
        for (int i = 0; i < effects.size(); i++) {
            effects.get(i).accept(treeEffects);
        }
        pacing.treeIs(attachment.isSettled());
        rosterBatch.flush();
    }

    /** Something has changed in the tree. */
    void happened(TreeEvent event) {
        if (event instanceof TreeEvent.RootChanged changed) {
            rosterBatch.flush();
            rootChanged(changed.root().equals(self));
            tellStreams((core, at) -> core.rootKnown(at, changed.root()));
        } else if (event instanceof TreeEvent.ParentChanged) {
            contacts.parentChanged(nowNanos);
        } else if (event instanceof TreeEvent.SiteChanged changed) {
            siteChanged(changed.site());
        } else if (root && event instanceof TreeEvent.MemberAttached came) {
            rosterBatch.attached(new RosterMember(came.member(), Optional.of(came.parent())));
        } else if (root && event instanceof TreeEvent.MemberDetached went) {
            rosterBatch.detached(went);
        }
        actions.changed(event);
    }

    private void siteChanged(Site site) {
        carryOut(directory.siteChanged(nowNanos, site));
        selfChanged();
    }

    private void selfChanged() {
        contacts.selfChanged(attachment.self(), nowNanos);
        ownEntry.update(attachment.self())
                .ifPresent(entry -> values().put(nowNanos, MemberEntry.TABLE, self.incarnation(), Optional.of(entry)));
    }

    private void membersAttached(List<RosterMember> attached) {
        carryOut(directory.membersAttached(nowNanos, attached));
        tellState(core ->
                core.attached(nowNanos, attached.stream().map(RosterMember::id).toList()));
    }

    private void membersDetached(List<TreeEvent.MemberDetached> detached) {
        carryOut(directory.membersDetached(nowNanos, detached));
        tellState(core -> detached.forEach(gone -> core.detached(nowNanos, gone.member())));
    }

    /** This node is about to leave: its transfers come to their end first. */
    void leaveTransfers() {
        carryOut(directory.leave(nowNanos));
    }

    /** The transfers are ready for leaving. The sources of those in {@code unanswered} have not acknowledged this node's results. */
    void transfersLeft(List<TransferId> unanswered) {
        later.add(() -> departure.transfersLeft(unanswered));
    }

    /** Nobody knows where the peer is to be dialled for a transfer. */
    void bulkLinkFailed(TransferId id, NodeId peer) {
        later.add(() -> carryOut(directory.bulkLinkClosed(nowNanos, id, peer, TransferCoordinator.Closing.ORDERLY)));
    }

    /** What the directory of transfers answers to whatever it is told. */
    private void carryOut(List<CoordinatorEffect> effects) {
        for (CoordinatorEffect effect : effects) {
            transferEffects.execute(effect);
        }
        directoryWakeNanos = directory.nextWakeNanos();
        holdMoves();
    }

    void tellStreams(LiveFeed.Call input) {
        if (streams != null) {
            streams.tell(nowNanos, input);
        }
    }

    boolean hasStreams() {
        return streams != null;
    }

    boolean areStreamsDrained() {
        return streams == null || streams.core().isDrained();
    }

    /** A move costs the transfers of the whole subtree time and bytes sent twice; a better place can wait. */
    private void holdMoves() {
        boolean hold = directory.isUnderWay();
        if (hold != movesHeld) {
            movesHeld = hold;
            pacing.transferring(nowNanos, hold);
            later.add(() -> tellTree(new Input.MovesHeld(hold)));
        }
    }

    private void rootChanged(boolean isRoot) {
        if (isRoot == root) {
            return;
        }
        root = isRoot;
        contacts.rootChanged(isRoot, nowNanos);
        if (isRoot) {
            carryOut(directory.group(nowNanos, contacts.expected()));
            List<RosterMember> members = new ArrayList<>();
            attachment.forEachInSubtree((member, parent) -> members.add(new RosterMember(member, Optional.of(parent))));
            carryOut(directory.membersAttached(nowNanos, members));
        } else {
            carryOut(directory.rootLost(nowNanos));
        }
        tellStreams((core, at) -> core.rootChanged(at, isRoot));
        tellState(core -> core.rootChanged(nowNanos, isRoot, isRoot ? members() : List.of()));
    }
}
