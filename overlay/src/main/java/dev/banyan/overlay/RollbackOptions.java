package dev.banyan.overlay;

import java.util.Optional;

/** Options for the rollback of a deployment. Immutable. By default, the last deployment is undone in batches. */
public final class RollbackOptions {
    private final Optional<String> version;
    private final Optional<Selector> selector;
    private final boolean immediate;
    private final String message;

    private RollbackOptions(Optional<String> version, Optional<Selector> selector, boolean immediate, String message) {
        this.version = version;
        this.selector = selector;
        this.immediate = immediate;
        this.message = message;
    }

    /** Returns the default options. */
    public static RollbackOptions defaults() {
        return new RollbackOptions(Optional.empty(), Optional.empty(), false, "");
    }

    /** Returns a prefix of the ID of the version to return to; empty for each member's previous version. */
    public Optional<String> version() {
        return version;
    }

    /** Returns the selector of the members to roll back; empty for the targets of the last deployment. */
    public Optional<Selector> selector() {
        return selector;
    }

    /** Returns whether all members switch at once. */
    public boolean immediate() {
        return immediate;
    }

    /** Returns the message that describes the rollback in the deployment's history. */
    public String message() {
        return message;
    }

    /** Returns a copy that rolls back to the stable version whose ID begins with these digits. */
    public RollbackOptions withVersion(String digits) {
        return new RollbackOptions(Optional.of(digits), selector, immediate, message);
    }

    /** Returns a copy that rolls back only the members that match the selector, including those that match later. */
    public RollbackOptions withSelector(Selector members) {
        return new RollbackOptions(version, Optional.of(members), immediate, message);
    }

    /** Returns a copy with this {@link #immediate} flag. An immediate rollback does not drain members, verify their files or wait for running hooks. */
    public RollbackOptions withImmediate(boolean now) {
        return new RollbackOptions(version, selector, now, message);
    }

    /** Returns a copy with this {@link #message}, which is reduced to one line of at most 200 characters. */
    public RollbackOptions withMessage(String text) {
        return new RollbackOptions(version, selector, immediate, DeployOptions.toHistoryLine(text));
    }
}
