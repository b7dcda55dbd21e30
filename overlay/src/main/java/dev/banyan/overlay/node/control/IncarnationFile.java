package dev.banyan.overlay.node.control;

import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a node's last incarnation, a number derived from its start time in milliseconds. Earlier releases accept only
 * a number in the file, so a second file, the <em>copy</em>, holds the same number with a checksum. Earlier releases do
 * not update the copy. Blocking.
 */
record IncarnationFile(Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(IncarnationFile.class);
    private static final String COPY_FORMAT = "banyan-incarnation 1\n";
    private static final int BYTES_MAX = 64;

    /**
     * The file's number may exceed the copy's by this much without counting as damaged. Such a lead is harmless, and arises when an
     * earlier release starts with a clock that was set back.
     */
    private static final long LEAD_MILLIS_MAX = 10_000;

    private Path copy() {
        return file.resolveSibling(file.getFileName() + ".copy");
    }

    void write(long incarnation) throws IOException {
        AtomicFile.at(file).writeEvenIfDiskFull(Long.toString(incarnation).getBytes(StandardCharsets.US_ASCII));
        AtomicFile.at(copy())
                .writeEvenIfDiskFull(Checksum.append((COPY_FORMAT + incarnation).getBytes(StandardCharsets.US_ASCII)));
    }

    /** Returns the higher of the undamaged numbers in the file and the copy; 0 if none, or if the file is missing. */
    long read() throws IOException {
        if (!Files.exists(file)) {
            return 0;
        }
        OptionalLong stored = parseNumber(new String(bytesOf(file), StandardCharsets.US_ASCII).strip());
        long copied = readCopy();
        if (stored.isEmpty() || looksLikeBitFlip(stored.getAsLong(), copied)) {
            LOG.warn("{} is damaged; deriving the incarnation from {}", file, copied > 0 ? copy() : "the clock");
            return copied;
        }
        return Math.max(stored.getAsLong(), copied);
    }

    private long readCopy() throws IOException {
        if (!Files.exists(copy())) {
            return 0;
        }
        try {
            String text = new String(Checksum.verifyAndStrip(bytesOf(copy())), StandardCharsets.US_ASCII);
            OptionalLong copied = text.startsWith(COPY_FORMAT)
                    ? parseNumber(text.substring(COPY_FORMAT.length()))
                    : OptionalLong.empty();
            if (copied.isEmpty()) {
                LOG.warn("ignoring {}: it has an unknown format", copy());
            }
            return copied.orElse(0);
        } catch (Checksum.MismatchException e) {
            LOG.warn("ignoring {}: {}", copy(), e.getMessage());
            return 0;
        }
    }

    /** A flipped bit changes one digit, whereas a newer number written by an earlier release differs in several. */
    private static boolean looksLikeBitFlip(long stored, long copied) {
        String one = Long.toString(stored);
        String other = Long.toString(copied);
        return stored - copied > LEAD_MILLIS_MAX
                && one.length() == other.length()
                && IntStream.range(0, one.length())
                                .filter(index -> one.charAt(index) != other.charAt(index))
                                .count()
                        == 1;
    }

    private static byte[] bytesOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(BYTES_MAX);
        }
    }

    private static OptionalLong parseNumber(String text) {
        return text.matches("[0-9]{1,18}") ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
    }
}
