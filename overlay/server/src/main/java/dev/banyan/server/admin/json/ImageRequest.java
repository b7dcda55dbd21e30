package dev.banyan.server.admin.json;

import java.util.List;
import java.util.OptionalInt;

/**
 * The options of a push.
 *
 * @param tags replace the names in the archive, unless there are none
 * @param image the one to push from an archive with several; empty for all
 * @param selector empty for all members
 * @param keep empty for that of the last push
 */
public record ImageRequest(
        List<String> tags, String image, String selector, OptionalInt keep, boolean pin, int maxFailures) {}
