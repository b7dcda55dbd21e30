package dev.banyan.overlay.group.seed.core;

import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Implements both sides of joining a group through a seed, for all groups of one node. The node asks seeds for members ({@link SeedSearch}), and
 * responds to other nodes from its {@link NoticeBoard} and its contacts, the group members that it knows. Roots that
 * announce themselves to the same seed learn of each other, so that their trees merge. A core node asks no seed until
 * edge nodes have been admitted to its cluster.
 *
 * <p>A pure state machine for one thread: it takes inputs with a monotonic time, and calls {@link Actions}.
 */
public final class SeedCore {
    /** Executes the effects of {@link SeedCore}. Must not pass input back to it. */
    public interface Actions {
        /** Sends a request. For a configured seed, {@link SeedCore#unreachable} reports a failure to connect. */
        void ask(SeedAddress seed, SeedMessage message);

        /** Sends a response or a {@link SeedMessage.DialBack} over the existing link to the node; never dials. */
        void respond(NodeId to, SeedMessage message);

        /** Passes members to a group of this node; see {@code GroupCore.introduced}. */
        void introduced(String group, List<NodeId> members);

        /** Dials a node's link port at its request. Only that node sees the result: {@link SeedCore#dialledBack}. */
        void dialBack(NodeId node);

        /** Tells all groups of this node that {@link SeedCore#publicAddress} has changed. */
        void publicAddressChanged(String publicAddress);

        /** Saves link addresses and the public address for the node's next start. */
        void remember(RememberedNetwork network);

        /** Logs a message that needs no action, prefixed with the node's name. */
        void logInfo(String message);

        /** Logs a warning, prefixed with the node's name. */
        void warn(String message);
    }

    /**
     * The node's configuration and saved state.
     *
     * @param linkAddress the node's own link address, which is skipped if it is among the seeds
     * @param seeds the configured link addresses; empty for a core node
     * @param discovers whether the application supplies further seeds, so that an empty list is only temporary
     * @param remembered see {@link Actions#remember}
     * @param cluster empty for an edge node
     * @param metered the value of {@code banyan.link.metered}
     */
    public record Start(
            String linkAddress,
            List<String> seeds,
            boolean discovers,
            RememberedNetwork remembered,
            Optional<CoreCluster> cluster,
            boolean metered) {}

    /** The IP addresses of the two ends of the connection on which a message has arrived, as this node sees them. */
    public record Endpoints(String localHost, String remoteHost) {}

    /** The delay before an edge node asks again after a core node could not admit it. */
    private static final long ADMISSION_RETRY_MILLIS = 2_000;

    private final String linkAddress;
    private final Optional<CoreCluster> cluster;
    private final RandomGenerator random;
    private final Actions actions;
    private final NoticeBoard board = new NoticeBoard();
    private final RememberedContacts remembered;
    private final SeedObstacles obstacles;
    private final SeedPolling polling = new SeedPolling();
    private final NatTest nat;
    private final DialBackLimits dialBackLimits = new DialBackLimits();

    /** By group, the members from seeds' responses that are held back until the {@link NatTest} has its first result. */
    private final Map<String, Set<NodeId>> withheldMembers = new TreeMap<>();

    private final TreeMap<String, SeedSearch> searches = new TreeMap<>();

    /** On an edge node: the core nodes that a seed has named most recently. */
    private List<CoreCluster.Core> learntCores = List.of();

    private List<String> seeds;
    private long sequence;

    /** The sequence number of the latest check that the {@link NatTest} has asked for. */
    private long natSequence = -1;

    private String reportedPublicAddress;

    public SeedCore(Start start, RandomGenerator random, Actions actions) {
        this.linkAddress = start.linkAddress();
        this.seeds = withoutSelf(start.seeds());
        boolean needsSeed = start.discovers() || !seeds.isEmpty();
        this.cluster = start.cluster();
        this.random = random;
        this.actions = actions;
        this.remembered = new RememberedContacts(start.remembered().contacts());
        this.obstacles = new SeedObstacles(seeds, needsSeed);
        this.nat = new NatTest(
                cluster.isEmpty() && needsSeed && !linkAddress.equals(NodeId.OUTBOUND), start.metered(), random);
        nat.presumePublicAddress(start.remembered().publicAddress());
        this.reportedPublicAddress = nat.publicAddress();
    }

