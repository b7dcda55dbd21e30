package dev.banyan.overlay.base.platform;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads Linux's {@code /proc}. Other systems have no such files, so every caller needs a fallback. All methods block. */
public final class ProcFiles {
    private static final boolean IS_AVAILABLE = OperatingSystem.current() == OperatingSystem.LINUX;

    private ProcFiles() {}

    /** The path of an entry such as {@code self/fd}, which need not exist; empty on systems other than Linux. */
    public static Optional<Path> path(String name) {
        return IS_AVAILABLE ? Optional.of(Path.of("/proc", name)) : Optional.empty();
    }

    /** The content of a file such as {@code self/stat}, one character per byte; empty if it cannot be read. */
    public static Optional<String> read(String name) {
        return path(name).flatMap(ProcFiles::read);
    }

    private static Optional<String> read(Path file) {
        // Files.readString would truncate a sysctl file: it first reads one byte, and a second read returns EOF.
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new String(in.readNBytes(Integer.MAX_VALUE), StandardCharsets.ISO_8859_1));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
