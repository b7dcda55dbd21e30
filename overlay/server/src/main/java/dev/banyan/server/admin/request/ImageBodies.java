package dev.banyan.server.admin.request;

import dev.banyan.overlay.Selector;
import java.util.List;
import java.util.Optional;

/** The bodies of the requests that push and remove images. */
public final class ImageBodies {
    private ImageBodies() {}

    /** The body of {@code POST /v1/images/push} on the remote port. The fields are those of {@code banyan image push}. */
    @RequestBody(
            usage = "send {\"upload\": ID}; optional fields: \"tags\": [\"shop:1.2\"], \"image\": NAME,"
                    + " \"where\": \"role=web\", \"keep\": 10, \"pin\": false, \"maxFailures\": 0")
    public record PushUploadRequest(
            String upload,
            List<String> tags,
            Optional<String> image,
            Optional<String> where,
            boolean allMembers,
            Optional<Integer> keep,
            boolean pin,
            Optional<Integer> maxFailures) {
        /** Returns the validated selector. */
        public Optional<Selector> selector() {
            return where.map(RequestValues::selector);
        }
    }

    /** The body of {@code POST /v1/images/remove}. */
    @RequestBody(usage = "send {\"image\": \"shop:1.2\"}, or {\"image\": \"shop\", \"allTags\": true}")
    public record RemoveImageRequest(String image, boolean allTags) {}
}
