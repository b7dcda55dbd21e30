package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.base.platform.NativeLibraries;
import dev.banyan.overlay.base.platform.ProcFiles;
import dev.banyan.overlay.base.platform.Scratch;
import dev.banyan.overlay.net.link.LinkSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The properties of the machine that {@link Doctor} examines; tests replace them. */
class Machine {
    static final Machine LOCAL = new Machine();

    private static final Pattern OPEN_FILES = Pattern.compile("(?m)^Max open files +([0-9]+)");

    Instant now() {
        return Instant.now();
    }

    /** The space that is available to this user on the file system of a directory. */
    long freeBytes(Path directory) throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }

    /** Whether this user may read, write and enter a directory. */
    boolean mayUse(Path directory) {
        return Files.isReadable(directory) && Files.isWritable(directory) && Files.isExecutable(directory);
    }

    /** A process's limit of file descriptors; empty if it is unknown or unlimited. */
    OptionalLong openFilesMax(long pid) {
        try {
            Matcher limit = OPEN_FILES.matcher(readProcFile(pid + "/limits").orElse(""));
            return limit.find() ? OptionalLong.of(Long.parseLong(limit.group(1))) : OptionalLong.empty();
        } catch (NumberFormatException tooLarge) {
            return OptionalLong.empty();
        }
    }

    boolean usesEpoll(LinkSettings settings) {
        return settings.usesEpoll();
    }

    /** Whether native libraries load from the temporary directory. If not, a node tries its state directory. */
    boolean canLoadNativeLibraries() {
        return NativeLibraries.canExecute(Scratch.systemDirectory());
    }

    /** The text of a file below {@code /proc}; empty if it cannot be read. */
    Optional<String> readProcFile(String name) {
        return ProcFiles.read(name).map(String::stripTrailing);
    }
}
