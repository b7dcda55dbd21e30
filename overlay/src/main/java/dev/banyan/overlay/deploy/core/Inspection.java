package dev.banyan.overlay.deploy.core;

import java.util.Optional;

/**
 * The result of looking for a version on a member's disk.
 *
 * @param isCurrent whether the name points to the best copy
 * @param detail the modification, or the obstacle
 * @param sent the version that the name points to, if its hook has succeeded or the member has none
 */
public record Inspection(Presence presence, boolean isCurrent, String detail, Optional<Content> sent) {
    /** The condition of the best copy. */
    public enum Presence {
        MISSING,
        INTACT,
        MODIFIED,
        /** The member has the files, and waits for an image that the version needs. */
        AWAITS_IMAGE,
        /** The version cannot be stored or activated under the name. */
        BLOCKED
    }

    /** The same files, with an obstacle to their activation. */
    public Inspection as(Presence other, String cause) {
        return new Inspection(other, isCurrent, cause, sent);
    }
}
