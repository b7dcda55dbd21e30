package dev.banyan.overlay.group.membership;

import dev.banyan.tree.actor.TreeBuilder;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.jspecify.annotations.Nullable;

/**
 * Lists a core node in the cluster as a member of its groups, and lists it again in each new ActorSystem of the cluster.
 * Thread-safe.
 */
public final class CoreGroups {
    /** Carries the control messages of the core nodes that do not send them on mail links. */
    public interface Bridge {
        /** Sends the message and returns true if its recipient is such a node. Must not block. */
        boolean trySend(String group, TreeMail mail);

        /** The behaviour of the actor that stands for a session in the cluster's list. */
        Behavior<TreeBuilder.Command> receiver(NodeId self, GroupMail.Inbox inbox);
    }

    private final CoreAddresses addresses;
    private final Bridge bridge;
    private final Map<String, Session> sessions = new HashMap<>();
    private final Map<String, NodeId> roots = new TreeMap<>();
    private @Nullable ActorRef<ClusterGuardian.Command> guardian;

    public CoreGroups(CoreAddresses addresses, Bridge bridge) {
        this.addresses = addresses;
        this.bridge = bridge;
    }

    /** Lists the current and future sessions in a new ActorSystem. */
    public synchronized void systemStarted(ActorRef<ClusterGuardian.Command> started) {
        guardian = started;
        sessions.values().forEach(Session::list);
    }

    /** The root that this node follows in each group. */
    synchronized Map<String, NodeId> roots() {
        return new TreeMap<>(roots);
    }

    /**
     * Adds the cluster to a group's channel.
     *
     * @param settleTime how long a session waits for other members before it reports only itself
     */
    public GroupMail channel(String group, GroupMail mailLinks, Function<NodeId, Duration> settleTime) {
        return new Channel(group, mailLinks, settleTime);
    }

    private void tell(ClusterGuardian.Command command) {
        if (guardian != null) {
            guardian.tell(command);
        }
    }

    private final class Session {
        private final String group;
        private final NodeId self;
        private final GroupMail.Inbox inbox;
        private final Duration settleTime;
        private volatile boolean knowsOthers;

        Session(String group, NodeId self, GroupMail.Inbox inbox, Duration settleTime) {
            this.group = group;
            this.self = self;
            this.inbox = inbox;
            this.settleTime = settleTime;
        }

        void list() {
            tell(new ClusterGuardian.Start(
                    GroupAddress.sessionName(group, self), Behaviors.<TreeBuilder.Command>setup(context -> {
                        context.getSystem()
                                .receptionist()
                                .tell(Receptionist.register(GroupAddress.serviceKey(group), context.getSelf()));
                        return bridge.receiver(self, inbox);
                    })));
            Optional<Duration> settle = knowsOthers ? Optional.empty() : Optional.of(settleTime);
            tell(new ClusterGuardian.Start(
                    GroupAddress.contactsName(group),
                    GroupContacts.create(new GroupContacts.Wiring(group, self, addresses, settle, this::listed))));
        }

        private void listed(List<NodeId> oldestFirst) {
            knowsOthers = oldestFirst.size() > 1;
            inbox.listed(oldestFirst);
        }

        void unlist() {
            tell(new ClusterGuardian.Stop(GroupAddress.sessionName(group, self)));
            tell(new ClusterGuardian.Stop(GroupAddress.contactsName(group)));
        }
    }

    private final class Channel implements GroupMail {
        private final String group;
        private final GroupMail mailLinks;
        private final Function<NodeId, Duration> settleTime;
        private volatile boolean isCut;

        Channel(String group, GroupMail mailLinks, Function<NodeId, Duration> settleTime) {
            this.group = group;
            this.mailLinks = mailLinks;
            this.settleTime = settleTime;
        }

        @Override
        public void open(NodeId self, Inbox inbox) {
            mailLinks.open(self, inbox);
            Session session = new Session(group, self, inbox, settleTime.apply(self));
            synchronized (CoreGroups.this) {
                endSession();
                sessions.put(group, session);
                session.list();
            }
        }

        private void endSession() {
            roots.remove(group);
            Optional.ofNullable(sessions.remove(group)).ifPresent(Session::unlist);
        }

        @Override
        public void send(TreeMail mail) {
            if (!isCut && !bridge.trySend(group, mail)) {
                mailLinks.send(mail);
            }
        }

        @Override
        public void treeChanged(TreeEvent event) {
            mailLinks.treeChanged(event);
            synchronized (CoreGroups.this) {
                if (event instanceof TreeEvent.RootChanged changed) {
                    roots.put(group, changed.root());
                } else if (event instanceof TreeEvent.Left) {
                    endSession();
                }
            }
        }

        @Override
        public void contactsChanged(List<NodeId> contacts) {
            mailLinks.contactsChanged(contacts);
        }

        @Override
        public void cut() {
            isCut = true;
        }
    }
}
