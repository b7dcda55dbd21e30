package dev.banyan.overlay.deploy.core;

import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * The rules of expiry that one push applies instead of the recorded ones. Later pushes do not inherit {@code keep}, because they would not know the
 * pins.
 *
 * @param keep the number of images to keep; empty for the recorded one
 * @param pins whether a tag is exempt, also if it was not pinned when it was pushed
 */
public record Retention(OptionalInt keep, Predicate<String> pins) {
    /** Leaves the recorded rules in force. */
    public static final Retention RECORDED = new Retention(OptionalInt.empty(), tag -> false);
}
