package dev.banyan.server.doctor;

import dev.banyan.overlay.link.LinkSettings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What {@link Doctor} asks of the machine that it runs on. */
interface Machine {
    /** The one that this process runs on. */
    Machine THIS = new Machine() {
        private static final Pattern OPEN_FILES = Pattern.compile("(?m)^Max open files +([0-9]+)");

        @Override
        public Instant now() {
            return Instant.now();
        }

        @Override
        public long freeBytes(Path directory) throws IOException {
            return Files.getFileStore(directory).getUsableSpace();
        }

        @Override
        public boolean mayUse(Path directory) {
            return Files.isReadable(directory) && Files.isWritable(directory) && Files.isExecutable(directory);
        }

        @Override
        public OptionalLong openFilesMax(long process) {
            try {
                Matcher limit = OPEN_FILES.matcher(Files.readString(Path.of("/proc/" + process + "/limits")));
                return limit.find() ? OptionalLong.of(Long.parseLong(limit.group(1))) : OptionalLong.empty();
            } catch (IOException | NumberFormatException otherSystem) {
                return OptionalLong.empty();
            }
        }

        @Override
        public boolean usesEpoll(LinkSettings settings) {
            return settings.usesEpoll();
        }

        @Override
        public Optional<String> procFile(String name) {
            // One buffered read: a sysctl file may return nothing to a second one.
            try (BufferedReader reader = Files.newBufferedReader(Path.of("/proc", name))) {
                return Optional.of(reader.lines().collect(Collectors.joining("\n")));
            } catch (IOException | UncheckedIOException otherSystem) {
                return Optional.empty();
            }
        }
    };

    /** By its clock. */
    Instant now();

    /** What this user can write to the disk of a directory. */
    long freeBytes(Path directory) throws IOException;

    /** Whether this user may read, write and enter a directory. */
    boolean mayUse(Path directory);

    /** How many files and connections a process may have open; empty if that is not known or without bound. */
    OptionalLong openFilesMax(long process);

    /** Whether links with these settings use epoll. */
    boolean usesEpoll(LinkSettings settings);

    /** The text of a file below {@code /proc}; empty if it cannot be read. */
    Optional<String> procFile(String name);
}
