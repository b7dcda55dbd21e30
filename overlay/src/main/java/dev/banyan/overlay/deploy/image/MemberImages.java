package dev.banyan.overlay.deploy.image;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Gives this member's registry mirror access to the images that have been pushed to the member. Thread-safe. */
public interface MemberImages {
    /** The images of a repository that this member is to serve, the newest first. Does not block. */
    List<ServedImage> servedImages(String repository);

    /**
     * Waits up to a few seconds until {@link #servedImages} includes every acknowledged push. Returns empty on success,
     * or else the reason why the images may be out of date.
     */
    Optional<String> awaitCurrent() throws InterruptedException;

    /**
     * Opens a blob in the background download of an image. The caller must verify the blob's digest. Blocking.
     *
     * @param position the offset in the blob
     * @param mayWait whether the stream may wait for bytes that have not arrived
     * @return empty if no download has the blob. If the blob is incomplete, also empty if {@code mayWait} is false or
     *     the download has stalled
     */
    Optional<InputStream> openArrivingBlob(String digest, long position, boolean mayWait);

    /**
     * Whether the background download of an image is about to start, or has ended and the image is about to be served.
     * Also true until the image has been looked for on disk.
     */
    boolean isExpected(String repository, String imageDigest);

    /** Whether a background download of a repository is running, but has not yet received its list of blobs. */
    boolean isDownloadStarting(String repository);

    /**
     * Postpones the background downloads of a repository until the returned action is run, so that they can reuse a blob that a pull is
     * fetching. A download that has already started is not affected. Run the action exactly once.
     */
    Runnable postponeDownloads(String repository);

    /** Sets the function that maps the digest of an image to the digests of its large blobs. The function must not block. */
    void setLayerFinder(Function<String, CompletionStage<Set<String>>> finder);
}
