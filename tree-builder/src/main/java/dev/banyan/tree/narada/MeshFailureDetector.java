package dev.banyan.tree.narada;

import java.util.ArrayList;

/** Detects dead neighbours. A silent neighbour is probed several times, and is declared dead if it does not respond. */
record MeshFailureDetector(MeshState state, Mesh mesh) {
    /** Probes silent neighbours or declares them dead. Removes leaving neighbours that no longer linger. */
    void tick() {
        for (Neighbour neighbour : new ArrayList<>(state.neighbours.values())) {
            if (neighbour.leaving) {
                if (!state.members.isLingering(neighbour.member)) {
                    mesh.remove(neighbour);
                    state.members.invalidateList();
                }
            } else if (state.now >= nextProbeNanos(neighbour)) {
                probeOrDeclareDead(neighbour.member);
            }
        }
    }

    long wakeNanos() {
        long wake = MeshState.NEVER;
        for (Neighbour neighbour : state.neighbours.values()) {
            wake = Math.min(wake, neighbour.leaving ? lingerEndNanos(neighbour) : nextProbeNanos(neighbour));
        }
        return wake;
    }

    /** Records a refresh or a probe reply from a member, which need not be a neighbour. */
    void onAlive(KnownMember member) {
        member.livenessProbed = false;
        member.probesUnanswered = 0;
        Neighbour neighbour = state.neighbour(member);
        if (neighbour != null) {
            neighbour.heardNanos = state.now;
        }
    }

    /** Declares the member dead, because its process has ended or it did not respond to the probes. */
    void onDead(KnownMember member) {
        if (member.isLiving()) {
            state.counters.deaths++;
            state.members.declareDead(member);
            if (state.degree() < NaradaSettings.MIN_DEGREE) {
                mesh.scheduleLinkSearch();
            }
        }
    }

    private void probeOrDeclareDead(KnownMember member) {
        if (!member.livenessProbed) {
            member.livenessProbed = true;
            member.probesUnanswered = 0;
        } else {
            member.probesUnanswered++;
        }
        if (member.probesUnanswered < NaradaSettings.PROBE_ATTEMPTS) {
            state.probe(member, false);
        } else {
            onDead(member);
        }
    }

    private long nextProbeNanos(Neighbour neighbour) {
        return neighbour.member.livenessProbed
                ? neighbour.member.probeSentNanos
                        + state.settings.queryTimeout().toNanos()
                : neighbour.heardNanos + state.settings.neighbourTimeoutNanos();
    }

    private long lingerEndNanos(Neighbour neighbour) {
        return neighbour.member.goneNanos + NaradaSettings.LEAVE_LINGER.toNanos();
    }
}
