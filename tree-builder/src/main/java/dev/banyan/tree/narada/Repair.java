package dev.banyan.tree.narada;

import dev.banyan.tree.protocol.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Detects and heals partitions of the mesh. This node suspects a member that is not its neighbour if no update about
 * that member has arrived for the member timeout. It checks a suspect by asking it for a link. A suspect that accepts
 * becomes a neighbour, and a suspect that does not respond is declared dead.
 *
 * <p>The checks are randomised so that the whole group sends each suspect about one request per
 * {@code refresh-interval}. If a suspicion lasts for another member timeout, this node sends the request in any case.
 */
record Repair(MeshState state, Mesh mesh) {
    /** Requests links to some suspects and to contacts not known to be alive. Called once per refresh interval. */
    void checkSuspects() {
        List<KnownMember> suspects = updateSuspects();
        int suspectCount = suspects.size();
        while (!suspects.isEmpty()
                && state.now - suspects.getFirst().suspectedSinceNanos >= state.settings.memberTimeoutNanos()) {
            requestRepairLink(suspects.removeFirst());
        }
        if (!suspects.isEmpty() && isChosenToAct(suspectCount)) {
            requestRepairLink(suspects.getFirst());
        }
        checkUnknownContacts();
    }

    /** Restarts all failure timeouts after this process has stalled, because it could not hear others meanwhile. */
    void restartTimeouts() {
        for (KnownMember member : state.members.all()) {
            member.lastAliveNanos = state.now;
            member.suspectedSinceNanos = MeshState.NEVER;
        }
        for (Neighbour neighbour : state.neighbours.values()) {
            neighbour.heardNanos = state.now;
        }
    }

    private List<KnownMember> updateSuspects() {
        List<KnownMember> suspects = new ArrayList<>();
        for (KnownMember member : state.members.listed()) {
            if (!member.isLiving() || member == state.members.self() || state.neighbour(member) != null) {
                continue;
            }
            boolean silent = state.now - member.lastAliveNanos > state.settings.memberTimeoutNanos();
            if (silent && member.suspectedSinceNanos == MeshState.NEVER) {
                member.suspectedSinceNanos = state.now;
            }
            if (member.suspectedSinceNanos != MeshState.NEVER && !mesh.isRequestPending(member)) {
                suspects.add(member);
            }
        }
        suspects.sort(Comparator.comparingLong(member -> member.suspectedSinceNanos));
        return suspects;
    }

    private void requestRepairLink(KnownMember member) {
        // Reset the suspicion's start, so that other suspects come first if this one responds but refuses the link.
        member.suspectedSinceNanos = state.now;
        mesh.requestLink(member, MeshMessage.Purpose.REPAIR);
    }

    /** Occasionally requests a link to a contact that is not a live member: it is new, partitioned, or has failed. */
    private void checkUnknownContacts() {
        if (state.members.isFull()) {
            return;
        }
        List<NodeId> unknown = new ArrayList<>();
        for (NodeId contact : state.contacts) {
            KnownMember member = state.members.find(contact);
            if (member == null || member.isGone()) {
                unknown.add(contact);
            }
        }
        if (!unknown.isEmpty() && isChosenToAct(unknown.size())) {
            NodeId chosen = unknown.get(state.random.nextInt(unknown.size()));
            KnownMember member = state.members.find(chosen);
            mesh.requestLink(
                    member == null ? new KnownMember(chosen, NaradaSettings.RTT_SAMPLES) : member,
                    MeshMessage.Purpose.REPAIR);
        }
    }

    /** Returns true with probability {@code count} / group size, so that about {@code count} members of the group act. */
    private boolean isChosenToAct(int count) {
        return state.random.nextDouble() * state.members.livingCount() < count;
    }
}
