package dev.banyan.overlay;

import java.util.List;

/**
 * The state of a deployment and its targets.
 *
 * @param name the deployment's name, with the environment appended unless it is the default environment: {@code shop/live}. The methods
 *     of {@link Deployments} for existing deployments accept this form
 * @param reason why the rollout is paused, has stopped, or starts no wave; otherwise empty
 * @param driver the node that last changed the rollout
 * @param wave the number of waves (batches of targets that activate the version together) that have started
 * @param waveSizes the sizes of the last 50 waves, oldest first
 * @param members the known targets, and the members that refuse to be targets, sorted by name
 * @param unnamedOffline the number of offline targets that {@code members} omits, because their names are unknown in a very large group
 * @param failures the members that failed during the rollout, whatever their state is now
 * @param settled whether no member that responds is still downloading, verifying, activating or waiting for its turn
 * @param notes a warning if {@code members} omits unreachable members. The result of a command also has warnings about
 *     the content and the targets
 * @param verification whether this is the result of {@link Deployments#verify} or {@link Deployments#repair}
 */
public record DeploymentStatus(
        String name,
        DeploymentGeneration generation,
        String reason,
        String driver,
        int wave,
        List<Integer> waveSizes,
        List<Member> members,
        int unnamedOffline,
        List<Failure> failures,
        boolean settled,
        List<String> notes,
        boolean verification) {
    public DeploymentStatus {
        waveSizes = List.copyOf(waveSizes);
        members = List.copyOf(members);
        failures = List.copyOf(failures);
        notes = List.copyOf(notes);
    }

    /** Returns the name without the environment, as members store it. */
    public String plainName() {
        return name.split("/", 2)[0];
    }

    /** Returns the environment; empty for the default one. */
    public String environment() {
        return name.contains("/") ? name.split("/", 2)[1] : "";
    }

    /** The states of a member. */
    public enum MemberState {
        /** The member runs the version and has passed its health check, if it has one. */
        CURRENT,
        /** The member has the version and waits for its turn. */
        STAGED,
        /** The hook or the health check is running. */
        ACTIVATING,
        /** The member is downloading or verifying the version. */
        FETCHING,
        /** The member lacks the version, and no other member is sending it. */
        WAITING,
        /** The member has not received the latest state of the deployment. */
        BEHIND,
        /** The download, the switch, a hook or the health check has failed; see also {@link Member#unhealthy}. */
        FAILED,
        /** The member's files, or the symbolic link to them, have been modified. */
        DRIFTED,
        /** The member matches the selector, but its settings do not allow the deployment, or it matches another environment too. */
        REFUSED,
        /**
         * There is no earlier deployed version to return to. The member runs what it ran before the rollout or, if
         * {@link Member#detail} is not empty, still the withdrawn version.
         */
        UNCHANGED,
        /** The member does not respond. It catches up when it returns. */
        OFFLINE
    }

    /**
     * The state of one member in the deployment.
     *
     * @param version the ID of the version that the member has activated, abbreviated to 12 digits; empty if there is
     *     none or the member is offline
     * @param detail the cause of a failure, drift, refusal or delay
     * @param output the last lines of its failed hook or health check
     */
    public record Member(String name, MemberState state, String version, String detail, List<String> output) {
        public Member {
            output = List.copyOf(output);
        }

        /** Returns whether the member is {@code FAILED} only because its health check fails now, after the rollout. It is current again when a check passes. */
        public boolean unhealthy() {
            return state == MemberState.FAILED && detail.startsWith("unhealthy: ");
        }
    }

    /**
     * A failure during the rollout. Only the first three failures of a rollout have a cause and output.
     *
     * @param wave 0 for a failure during staging
     */
    public record Failure(String member, int wave, String detail, List<String> output) {
        public Failure {
            output = List.copyOf(output);
        }
    }

    /** Returns the number of members in a state. */
    public int count(MemberState state) {
        return (int) members.stream().filter(member -> member.state() == state).count()
                + (state == MemberState.OFFLINE ? unnamedOffline : 0);
    }

    /** Returns whether the generation has finished, as {@link Deployments#completion} defines it. */
    public boolean finished() {
        return switch (generation.state()) {
            case STAGING, ROLLING_OUT, AWAITING_PROMOTION, PAUSED, ROLLING_BACK -> false;
            case SUCCEEDED -> settled;
            case ROLLED_BACK, FAILED, SUPERSEDED, REMOVED -> true;
        };
    }

    /**
     * Returns whether every target responds and has its version, and none is known to be modified, unhealthy or failed. Members check
     * their files for modifications only during a {@link #verification}.
     */
    public boolean intact() {
        return generation.state() != DeploymentState.REMOVED
                && unnamedOffline == 0
                && members.stream().allMatch(member -> switch (member.state()) {
                    case CURRENT -> true;
                    case STAGED, UNCHANGED -> member.detail().isEmpty();
                    case ACTIVATING, FETCHING, WAITING, BEHIND, FAILED, DRIFTED, REFUSED, OFFLINE -> false;
                });
    }

    /**
     * Returns whether the command has had its effect: a deployment or removal has succeeded, or all targets that
     * respond have completed a rollback. The result of a {@link #verification} must also be {@link #intact}.
     */
    public boolean succeeded() {
        if (verification && !intact()) {
            return false;
        }
        long current = count(MemberState.CURRENT)
                + members.stream()
                        .filter(member -> member.state() == MemberState.UNCHANGED
                                && member.detail().isEmpty())
                        .count();
        // A member that refuses the command never catches up, so it is tolerated only if it runs this version or none.
        long tolerated = count(MemberState.OFFLINE)
                - unnamedOffline
                + members.stream()
                        .filter(member -> member.state() == MemberState.REFUSED
                                && generation.version().startsWith(member.version()))
                        .count();
        return switch (generation.state()) {
            case SUCCEEDED, REMOVED -> true;
            case ROLLED_BACK ->
                generation.action().equals("rollback") && current > 0 && current + tolerated == members.size();
            default -> false;
        };
    }
}
