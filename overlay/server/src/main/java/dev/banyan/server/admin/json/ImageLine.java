package dev.banyan.server.admin.json;

/**
 * A pushed container image in a response. A push of several tags has one such record for each tag.
 *
 * @param tag empty for a manifest that was pushed by digest
 * @param selector the conditions on labels that select the members that receive the image; empty for all members
 * @param pinned whether the image is exempt from expiry until its tag is pushed again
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
