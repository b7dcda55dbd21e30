package dev.banyan.overlay.engine.bulk.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Recognizes a full disk by the text of an exception. The JDK has no exception type for this error, and passes on the system's
 * message, which Linux translates into the user's language. This class obtains the translated message by writing to
 * {@code /dev/full}. Other systems do not translate the message.
 */
final class FullDiskText {
    private static final Path ALWAYS_FULL = Path.of("/dev/full");
    private static final List<String> ENGLISH = List.of("no space left", "not enough space", "quota exceeded");
    private static final List<String> KNOWN =
            Stream.concat(ENGLISH.stream(), localizedText()).toList();

    private FullDiskText() {}

    /** Whether the message reports a full disk or an exceeded quota. The latter is recognized only in English. */
    static boolean indicatesFullDisk(String message) {
        String lower = message.toLowerCase(Locale.ROOT);
        return KNOWN.stream().anyMatch(lower::contains);
    }

    private static Stream<String> localizedText() {
        try (FileChannel full = FileChannel.open(ALWAYS_FULL, StandardOpenOption.WRITE)) {
            full.write(ByteBuffer.allocate(1));
            return Stream.empty();
        } catch (IOException e) {
            // If the message contains the path, the device could not be opened (on another system, or in a bare
            // chroot). Such a message does not describe a full disk.
            String text = String.valueOf(e.getMessage());
            return text.contains(ALWAYS_FULL.toString()) ? Stream.empty() : Stream.of(text.toLowerCase(Locale.ROOT));
        }
    }
}
