package dev.banyan.server.admin.json;

import java.util.List;
import java.util.OptionalInt;

/**
 * The options of a request to push container images from an archive to the members.
 *
 * @param tags the names to push under; empty to use the names in the archive
 * @param image the image to push from an archive with several; empty for all
 * @param selector selects the target members; empty to inherit the selector of the last push
 * @param allMembers whether an empty selector means all members instead
 * @param keep the number of images to keep, or {@link #KEEP_ALL}; empty to inherit the value of the last push
 * @param pin whether the pushed images are exempt from expiry
 * @param maxFailures the number of target members that may refuse the push
 */
public record ImageRequest(
        List<String> tags,
        String image,
        String selector,
        boolean allMembers,
        OptionalInt keep,
        boolean pin,
        int maxFailures) {
    /** The value of {@code keep} that disables the expiry of older images. */
    public static final int KEEP_ALL = -1;

    /** Returns a copy with the given selector. Here an empty one means all members, not the last push's selector. */
    public ImageRequest withSelector(String newSelector) {
        return new ImageRequest(tags, image, newSelector, newSelector.isEmpty(), keep, pin, maxFailures);
    }
}
