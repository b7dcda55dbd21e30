package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import dev.banyan.tree.config.TextFile;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads an ignore file. An unreadable file fails the send, because secrets that the file should have excluded cannot be
 * taken back once they are sent.
 */
final class IgnoreFile {
    private static final int BYTES_MAX = 1 << 20;

    /** A carriage return before the "]" of a bracket expression belongs to the pattern, and does not end the line. */
    private static final Pattern LINE_END = Pattern.compile("\r\n|\n|\r(?!])");

    private IgnoreFile() {}

    /**
     * Returns the lines as {@link RawNames raw} UTF-8, with one character per byte. Follows symbolic links.
     *
     * @throws StoreException if the file is not a readable text file
     */
    static List<String> lines(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw refused(
                    file,
                    Files.exists(file)
                            ? "it is not a regular file; replace it with one"
                            : "it is a link to " + Files.readSymbolicLink(file)
                                    + ", which is missing or inaccessible; repair or remove the link");
        }
        try (InputStream in = Files.newInputStream(file)) {
            // macOS's icon files are named "Icon" plus CR. Bracket that CR, so that it does not end the line.
            String text = TextFile.readVerbatim(in, BYTES_MAX).replace("Icon\r\r\n", "Icon[\r]\n");
            return LINE_END.splitAsStream(RawNames.ofText(text)).toList();
        } catch (CharConversionException e) {
            throw refused(file, String.valueOf(e.getMessage()));
        } catch (AccessDeniedException e) {
            throw refused(
                    file, "user " + System.getProperty("user.name") + ", who runs this node, needs read permission");
        }
    }

    private static StoreException refused(Path file, String reason) {
        return new StoreException(Kind.IO, "nothing was sent: cannot use the ignore file " + file + ": " + reason);
    }
}
