package dev.banyan.overlay.deploy.image;

import java.io.Closeable;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** This member's pushed images, as its mirror uses them. Thread-safe. */
public interface MemberImages {
    /** The images of a repository that this member is to serve, the newest first. Does not block. */
    List<ServedImage> served(String repository);

    /** Returns why {@link #served} may lack an acknowledged push; empty if it does not. Blocks for a few seconds at most. */
    Optional<String> awaitCurrent() throws InterruptedException;

    /**
     * Reads a blob from the background download of an image. The caller verifies its digest. Blocking.
     *
     * @param position the offset in the blob
     * @param mayWait whether the stream may wait for bytes that have not arrived
     * @return empty if no running download has the blob
     */
    Optional<InputStream> arriving(String digest, long position, boolean mayWait);

    /** Whether a background download of a repository is likely to deliver an image's blobs within moments. */
    boolean isExpected(String repository, String imageDigest);

    /** Starts no background download of a repository until the result is closed, so that it can reuse the blobs that a pull fetches. */
    Closeable postpone(String repository);

    /** Sets the function that maps the digest of an image to those of its large blobs. It must not block. */
    void findLayersWith(Function<String, CompletionStage<Set<String>>> layers);
}
