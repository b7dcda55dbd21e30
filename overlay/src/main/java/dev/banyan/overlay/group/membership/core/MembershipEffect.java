package dev.banyan.overlay.group.membership.core;

import java.util.List;

/** What the host of a {@link MembershipCore} must do. */
public sealed interface MembershipEffect {
    /** One method per effect. */
    interface Visitor {
        /** See {@link Join}. */
        void join(Join effect);

        /** See {@link Found}. */
        void found(Found effect);

        /** See {@link Down}. */
        void down(Down effect);

        /** See {@link DownSelf}. */
        void downSelf(DownSelf effect);

        /** See {@link Rebuild}. */
        void rebuild(Rebuild effect);

        /** See {@link GiveUp}. */
        void giveUp(GiveUp effect);

        /** See {@link Restored}. */
        void restored(Restored effect);

        /** See {@link Look}. */
        void look(Look effect);

        /** See {@link AskGroups}. */
        void askGroups(AskGroups effect);

        /** See {@link Warn}. */
        void warn(Warn effect);

        /** See {@link Remember}. */
        void remember(Remember effect);

        /** See {@link Probe}. */
        void probe(Probe effect);

        /** See {@link CheckPorts}. */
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

    /** Replaces the ActorSystem while links and transfers go on, then calls {@link MembershipCore#started}. */
    record Rebuild(String cause) implements MembershipEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.rebuild(this);
        }
    }

    /** The node cannot stay: stops it and tells its owner why. */
    record GiveUp(String reason) implements MembershipEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.giveUp(this);
        }
    }

    /** The node is a member again after a {@link Rebuild}. */
    record Restored(int members, long absenceNanos) implements MembershipEffect {
        @Override
        public void accept(Visitor visitor) {
            visitor.restored(this);
        }
    }

    /** Keeps the members known now for the next life of the node. */
    record Remember(List<String> addresses) implements MembershipEffect {
        public Remember {
            addresses = List.copyOf(addresses);
        }

        @Override
        public void accept(Visitor visitor) {
            visitor.remember(this);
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