    private List<String> withoutSelf(List<String> addresses) {
        return addresses.stream()
                .filter(seed -> !seed.equals(linkAddress))
                .distinct()
                .toList();
    }

    /** Replaces the seeds with the result of a lookup. If they differ, a node that is waiting asks again at once. */
    public void setSeeds(long nowNanos, List<String> addresses) {
        List<String> latest = withoutSelf(addresses);
        if (!latest.equals(seeds)) {
            seeds = latest;
            obstacles.setSeeds(latest);
            polling.seedsChanged(nowNanos);
            searches.values().forEach(search -> search.seedsChanged(nowNanos));
            tick(nowNanos);
        }
    }

    /** Whether this edge node waits for a seed to respond, or to name members of a group. */
    public boolean isWaiting() {
        return obstacles.isWaiting();
    }

    /** An edge node has started. While in no group, it polls its seeds, and logs a message if none would admit it. */
    public void started(long nowNanos) {
        polling.start(nowNanos);
        tick(nowNanos);
    }

    /** Whether at least one configured seed has responded to the latest request to it, or no seed is configured. */
    public boolean hasRespondingSeed() {
        return obstacles.hasRespondingSeed();
    }

    /** This node joins a group, or rejoins it with a new incarnation. */
    public void joined(long nowNanos, String group, NodeId self) {
        searches.put(group, new SeedSearch(nowNanos, self, random));
        tick(nowNanos);
    }

    /** This node's position in a group's tree has changed. */
    public void treeChanged(long nowNanos, String group, TreeEvent event) {
        SeedSearch search = searches.get(group);
        if (event instanceof TreeEvent.Left) {
            searches.remove(group);
        } else if (search != null) {
            search.treeChanged(nowNanos, event, !publicAddress().isEmpty());
            if (event instanceof TreeEvent.ParentChanged changed && changed.to().isPresent()) {
                nat.attached(
                        nowNanos,
                        changed.cause() == TreeEvent.Cause.PARENT_LOST
                                || changed.cause() == TreeEvent.Cause.BEACON_LOST);
            }
        }
        tick(nowNanos);
    }

    /** The contacts of a group have changed; oldest first. */
    public void contactsChanged(long nowNanos, String group, List<NodeId> contacts) {
        SeedSearch search = searches.get(group);
        if (search != null) {
            search.contacts(contacts);
            remembered.addSeen(
                    nowNanos,
                    contacts.stream()
                            .filter(contact -> contact.isEdge() && contact.isDialable())
                            .filter(contact ->
                                    !contact.name().equals(search.self().name()))
                            .map(contact -> SeedAddress.of(contact.name(), contact.displayAddress()))
                            .toList());
        }
    }

    /** A message has arrived from a node whose name the link has verified. */
    public void received(long nowNanos, NodeId from, Endpoints endpoints, SeedMessage message) {
        switch (message) {
            case SeedMessage.Introduce request -> onIntroduceRequest(nowNanos, from, endpoints, request);
            case SeedMessage.DialBack _ -> {
                if (dialBackLimits.admit(nowNanos, from, endpoints.remoteHost())) {
                    actions.dialBack(from);
                }
            }
            case SeedMessage.Check check ->
                actions.respond(
                        from,
                        cluster.flatMap(CoreCluster::edgeRefusalReason)
                                .<SeedMessage>map(why -> new SeedMessage.RetryLater(check.sequence(), 0, why))
                                .orElseGet(() -> introduction(check.sequence(), List.of(), endpoints)));
            case SeedMessage.Introduction response -> onIntroduction(nowNanos, from, endpoints, response);
            case SeedMessage.RetryLater response -> onRetryLater(nowNanos, response);
        }
        tick(nowNanos);
    }

