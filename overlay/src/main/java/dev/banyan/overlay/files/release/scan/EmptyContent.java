package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the empty output of a failed build or dump. All methods block. */
public final class EmptyContent {
    /** The names of the files that a build directory may contain before the build has run. */
    private static final Set<String> PLACEHOLDERS =
            Set.of(IgnoreRules.IGNORE_FILE_NAME, ".gitignore", ".gitkeep", ".keep", ".DS_Store");

    /** In hexadecimal, the output of gzip, zstd, bzip2 and xz for empty input. */
    private static final Pattern COMPRESSED_EMPTY_INPUT = Pattern.compile(
            "1f8b0800.{12}0300(00){8}"
                    + "|28b52ffd2[04]00010000(99e9d851)?|425a683.177245385090(00){4}|fd377a585a00.{12}(00){4}1cdf4421.{20}595a");

    private static final int COMPRESSED_BYTES_MAX = 32;

    private EmptyContent() {}

    /** Whether a file has no bytes, or matches {@link #COMPRESSED_EMPTY_INPUT}. */
    public static boolean isEmptyFile(SourceContent content) throws IOException {
        return content.sizeBytes() == 0
                || (content.sizeBytes() <= COMPRESSED_BYTES_MAX
                        && COMPRESSED_EMPTY_INPUT
                                .matcher(HexFormat.of().formatHex(content.readAll()))
                                .matches());
    }

    /** Whether a directory's stream has only subdirectories, empty files and {@link #PLACEHOLDERS}. */
    public static boolean isEmptyDirectory(SourceContent stream, DirectoryHeader header) throws IOException {
        for (ManifestReader entries = new ManifestReader(stream::read, 0, header.manifestBytes(), 0);
                entries.hasNext(); ) {
            ManifestEntry entry = entries.next();
            if ((entry.sizeBytes() > 0 || entry.kind() == ManifestEntry.Kind.SYMBOLIC_LINK)
                    && !PLACEHOLDERS.contains(
                            entry.path().substring(entry.path().lastIndexOf('/') + 1))) {
                return false;
            }
        }
        return true;
    }
}
