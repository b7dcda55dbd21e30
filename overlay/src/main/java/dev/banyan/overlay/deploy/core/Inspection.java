package dev.banyan.overlay.deploy.core;

import java.util.Optional;

/**
 * The result of looking for a version on a member's disk.
 *
 * @param isCurrent whether the deployment's symbolic link points to the copy that {@code presence} describes, and the
 *     shared paths of that copy are linked
 * @param detail describes the modification of the copy, or the obstacle to its activation
 * @param sent the version that the deployment's link points to, if the hook has succeeded for that version or the
 *     member has no hook. Before the first deployment, this is the <i>sent version</i>, normally from {@code banyan
 *     send}
 */
public record Inspection(Presence presence, boolean isCurrent, String detail, Optional<Content> sent) {
    /** The condition of the member's copy of the version, or of the best copy if it has several. */
    public enum Presence {
        MISSING,
        INTACT,
        MODIFIED,
        /** The member has the files, and waits for an image that the version needs. */
        AWAITS_IMAGE,
        /** The version cannot be inspected, stored or activated; {@code detail} says why. */
        BLOCKED
    }

    public Inspection withObstacle(Presence newPresence, String cause) {
        return new Inspection(newPresence, isCurrent, cause, sent);
    }
}
