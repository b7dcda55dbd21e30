package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.base.digest.Sha256;
import java.util.Comparator;
import java.util.HexFormat;

/**
 * An entry of the {@link ImageCatalog}: one tag of one image push. It never changes; pushing the tag again adds another entry.
 *
 * @param digest of the manifest or index, as {@code sha256:HEX}
 * @param content the OCI layout that holds only this image
 * @param pinned whether it is exempt from expiry until the tag is pushed again
 * @param keep how many images with this repository and selector are kept, or {@link ImageCatalog#KEEP_ALL}
 */
public record PushedImage(
        Push push, String repository, String tag, String digest, Content content, boolean pinned, int keep) {
    public static final Comparator<PushedImage> NEWEST_FIRST = Comparator.comparingLong(
                    (PushedImage image) -> image.push().millis())
            .thenComparingLong(image -> image.push().id())
            .reversed()
            .thenComparing(PushedImage::name);

    /**
     * One push command, which can add several tags.
     *
     * @param id random
     * @param millis the author's wall clock, raised if necessary above the time of every push that the author knew
     */
    public record Push(long id, String author, long millis, String selector) {}

    /** The ID by which another author's record refers to this entry when removing it. */
    public long id() {
        return HexFormat.fromHexDigitsToLong(Sha256.hex(push.id() + " " + name()), 0, 2 * Long.BYTES);
    }

    /** Returns a copy with no limit on the number of images to keep. */
    public PushedImage withKeepAll() {
        return new PushedImage(push, repository, tag, digest, content, pinned, ImageCatalog.KEEP_ALL);
    }

    /** Returns an unpinned copy whose tag is derived from its digest, in a new push with the same timestamp. */
    PushedImage untagged(long pushId, String author) {
        Push next = new Push(pushId, author, push.millis(), selector());
        return new PushedImage(next, repository, AuxiliaryImages.untaggedTag(digest), digest, content, false, keep);
    }

    public String name() {
        return repository + ":" + tag;
    }

    public String selector() {
        return push.selector();
    }

    /** Whether this is a later push of the same tag. */
    public boolean isLaterPushOf(PushedImage other) {
        return tag.equals(other.tag) && repository.equals(other.repository) && NEWEST_FIRST.compare(this, other) < 0;
    }

    /** Whether this is a later push of the same tag and selector, so no member resolves the tag to {@code other}. */
    boolean replaces(PushedImage other) {
        return isLaterPushOf(other) && selector().equals(other.selector());
    }

    /** Whether this is a later push of the same tag with the same selector, digest and content. */
    public boolean repeats(PushedImage other) {
        return replaces(other) && digest.equals(other.digest) && content.equals(other.content);
    }
}
