package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.group.membership.core.MemberSearch;
import dev.banyan.tree.actor.TreeBuilder;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;

/** An actor that finds the core nodes of one group, and reports the list, oldest cluster member first, whenever it changes. */
public final class GroupContacts extends AbstractBehavior<GroupContacts.Command> {
    public sealed interface Command {}

    private record ReceptionistListed(Receptionist.Listing listing) implements Command {}

    private record MemberChanged(ClusterEvent.MemberEvent event) implements Command {}

    private record Unreachable(Member member) implements Command {}

    private record ReorderDue() implements Command {}

    private record SettleTimeout() implements Command {}

    private record AskAgain() implements Command {}

    /** Asks a cluster member which members of this group it knows. */
    public record MembersAsked(ActorRef<Command> replyTo) implements Command {}

    /**
     * The answer to {@link MembersAsked}.
     *
     * @param members the oldest members that the responder knows; never empty
     */
    public record MembersTold(List<NodeId> members) implements Command {
        public MembersTold {
            members = List.copyOf(members);
            if (members.size() > RESPONSE_MEMBERS_MAX) {
                throw new IllegalArgumentException(
                        members.size() + " members; at most " + RESPONSE_MEMBERS_MAX + " are allowed");
            }
        }
    }

    /**
     * The actor's collaborators.
     *
     * @param addresses learns the link addresses of the listed nodes before the listener learns of the nodes
     * @param settle how long a node that knows no other member waits before it reports only itself; zero for the node
     *     that founds the cluster, and empty for a node that keeps its earlier contacts until it finds others
     * @param listener receives the group's core nodes whenever they change
     */
    public record Wiring(
            String group,
            NodeId self,
            CoreAddresses addresses,
            Optional<Duration> settle,
            Consumer<List<NodeId>> listener) {}

    /** Cluster events arrive in bursts, so those within this time cause one update of the order. */
    private static final Duration REORDER_DEBOUNCE = Duration.ofMillis(200);

    /** The maximum number of members in a response; enough to find the tree. */
    private static final int RESPONSE_MEMBERS_MAX = 32;

    private static final Duration ASK_INTERVAL = Duration.ofMillis(300);

    private final Wiring wiring;
    private final TimerScheduler<Command> timers;
    private final ClusterMembers members = new ClusterMembers();
    private final ServiceKey<TreeBuilder.Command> serviceKey;
    private final MemberSearch search;
    private List<NodeId> lastReported = List.of();
    /** Whether a list without other nodes may be reported; see {@link Wiring#settle}. */
    private boolean mayReportAlone;

    private boolean reorderScheduled;
    /**
     * Whether the cluster has admitted this node, as shown by a processed cluster event. Until then, the node asks each new
     * cluster member for the group's members, even if its settle time has passed.
     */
    private boolean wasAdmitted;

    private GroupContacts(ActorContext<Command> context, TimerScheduler<Command> timers, Wiring wiring) {
        super(context);
        this.wiring = wiring;
        this.timers = timers;
        this.serviceKey = GroupAddress.serviceKey(wiring.group());
        this.search = new MemberSearch(wiring.self());
        this.mayReportAlone = wiring.settle().filter(Duration::isZero).isPresent();
        this.wasAdmitted = mayReportAlone;

        ActorRef<Receptionist.Listing> listings =
                context.messageAdapter(Receptionist.Listing.class, ReceptionistListed::new);
        context.getSystem().receptionist().tell(Receptionist.subscribe(serviceKey, listings));
        ActorRef<ClusterEvent.MemberEvent> memberEvents =
                context.messageAdapter(ClusterEvent.MemberEvent.class, MemberChanged::new);
        Cluster.get(context.getSystem())
                .subscriptions()
                .tell(Subscribe.create(memberEvents, ClusterEvent.MemberEvent.class));
        ActorRef<ClusterEvent.UnreachableMember> unreachableEvents =
                context.messageAdapter(ClusterEvent.UnreachableMember.class, event -> new Unreachable(event.member()));
        Cluster.get(context.getSystem())
                .subscriptions()
                .tell(Subscribe.create(unreachableEvents, ClusterEvent.UnreachableMember.class));
        if (!mayReportAlone) {
            wiring.settle().ifPresent(settle -> timers.startSingleTimer(new SettleTimeout(), settle));
            timers.startTimerWithFixedDelay(new AskAgain(), ASK_INTERVAL);
        }
    }

