package dev.banyan.server.admin;

import dev.banyan.server.admin.json.ImageLine;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The pushed images of a node's group. Thread-safe. A refused request fails with an {@code OverlayException}. */
public interface ImageBackend {
    /**
     * Unpacks an archive while it arrives, verifies its images and records their tags. Blocks, and closes the stream.
     *
     * @param unpackedBytesMax the limit of the archive's uncompressed size
     * @param addresses the addresses of this node's remote port; an image name that starts with one loses that prefix
     * @param grantSelector selects the members that the client may affect; empty for all. A push without a selector
     *     inherits the selector of the repository's last push that stayed within these members. If there is no such
     *     push, it uses {@code grantSelector}
     * @param authorize receives each repository before anything is recorded, and throws to refuse the push
     */
    PushReport push(
            InputStream archive,
            long unpackedBytesMax,
            List<String> addresses,
            ImageRequest request,
            String grantSelector,
            Consumer<String> authorize);

    /** Returns the images grouped by repository, the newest of each repository first. */
    List<ImageLine> list();

    /** Asks the members for their states in a push. With {@code byDigest}, a tag that has since moved is no failure. */
    CompletionStage<PushReport> status(String push, boolean byDigest);

    /**
     * Removes a tag, a digest or all tags of a repository, and returns what was removed.
     *
     * @param grantSelector selects the members that the client may affect; empty for all. An image whose selector can
     *     match other members is kept
     */
    CompletionStage<List<ImageLine>> remove(String image, boolean allTags, String grantSelector);
}
