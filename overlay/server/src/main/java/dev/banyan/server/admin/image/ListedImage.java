package dev.banyan.server.admin.image;

import java.io.IOException;
import java.util.List;

/**
 * An entry in the table of contents of an archive. An image is verified only if it is pushed.
 *
 * @param id equal for entries of the same image
 * @param names the names that include a repository
 * @param label the annotation {@code org.opencontainers.image.ref.name}, which is often only a tag; may be empty
 */
record ListedImage(String id, List<String> names, String label, Reader reader) {
    /** Reads and verifies the image. */
    @FunctionalInterface
    interface Reader {
        VerifiedImage read() throws IOException;
    }
}
