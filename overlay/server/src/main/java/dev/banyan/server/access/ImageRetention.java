package dev.banyan.server.access;

import dev.banyan.overlay.base.text.Wildcards;
import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.deploy.core.Retention;
import java.util.List;
import java.util.OptionalInt;

/**
 * The retention rules in an access grant. They apply to pushes by registry clients, which cannot specify rules.
 *
 * @param keep the number of images to keep in a repository; 0 to keep the repository's current setting
 * @param pin patterns of the tags that do not expire
 */
public record ImageRetention(int keep, List<String> pin) {
    /** The highest {@link #keep}. */
    public static final int KEEP_MAX = ImageCatalog.KEEP_MAX;

    /** Returns the rules for a push. */
    public Retention rules() {
        return new Retention(
                keep > 0 ? OptionalInt.of(keep) : OptionalInt.empty(), tag -> Wildcards.anyMatches(pin, tag));
    }
}