    private void onRetryLater(long nowNanos, SeedMessage.RetryLater response) {
        polling.seedOf(response.sequence())
                .ifPresent(seed -> obstacles.recordFailure(nowNanos, seed, response.reason(), SeedFailure.DEFERRED));
        searches.values()
                .forEach(search -> search.takeRequest(response.sequence()).ifPresent(address -> {
                    boolean busy = response.reason().isEmpty();
                    obstacles.recordFailure(
                            nowNanos,
                            address,
                            busy ? "busy" : response.reason(),
                            busy ? SeedFailure.SLOW : SeedFailure.DEFERRED);
                    search.onDeferred(nowNanos, TimeUnit.MILLISECONDS.toNanos(response.millis()));
                }));
    }

    private void onIntroduction(long nowNanos, NodeId from, Endpoints endpoints, SeedMessage.Introduction response) {
        Optional<String> polledSeed = polling.seedOf(response.sequence());
        polledSeed.ifPresent(obstacles::recordResponse);
        if (polledSeed.isPresent() || response.sequence() == natSequence) {
            passResponseToNatTest(nowNanos, from, endpoints, response);
        }
        searches.forEach((group, search) -> search.takeRequest(response.sequence())
                .ifPresent(address -> {
                    obstacles.recordResponse(address);
                    learnCores(response.cores());
                    // If the responder is an edge node, is not a configured seed and sees no address translation, it
                    // might be on this node's own network. Its response then says nothing about NAT.
                    if (!from.isEdge()
                            || seeds.contains(address)
                            || !response.observedHost().equals(Optional.of(endpoints.localHost()))) {
                        passResponseToNatTest(nowNanos, from, endpoints, response);
                    } else {
                        response.publicAddress().ifPresent(nat::presumePublicAddress);
                        advanceNatTest(nowNanos);
                    }
                    onMembersNamed(nowNanos, group, search, response.members());
                }));
    }

    private void passResponseToNatTest(
            long nowNanos, NodeId seed, Endpoints endpoints, SeedMessage.Introduction response) {
        if (nat.onSeedResponse(nowNanos, seed.name(), response.observedHost(), endpoints.localHost())) {
            actions.respond(seed, new SeedMessage.DialBack());
        }
    }

    /** A node, whose name the link has verified, has connected in response to a {@link SeedMessage.DialBack}. */
    public void dialledBack(long nowNanos, NodeId from) {
        nat.dialledBack(from.name());
        tick(nowNanos);
    }

    /** This node's public address if it is known or presumed to be behind NAT ({@link NatTest}); otherwise empty. */
    public String publicAddress() {
        return nat.publicAddress();
    }

    private void advanceNatTest(long nowNanos) {
        if (nat.tick(nowNanos) && !seeds.isEmpty()) {
            natSequence = ++sequence;
            actions.ask(
                    SeedAddress.configured(seeds.get(random.nextInt(seeds.size()))),
                    new SeedMessage.Check(natSequence));
        }
        if (!publicAddress().equals(reportedPublicAddress)) {
            reportedPublicAddress = publicAddress();
            actions.logInfo(
                    reportedPublicAddress.isEmpty()
                            ? "is reachable from its seeds"
                            : "is behind NAT, with the public address " + reportedPublicAddress
                                    + "; it relays only on its local network");
            actions.publicAddressChanged(reportedPublicAddress);
            save(remembered.addresses());
        }
        if (!nat.isDeciding()) {
            withheldMembers.forEach((group, members) -> actions.introduced(group, List.copyOf(members)));
            withheldMembers.clear();
        }
    }

    private void save(List<SeedAddress> contacts) {
        actions.remember(new RememberedNetwork(contacts, publicAddress()));
    }

    /** Passes members to the group, or withholds them until the NAT test has its first result. */
    private void introduced(String group, List<NodeId> members) {
        if (nat.isDeciding()) {
            Set<NodeId> all = withheldMembers.computeIfAbsent(group, _ -> new LinkedHashSet<>());
            members.stream().limit(SeedMessage.LIST_MAX - all.size()).forEach(all::add);
        } else {
            actions.introduced(group, members);
        }
    }

