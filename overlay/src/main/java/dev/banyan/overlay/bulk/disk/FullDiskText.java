package dev.banyan.overlay.bulk.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Knows a full disk by what the system says of it. The JDK has no exception of its own for that and hands on the system's text, which on Linux
 * is in the user's language. A device that is always full tells that text; no other system translates it.
 */
final class FullDiskText {
    private static final Path ALWAYS_FULL = Path.of("/dev/full");
    private static final List<String> ENGLISH = List.of("no space left", "not enough space", "quota exceeded");
    private static final List<String> KNOWN =
            Stream.concat(ENGLISH.stream(), ownText()).toList();

    private FullDiskText() {}

    /** Whether this is what the JDK says when a disk or a quota is full. */
    static boolean isIn(String message) {
        String lower = message.toLowerCase(Locale.ROOT);
        return KNOWN.stream().anyMatch(lower::contains);
    }

    private static Stream<String> ownText() {
        try (FileChannel full = FileChannel.open(ALWAYS_FULL, StandardOpenOption.WRITE)) {
            full.write(ByteBuffer.allocate(1));
            return Stream.empty();
        } catch (IOException e) {
            // No such device (another system, a bare chroot) has a text of its own, which must not count: it names the
            // path.
            String text = String.valueOf(e.getMessage());
            return text.contains(ALWAYS_FULL.toString()) ? Stream.empty() : Stream.of(text.toLowerCase(Locale.ROOT));
        }
    }
}
