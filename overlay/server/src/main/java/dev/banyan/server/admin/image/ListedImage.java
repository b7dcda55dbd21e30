package dev.banyan.server.admin.image;

import java.io.IOException;
import java.util.List;

/**
 * A container image in an archive's table of contents. Its content is read and verified only if it is to be pushed.
 *
 * @param id equal for entries of the same image
 * @param names the image's names, each with a repository; a bare tag does not count
 * @param label the annotation {@code org.opencontainers.image.ref.name}, which is often only a tag; may be empty
 */
record ListedImage(String id, List<String> names, String label, Reader reader) {
    /** Reads and verifies the image. */
    @FunctionalInterface
    interface Reader {
        VerifiedImage read() throws IOException;
    }
}
