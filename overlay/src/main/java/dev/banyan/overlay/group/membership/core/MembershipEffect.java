package dev.banyan.overlay.group.membership.core;

import java.util.List;

/** What the host of a {@link MembershipCore} must do. */
public sealed interface MembershipEffect {
    /** One method per effect. */
    interface Visitor {
        void join(Join effect);

        void found(Found effect);

        void down(Down effect);

        void downSelf(DownSelf effect);

        void forNode(ForNode effect);

        void look(Look effect);

        void askGroups(AskGroups effect);

        void warn(Warn effect);

        void probe(Probe effect);

        void checkPorts(CheckPorts effect);
    }

    /** Calls the visitor's method for this effect. */
    void accept(Visitor visitor);

    /** Joins the cluster of the node at this address, {@code host:port}; replaces an attempt that goes on elsewhere. */
    record Join(String address) implements MembershipEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.join(this);
        }
    }

    /** Founds a cluster: joins itself. */
    record Found() implements MembershipEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.found(this);
        }
    }

    /** Downs these members, which nobody in this part of the cluster reaches any more, or which cannot reach all others. */
    record Down(List<String> addresses) implements MembershipEffect {
        public Down {
            addresses = List.copyOf(addresses);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.down(this);
        }
    }

    /** Downs itself, so that those who stay behind do not wait for this node; {@link MembershipCore#removed} follows. */
    record DownSelf() implements MembershipEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.downSelf(this);
        }
    }

    /** An effect that concerns the whole node, and so is executed outside the ActorSystem. */
    sealed interface ForNode extends MembershipEffect {
        @Override
        default void accept(Visitor visitor) {
            visitor.forNode(this);
        }
    }

    /** Replaces the ActorSystem while links and transfers go on, then calls {@link MembershipCore#started}. */
    record Rebuild(String cause) implements ForNode {}

    /** The node cannot stay: stops it and tells its owner why. */
    record GiveUp(String reason) implements ForNode {}

    /** The node is a member again after a {@link Rebuild}. */
    record Restored(int members, long absenceNanos) implements ForNode {}

    /** Keeps the members known now for the next life of the node. */
    record Remember(List<String> addresses) implements ForNode {
        public Remember {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * Asks these, which are not in this node's cluster, whether they are in another one; {@link MembershipCore#met} or
     * {@link MembershipCore#unfit} follows for those that answer.
     */
    record Probe(List<String> addresses) implements MembershipEffect {
        public Probe {
            addresses = List.copyOf(addresses);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.probe(this);
        }
    }

    /** Finds out whether anybody listens at these addresses; {@link MembershipCore#portChecked} follows for each. */
    record CheckPorts(List<String> addresses) implements MembershipEffect {
        public CheckPorts {
            addresses = List.copyOf(addresses);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.checkPorts(this);
        }
    }

    /** Finds out why these do not take this node in; {@link MembershipCore#looked} follows for each. */
    record Look(List<String> addresses) implements MembershipEffect {
        public Look {
            addresses = List.copyOf(addresses);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.look(this);
        }
    }

    /** Asks these members which groups they are in; {@link MembershipCore#groupsTold} follows. */
    record AskGroups(List<String> addresses) implements MembershipEffect {
        public AskGroups {
            addresses = List.copyOf(addresses);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.askGroups(this);
        }
    }

    /** Somebody should know. */
    record Warn(String message) implements MembershipEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.warn(this);
        }
    }
}
