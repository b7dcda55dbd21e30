package dev.banyan.overlay.deploy.core;

import java.util.Optional;

/**
 * An operator's command that starts a generation. It never changes afterwards.
 *
 * @param number one more than the highest that its author knew; concurrent intents can share it
 * @param id unique, also among concurrent intents
 * @param createdMillis the author's wall clock, for display only
 * @param selector conditions on the labels of the targets; empty for all members
 * @param stable the version to which an abort or a rollback of this generation returns
 * @param stableSelector the selector of that version; the same as {@code selector} if there is none
 */
public record Intent(
        long number,
        String id,
        Kind kind,
        String author,
        long createdMillis,
        String message,
        String selector,
        Content desired,
        Optional<Content> stable,
        String stableSelector,
        Strategy strategy) {
    /** The highest generation number. */
    public static final int NUMBER_MAX = 1 << 30;

    /** The commands. Among concurrent intents, a later constant wins. The names are part of the stored format. */
    public enum Kind {
        DEPLOY,
        ROLLBACK,
        /** Members stop following the name and keep their files. */
        REMOVE,
        /** Members stop following the name and delete its versions. */
        PURGE
    }

    /** Whether the intent ends the deployment. */
    public boolean removes() {
        return kind == Kind.REMOVE || kind == Kind.PURGE;
    }
}
