package dev.banyan.server.admin.json;

/**
 * One tag of one push.
 *
 * @param tag empty for a manifest that was pushed by digest
 * @param replaced whether the tag has been pushed again, so that this image is available only by digest
 * @param push the ID of the push
 */
public record ImageLine(
        String repository,
        String tag,
        String digest,
        long bytes,
        String selector,
        boolean pinned,
        boolean replaced,
        String push,
        String author,
        long pushedMillis) {}
