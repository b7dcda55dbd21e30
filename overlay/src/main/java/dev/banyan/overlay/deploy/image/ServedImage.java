package dev.banyan.overlay.deploy.image;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * An image that an authorised deployer has pushed to this member.
 *
 * @param layout its OCI layout; empty while the member has no intact copy
 * @param isComplete whether all its files are present; if not, the member downloads the image again. The supplier blocks
 * @param verify starts a verification, which replaces a modified copy; does not block
 */
public record ServedImage(
        String tag, String digest, Optional<Path> layout, BooleanSupplier isComplete, Runnable verify) {

    /** The file of a blob or manifest, if the member's copy has one. Its content is not verified. Blocking. */
    public Optional<Path> blob(String blobDigest) {
        return layout.filter(_ -> blobDigest.matches("sha256:[0-9a-f]{64}"))
                .map(directory -> directory.resolve("blobs").resolve(blobDigest.replace(':', '/')))
                .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS));
    }
}
