package dev.banyan.overlay.deploy.core;

import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Overrides the recorded expiry rules for one image push. The override is not recorded. Otherwise, a later push would
 * inherit {@code keep} but not {@code pins}, and would let the exempt tags expire.
 *
 * @param keep the number of images to keep; empty for the recorded number
 * @param pins tests whether a tag is exempt from expiry, even if it was not pinned when it was pushed
 */
public record Retention(OptionalInt keep, Predicate<String> pins) {
    /** Leaves the recorded rules in force. */
    public static final Retention RECORDED = new Retention(OptionalInt.empty(), _ -> false);
}
