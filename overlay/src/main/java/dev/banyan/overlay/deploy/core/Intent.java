package dev.banyan.overlay.deploy.core;

import java.util.Optional;

/**
 * An operator's command that starts a generation. It never changes afterwards.
 *
 * @param number one more than the highest number that the author knew; concurrent intents can share it
 * @param id unique, also among concurrent intents
 * @param createdMillis the author's wall clock; it does not affect the order of generations
 * @param stable the version to return to if this generation is reverted; a member's own can differ ({@link
 *     Ledger#stable})
 * @param stableSelector the selector of that version; the same as {@code selector} if there is none
 * @param details empty if an earlier release of Banyan executed the command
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
        Strategy strategy,
        Optional<Details> details) {
    public static final int NUMBER_MAX = 1 << 30;

    /** The command. Among concurrent intents, the kind declared later wins. The names are part of the stored format. */
    public enum Kind {
        DEPLOY,
        ROLLBACK,
        /** Members stop following the name and keep their files. */
        REMOVE,
        /** Members stop following the name and delete its versions. */
        PURGE
    }

    /**
     * The parts of an intent that format 2 of the record has added.
     *
     * @param stable the stable versions before a deployment, or after a rollback
     * @param fingerprint the desired version's fingerprint, as in {@link Assignment}
     * @param scope the selector of the members that a rollback applies to; for other kinds, the intent's selector
     * @param immediate whether a rollback switches all members at once
     * @param sharing the shared paths, whose data outlives a version
     * @param attribution the remote client that sent the command; added by format 3
     */
    public record Details(
            StableVersions stable,
            String fingerprint,
            String scope,
            boolean immediate,
            Sharing sharing,
            Attribution attribution) {
        public Details(StableVersions stable, String fingerprint, String scope, boolean immediate, Sharing sharing) {
            this(stable, fingerprint, scope, immediate, sharing, Attribution.NONE);
        }
    }

    public Intent with(Strategy newStrategy, Details intentDetails) {
        return new Intent(
                number,
                id,
                kind,
                author,
                createdMillis,
                message,
                selector,
                desired,
                stable,
                stableSelector,
                newStrategy,
                Optional.of(intentDetails));
    }

    /** Returns a copy attributed to a remote client; this intent if it has no details (it is from an older release). */
    public Intent with(Attribution client) {
        return details.map(old -> with(
                        strategy,
                        new Details(old.stable, old.fingerprint, old.scope, old.immediate, old.sharing, client)))
                .orElse(this);
    }

    public Intent withSelectors(String newSelector, String newStableSelector) {
        return new Intent(
                number,
                id,
                kind,
                author,
                createdMillis,
                message,
                newSelector,
                desired,
                stable,
                newStableSelector,
                strategy,
                details);
    }

    public Attribution attribution() {
        return details.map(Details::attribution).orElse(Attribution.NONE);
    }

    /** The selector of the members whose version the command changes. */
    public String scope() {
        return details.map(Details::scope).orElse(selector);
    }

    /** Whether this is a rollback that neither waits for batches nor drains members. */
    public boolean isImmediate() {
        return details.filter(Details::immediate).isPresent();
    }

    public Sharing sharing() {
        return details.map(Details::sharing).orElseGet(() -> Sharing.NONE.share(desired.shared()));
    }

    Assignment assignment() {
        return Assignment.of(
                selector, desired, details.map(Details::fingerprint).orElse(""));
    }

    /** Whether the intent names a version with hooks or images. */
    public boolean hasApplication() {
        return desired.hasApplication()
                || stable.filter(Content::hasApplication).isPresent()
                || details.stream()
                        .flatMap(intentDetails -> intentDetails.stable().assignments().stream())
                        .anyMatch(one -> one.content().hasApplication());
    }

    public boolean removes() {
        return kind == Kind.REMOVE || kind == Kind.PURGE;
    }
}