    /**
     * No link to an address could be opened.
     *
     * @param cause shown to the operator
     */
    public void unreachable(long nowNanos, String address, String cause, SeedFailure failure) {
        obstacles.recordFailure(nowNanos, address, cause, failure);
        if (searches.values().stream().anyMatch(SeedSearch::mayBeCutOff)) {
            obstacles.warnIfCutOff(nowNanos, actions);
        }
        searches.values().forEach(search -> search.onUnreachable(nowNanos, address));
        tick(nowNanos);
    }

    /** When the core needs a {@link #tick} at the latest, or {@link dev.banyan.tree.protocol.TreeProtocol#NEVER}. */
    public long nextWakeNanos() {
        long next = Math.min(Math.min(remembered.nextWakeNanos(), obstacles.nextWakeNanos()), nat.nextWakeNanos());
        for (SeedSearch search : searches.values()) {
            next = Math.min(next, search.nextWakeNanos());
        }
        return searches.isEmpty() ? Math.min(next, polling.nextWakeNanos()) : next;
    }

    /** Runs the timers that are due. */
    public void tick(long nowNanos) {
        advanceNatTest(nowNanos);
        searches.forEach((group, search) -> {
            if (search.nextWakeNanos() <= nowNanos) {
                advanceSearch(nowNanos, group, search);
            }
        });
        remembered.takeIfSaveDue(nowNanos).ifPresent(this::save);
        if (searches.isEmpty() && polling.startRoundIfDue(nowNanos)) {
            for (String seed : seeds) {
                polling.recordCheck(++sequence, seed);
                actions.ask(SeedAddress.configured(seed), new SeedMessage.Check(sequence));
            }
        }
        boolean waiting = searches.isEmpty()
                ? polling.isStarted() && !hasRespondingSeed()
                : searches.values().stream().anyMatch(SeedSearch::isWaitingForSeeds);
        obstacles.setWaiting(nowNanos, cluster.isEmpty() && waiting);
        obstacles.logIfDue(nowNanos, actions);
    }

    /** Describes what an edge node is waiting for; empty if it has been introduced to all its groups. */
    public String describeWait(long nowNanos) {
        return obstacles.describeWait(nowNanos);
    }

    /** Returns the reasons if an edge node is waiting and every seed refuses it. */
    public Optional<String> refusal() {
        return obstacles.refusal();
    }

    /** Returns the ID of the core node with this name and link address, or else an edge node's ID. The incarnation is unknown, and set to 0. */
    public NodeId nodeAt(String name, String address) {
        return cores().stream()
                .filter(core -> core.name().equals(name) && core.linkAddress().equals(address))
                .map(core -> new NodeId(name, 0, core.controlAddress()))
                .findFirst()
                .orElseGet(() -> NodeId.edge(name, 0, address));
    }

    /** Returns the link address of a core node, if it is known. */
    public Optional<String> linkAddressOf(NodeId core) {
        return cores().stream()
                .filter(known -> known.name().equals(core.name())
                        && known.controlAddress().equals(core.address()))
                .map(CoreCluster.Core::linkAddress)
                .findFirst();
    }

    private void advanceSearch(long nowNanos, String group, SeedSearch search) {
        if (search.takeFoundingIfDue(nowNanos)) {
            introduced(group, List.of());
        }
        boolean mayAsk = cluster.map(CoreCluster::hasEdges).orElse(true);
        List<SeedAddress> first = mayAsk ? seedsAndCores() : List.of();
        List<SeedAddress> others =
                mayAsk ? withoutSelfAndSeeds(remembered.addresses().stream()).toList() : List.of();
        for (SeedAddress seed : search.startRoundIfDue(nowNanos, first, others)) {
            search.recordRequest(++sequence, seed.address());
            List<NodeId> members = search.isRoot()
                    ? distinctCapped(search.contacts().stream().filter(SeedMessage::hasValidSyntax))
                    : List.of();
            actions.ask(
                    seed,
                    new SeedMessage.Introduce(sequence, group, search.self().incarnation(), search.isRoot(), members));
        }
    }