    public static Behavior<Command> create(Wiring wiring) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> new GroupContacts(context, timers, wiring)));
    }

    @Override
    public Receive<Command> createReceive() {
        return newReceiveBuilder()
                .onMessage(ReceptionistListed.class, this::onListed)
                .onMessage(MemberChanged.class, this::onMemberChanged)
                .onMessage(Unreachable.class, this::onUnreachable)
                .onMessage(ReorderDue.class, _ -> onReorderDue())
                .onMessage(SettleTimeout.class, _ -> onSettleTimeout())
                .onMessage(AskAgain.class, _ -> onAskAgain())
                .onMessage(MembersAsked.class, this::onMembersAsked)
                .onMessage(MembersTold.class, this::onMembersTold)
                .build();
    }

    private Behavior<Command> onListed(ReceptionistListed listed) {
        search.listingReceived(listed.listing().getServiceInstances(serviceKey).stream()
                .flatMap(ref -> GroupAddress.nodeOf(ref, wiring.self().address()).stream())
                .toList());
        return reportIfChanged();
    }

    /** Updates the search, and schedules a reorder because the receptionist can list a node before its age is known. */
    private Behavior<Command> onMemberChanged(MemberChanged changed) {
        members.onEvent(changed.event());
        wiring.addresses().onEvent(changed.event());
        String address = addressOf(changed.event().member());
        if (changed.event() instanceof ClusterEvent.MemberRemoved) {
            search.memberLost(address);
        } else if ((!mayReportAlone || !wasAdmitted) && search.tryReserveQuestion(address)) {
            ask(address);
        }
        if (!reorderScheduled) {
            reorderScheduled = true;
            timers.startSingleTimer(new ReorderDue(), REORDER_DEBOUNCE);
        }
        return this;
    }

    private Behavior<Command> onUnreachable(Unreachable lost) {
        search.memberLost(addressOf(lost.member()));
        return reportIfChanged();
    }

    /** Ends a burst of cluster events. The events prove that this node is admitted, and may have changed the order. */
    private Behavior<Command> onReorderDue() {
        reorderScheduled = false;
        wasAdmitted = true;
        mayReportAlone |= wiring.settle().isPresent() && isAloneInCluster();
        return reportIfChanged();
    }

    private boolean isAloneInCluster() {
        return members.all().size() == 1
                && members.all().iterator().next().status().equals(MemberStatus.up());
    }

    private Behavior<Command> onSettleTimeout() {
        mayReportAlone = true;
        return reportIfChanged();
    }

    private Behavior<Command> onAskAgain() {
        List<String> addresses = members.all().stream()
                .sorted(Member.ageOrdering())
                .map(GroupContacts::addressOf)
                .toList();
        search.nextRound(addresses).forEach(this::ask);
        if (search.isFinished()) {
            timers.cancel(new AskAgain());
        }
        return this;
    }

    /** Asks the {@code GroupContacts} actor at an address. A node outside the group has no such actor, and does not answer. */
    private void ask(String address) {
        String path =
                GroupAddress.path(getContext().getSystem().name(), address, GroupAddress.contactsName(wiring.group()));
        ActorRefResolver.get(getContext().getSystem())
                .<Command>resolveActorRef(path)
                .tell(new MembersAsked(getContext().getSelf()));
    }

    private Behavior<Command> onMembersAsked(MembersAsked question) {
        List<NodeId> known = oldestFirst(search.members());
        question.replyTo().tell(new MembersTold(known.subList(0, Math.min(known.size(), RESPONSE_MEMBERS_MAX))));
        return this;
    }

    private Behavior<Command> onMembersTold(MembersTold answer) {
        search.answerReceived(answer.members());
        return reportIfChanged();
    }

    private Behavior<Command> reportIfChanged() {
        List<NodeId> known = search.members();
        boolean knowsOthers = known.stream().anyMatch(c -> !c.equals(wiring.self()));
        if (knowsOthers && members.all().isEmpty()) {
            // The order is unknown until the first cluster event arrives.
            return this;
        }
        List<NodeId> contacts = oldestFirst(known);
        if ((mayReportAlone || knowsOthers) && !contacts.equals(lastReported)) {
            lastReported = contacts;
            wiring.listener().accept(contacts);
        }
        return this;
    }

    /** Sorts by age in the cluster. Nodes that the cluster has not reported yet come last, by ID. */
    private List<NodeId> oldestFirst(List<NodeId> known) {
        TreeMap<String, Member> byAddress = new TreeMap<>();
        members.all().forEach(m -> byAddress.put(addressOf(m), m));
        List<NodeId> nodes = new ArrayList<>(known);
        nodes.sort(Comparator.<NodeId, Optional<Member>>comparing(
                        n -> Optional.ofNullable(byAddress.get(n.address())), GroupContacts::byAge)
                .thenComparing(Comparator.naturalOrder()));
        return nodes;
    }

    private static int byAge(Optional<Member> a, Optional<Member> b) {
        if (a.isEmpty() || b.isEmpty()) {
            return Boolean.compare(a.isEmpty(), b.isEmpty());
        }
        return Member.ageOrdering().compare(a.get(), b.get());
    }

    private static String addressOf(Member member) {
        return ClusterMembers.hostPort(member.address());
    }
}
