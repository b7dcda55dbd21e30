package dev.banyan.overlay.deploy.core;

import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * The rules for the expiry of older images that one image push applies instead of the recorded rules. Later pushes do not inherit
 * {@code keep}: {@code pins} is not recorded, so those pushes would let the exempt tags expire.
 *
 * @param keep the number of images to keep; empty for the recorded number
 * @param pins whether a tag is exempt from expiry, even if it was not pinned when it was pushed
 */
public record Retention(OptionalInt keep, Predicate<String> pins) {
    /** Leaves the recorded rules in force. */
    public static final Retention RECORDED = new Retention(OptionalInt.empty(), _ -> false);
}
