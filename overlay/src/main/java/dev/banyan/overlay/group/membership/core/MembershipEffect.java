package dev.banyan.overlay.group.membership.core;

import java.util.List;

/** An action that a {@link MembershipCore} requires of its host, the code that runs the state machine. */
public sealed interface MembershipEffect {
    /** Joins the cluster of the node at this {@code host:port}, and cancels any other attempt. */
    record Join(String address) implements MembershipEffect {}

    /** Starts a new cluster, by joining this node to itself. */
    record FoundCluster() implements MembershipEffect {}

    /** Marks cluster members as down, because they are in another partition or at one end of a broken path. */
    record Down(List<String> addresses) implements MembershipEffect {
        public Down {
            addresses = List.copyOf(addresses);
        }
    }

    /** Marks this node as down, so that nobody waits for it; {@link MembershipCore#selfRemoved} normally follows. */
    record DownSelf() implements MembershipEffect {}

    /** An effect that concerns the whole node, and so is executed outside the membership actor. */
    sealed interface NodeEffect extends MembershipEffect {}

    /** Replaces the ActorSystem while the groups continue, then calls {@link MembershipCore#started}. */
    record Rebuild(String cause) implements NodeEffect {}

    /** Stops the node, and reports the reason to the code that started it. */
    record StopNode(String reason) implements NodeEffect {}

    /** Reports that the node is a cluster member again after a {@link Rebuild}. */
    record Restored(int members, long absenceNanos) implements NodeEffect {}

    /** Saves the addresses of the known members for the node's next incarnation. */
    record SaveAddresses(List<String> addresses) implements NodeEffect {
        public SaveAddresses {
            addresses = List.copyOf(addresses);
        }
    }

    /** Sends discovery probes. Each response leads to {@link MembershipCore#probeAnswered} or {@link MembershipCore#incompatible}. */
    record Probe(List<String> addresses) implements MembershipEffect {
        public Probe {
            addresses = List.copyOf(addresses);
        }
    }

    /** Tests whether the ports are open; {@link MembershipCore#portChecked} follows for each. */
    record CheckPorts(List<String> addresses) implements MembershipEffect {
        public CheckPorts {
            addresses = List.copyOf(addresses);
        }
    }

    /** Checks these nodes for a TLS mismatch or rejected certificate; {@link MembershipCore#diagnosed} follows for each. */
    record Diagnose(List<String> addresses) implements MembershipEffect {
        public Diagnose {
            addresses = List.copyOf(addresses);
        }
    }

    /** Asks these members which groups they are in; {@link MembershipCore#groupsReceived} follows. */
    record AskGroups(List<String> addresses) implements MembershipEffect {
        public AskGroups {
            addresses = List.copyOf(addresses);
        }
    }

    record Warn(String message) implements MembershipEffect {}
}
