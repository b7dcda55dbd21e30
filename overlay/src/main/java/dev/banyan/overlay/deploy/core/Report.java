package dev.banyan.overlay.deploy.core;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A member's state in one deployment, as it reports it in a survey.
 *
 * @param token the {@link Generation#token} that the state refers to; empty if the member follows no generation
 * @param version the ID of the version that the member has activated, abbreviated on the wire; empty if there is none
 * @param detail the cause of a failure, drift, refusal or delay, or a warning about a successful activation
 * @param output the last lines of a failed hook or health check
 */
public record Report(State state, String token, String version, String detail, List<String> output, Set<Flag> flags) {
    /** How far the member has come with the version. The names are part of the wire format. */
    public enum State {
        /** The deployment does not concern the member, normally because it does not match the selector. */
        OTHER,
        /** The member matches the selector, but its settings or an {@link Flag#OVERLAP} rule out this deployment. */
        REFUSED,
        /** The member has not received the latest state of the deployment, or does not follow it. */
        BEHIND,
        /** The member lacks the version, and no holder is sending it. */
        WAITING,
        /** The member is downloading or inspecting the version, or waits for its images. */
        FETCHING,
        /** The member has the version and waits for its turn. */
        STAGED,
        /** An activation is under way: the drain, the switch, a hook or the health gate. */
        ACTIVATING,
        CURRENT,
        /** The member was healthy, but the version's files or the link to them have been modified. */
        DRIFTED,
        FAILED,
        /**
         * A rollback or abort found no stable version for the member. It runs what it ran before the deployment or, if
         * it is {@link Flag#STRANDED}, the withdrawn version.
         */
        UNCHANGED;

        public boolean isTarget() {
            return this != OTHER && this != REFUSED;
        }

        /** Whether the member has passed its health gate, the last step of an activation. */
        public boolean hasPassedGate() {
            return this == CURRENT || this == DRIFTED;
        }
    }

    /** A fact that supplements the state. The names are part of the wire format. */
    public enum Flag {
        /** The member has a hook or a health check, so it is a meaningful canary. */
        CHECKED,
        /** The member has waited too long for content, or other members' failures deny it a permit. */
        STALLED,
        /** The member is verifying its files or its health. */
        VERIFYING,
        /** The member is the driver: the deployer that starts the waves of the rollout. */
        DRIVES,
        /** The member knows a later {@link Position} of the rollout than the sender of the survey. */
        AHEAD,
        /** The member does not yet know the driver that the survey names, and would still obey an earlier one. */
        FORMER_DRIVER,
        /** The member reads record format 2. Always set, because deployers of version 0.3.0 check for it. */
        FORMAT_2,
        /** The member passed its health gate, but has since failed too many checks. The state is {@code FAILED}. */
        UNHEALTHY,
        /** The member is unhealthy, or its last activation is unfinished or failed, so a switch costs no capacity. */
        DOWN,
        /** The member's health is undecided: its check has not run yet, or has failed less often than the threshold. */
        SUSPECT,
        /** The member keeps a withdrawn version, because no other was deployed to it. */
        STRANDED,
        /** The member matches the selector of another environment too. */
        OVERLAP,
        /** The member supports hooks and images. Always set, because deployers of version 0.3.0 check for it. */
        APPLICATIONS,
        /** The member runs the hooks that the versions of this deployment define. */
        APPLICATION_HOOKS,
        /** The member has the hook for migrations. */
        MIGRATES,
        MIGRATING,
        MIGRATED,
        MIGRATION_FAILED,
        MIGRATION_UNKNOWN
    }

    public Report {
        output = List.copyOf(output);
        flags = Collections.unmodifiableSet(new TreeSet<>(flags));
    }

    /** The report of a member that follows no generation. */
    public static Report of(State state, String detail) {
        return new Report(state, "", "", detail, List.of(), new TreeSet<>());
    }

    public boolean is(Flag flag) {
        return flags.contains(flag);
    }

    public Report withFlagIf(Flag flag, boolean isSet) {
        Set<Flag> next = new TreeSet<>(flags);
        if (isSet) {
            next.add(flag);
        }
        return new Report(state, token, version, detail, output, next);
    }

    /** Sets the detail to {@code note} if the state is {@code CURRENT} and there is no detail yet. */
    public Report withNote(String note) {
        return state == State.CURRENT && detail.isEmpty() ? withState(state, note, output) : this;
    }

    Report withState(State newState, String cause, List<String> outputLines) {
        return new Report(newState, token, version, cause, outputLines, flags);
    }

    /** Adds the flags that follow from the application's hooks, if the member runs such hooks. */
    Report withHookFlagsOf(Application application) {
        boolean isChecked = application.definesHook(Follower.Program.HOOK)
                || application.definesHook(Follower.Program.HEALTH_CHECK);
        return is(Flag.APPLICATION_HOOKS)
                ? withFlagIf(Flag.CHECKED, isChecked)
                        .withFlagIf(Flag.MIGRATES, application.definesHook(Follower.Program.BEFORE_ROLLOUT))
                : this;
    }

    /** Returns this report, changed to {@code BEHIND} if its token is not the expected one. */
    Report relativeTo(String expectedToken) {
        // A non-target reports a token only if a rollback that it has not yet received could apply to it.
        // Without a token, it cannot be behind.
        if ((!state.isTarget() && token.isEmpty()) || token.equals(expectedToken)) {
            return this;
        }
        // Drop STALLED, which refers to another generation. The flag would fail a member that has not even received the
        // expected generation.
        Set<Flag> keptFlags = new TreeSet<>(flags);
        keptFlags.remove(Flag.STALLED);
        return new Report(State.BEHIND, token, version, "", List.of(), keptFlags);
    }
}
