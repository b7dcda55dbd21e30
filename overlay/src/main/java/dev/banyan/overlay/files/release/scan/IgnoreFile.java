package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads an ignore file in the encodings and line endings that editors and shells produce. A file that exists and cannot be read fails the send,
 * because the secrets that it excludes could not be recalled.
 */
final class IgnoreFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final String UTF_8_MARK = RawNames.ofText("\uFEFF");

    /** A carriage return that ends a set is part of a pattern. */
    private static final Pattern LINE_END = Pattern.compile("\r\n|\n|\r(?!])");

    private IgnoreFile() {}

    /**
     * The lines as {@link RawNames raw} UTF-8. Follows symbolic links.
     *
     * @throws StoreException if it is not a readable text file
     */
    static List<String> lines(Path file) throws IOException {
        // The usual pattern for the folder icons of macOS, whose name ends with a carriage return.
        String text = decode(file, read(file)).replace("Icon\r\r\n", "Icon[\r]\n");
        // Concatenated files have a byte order mark in the middle.
        return LINE_END.splitAsStream(text)
                .map(line -> line.startsWith(UTF_8_MARK) ? line.substring(UTF_8_MARK.length()) : line)
                .toList();
    }

    private static byte[] read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw refused(
                    file,
                    Files.exists(file)
                            ? "it is not a regular file; replace it with one"
                            : "it is a link to " + Files.readSymbolicLink(file)
                                    + ", which is missing or inaccessible; repair or remove the link");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw refused(file, "it is longer than " + BYTES_MAX + " bytes; shorten it");
            }
            return bytes;
        } catch (AccessDeniedException e) {
            throw refused(
                    file, "user " + System.getProperty("user.name") + ", who runs this node, needs read permission");
        }
    }

    private static String decode(Path file, byte[] bytes) throws StoreException {
        String raw = new String(bytes, StandardCharsets.ISO_8859_1);
        if (raw.indexOf(0) < 0 && !raw.startsWith("\u00FF\u00FE") && !raw.startsWith("\u00FE\u00FF")) {
            return raw;
        }
        return wideCharset(raw)
                .flatMap(charset -> decode(bytes, charset))
                // Lines that a shell appended in ASCII decode as valid nonsense, but leave the last line feed unpaired.
                .filter(text -> text.indexOf(0) < 0 && (!raw.endsWith("\n") || text.endsWith("\n")))
                .map(RawNames::ofText)
                .orElseThrow(() -> refused(file, "it mixes encodings or is not text; save it as UTF-8"));
    }

    /** By the byte order mark, or by where the first character, which is ASCII in practice, has its zeros. */
    private static Optional<Charset> wideCharset(String raw) {
        String name;
        if (raw.startsWith("\0\0")) {
            name = "UTF-32BE";
        } else if (raw.startsWith("\u00FF\u00FE\0\0") || raw.startsWith("\0\0\0", 1)) {
            name = "UTF-32LE";
        } else if (raw.startsWith("\u00FE\u00FF") || raw.startsWith("\0")) {
            name = "UTF-16BE";
        } else if (raw.startsWith("\u00FF\u00FE") || raw.startsWith("\0", 1)) {
            name = "UTF-16LE";
        } else {
            return Optional.empty();
        }
        return Optional.of(Charset.forName(name));
    }

    private static Optional<String> decode(byte[] bytes, Charset charset) {
        try {
            return Optional.of(
                    charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    /** Whether a raw line is valid UTF-8. */
    static boolean isUtf8(String line) {
        return decode(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8)
                .isPresent();
    }

    private static StoreException refused(Path file, String reason) {
        return new StoreException(Kind.IO, "nothing was sent: cannot use the ignore file " + file + ": " + reason);
    }
}
