package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.config.Section;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The settings of the temporary files for piped input, manifests and relayed content, {@code banyan.bulk.spool}.
 *
 * @param directory empty for the temporary directory of the JVM
 * @param bytesMax the maximum size of one piped input, and of content that is relayed through a file
 */
public record SpoolSettings(Optional<Path> directory, long bytesMax) {
    public static SpoolSettings from(Section section) {
        return new SpoolSettings(
                section.optionalPath("directory"), section.bytesBetween(1, TransferHeader.FILE_BYTES_MAX, "limit"));
    }
}