    private List<SeedAddress> seedsAndCores() {
        Stream<SeedAddress> cores = cores().stream().map(core -> SeedAddress.of(core.name(), core.linkAddress()));
        return Stream.concat(seeds.stream().map(SeedAddress::configured), withoutSelfAndSeeds(cores))
                .toList();
    }

    private Stream<SeedAddress> withoutSelfAndSeeds(Stream<SeedAddress> learnt) {
        return learnt.filter(seed -> !seed.address().equals(linkAddress) && !seeds.contains(seed.address()));
    }

    private void onIntroduceRequest(long nowNanos, NodeId from, Endpoints endpoints, SeedMessage.Introduce request) {
        Optional<String> obstacle = from.isEdge() ? cluster.flatMap(CoreCluster::admitEdge) : Optional.empty();
        if (obstacle.isPresent()) {
            actions.respond(
                    from, new SeedMessage.RetryLater(request.sequence(), ADMISSION_RETRY_MILLIS, obstacle.get()));
            return;
        }
        OptionalLong waitNanos = request.root() ? OptionalLong.empty() : board.admitOrDefer(nowNanos);
        if (waitNanos.isPresent()) {
            long millis = TimeUnit.NANOSECONDS.toMillis(waitNanos.getAsLong());
            actions.respond(from, new SeedMessage.RetryLater(request.sequence(), millis, ""));
            return;
        }
        String group = request.group();
        SeedSearch ownSearch = searches.get(group);
        List<NodeId> members = new ArrayList<>();
        if (ownSearch != null) {
            members.add(ownSearch.self());
        }
        members.addAll(board.members(nowNanos, group));
        if (ownSearch != null) {
            members.addAll(ownSearch.contacts());
        }
        members.removeIf(member -> !member.isDialable()
                || !SeedMessage.hasValidSyntax(member)
                || member.name().equals(from.name()));
        actions.respond(from, introduction(request.sequence(), distinctCapped(members.stream()), endpoints));
        if (from.isDialable()) {
            recordOnBoard(nowNanos, new NodeId(from.name(), request.incarnation(), from.address()), request);
        }
    }

    private SeedMessage introduction(long requestSequence, List<NodeId> members, Endpoints endpoints) {
        return new SeedMessage.Introduction(
                requestSequence,
                members,
                cores(),
                Optional.of(endpoints.remoteHost()),
                Optional.of(publicAddress()).filter(address -> !address.isEmpty()));
    }

    private void recordOnBoard(long nowNanos, NodeId sender, SeedMessage.Introduce request) {
        if (request.root()) {
            board.recordRoot(nowNanos, request.group(), sender, request.members());
        } else {
            board.recordNewcomer(nowNanos, request.group(), sender);
        }
        SeedSearch ownSearch = searches.get(request.group());
        if (ownSearch != null && (ownSearch.isWaitingForSeeds() || (ownSearch.isRoot() && request.root()))) {
            onMembersNamed(nowNanos, request.group(), ownSearch, List.of(sender));
        }
    }

    private void onMembersNamed(long nowNanos, String group, SeedSearch search, List<NodeId> members) {
        search.onMembersListed(nowNanos, members).ifPresent(all -> introduced(group, all));
    }

    private void learnCores(List<CoreCluster.Core> cores) {
        if (cluster.isEmpty() && !cores.isEmpty()) {
            learntCores = cores;
        }
    }

    private List<CoreCluster.Core> cores() {
        return cluster.map(known -> distinctCapped(known.cores().stream()
                        .filter(core -> Stream.of(core.name(), core.controlAddress(), core.linkAddress())
                                .allMatch(SeedMessage.NAME_OR_ADDRESS.asMatchPredicate()))))
                .orElse(learntCores);
    }

    private static <T> List<T> distinctCapped(Stream<T> all) {
        return all.distinct().limit(SeedMessage.LIST_MAX).toList();
    }
}
