package dev.banyan.server.service;

import dev.banyan.overlay.base.platform.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs systemd's programs. All methods block. */
public final class Systemd {
    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Systemd() {}

    /** Whether systemd manages this host. */
    static boolean isRunning() {
        return Files.isDirectory(Path.of("/run/systemd/system"));
    }

    /**
     * Notifies systemd of the node's state, such as {@code READY=1}. Runs {@code systemd-notify}, because Java has no Unix datagram
     * sockets. A failure is only logged.
     */
    public static void notifyState(List<String> assignments) {
        try {
            run(Stream.concat(Stream.of("systemd-notify"), assignments.stream()).toList());
        } catch (IOException e) {
            LOG.warn("cannot report the node's state to systemd: {}", e.getMessage());
        }
    }

    /** Runs a command and returns its output. The output is read at the end, so it must fit into a pipe's buffer. */
    static String run(List<String> command) throws IOException {
        Process process = Programs.builder(command).redirectErrorStream(true).start();
        try {
            if (!process.waitFor(TIMEOUT)) {
                throw new IOException(command.getFirst() + " timed out");
            }
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.exitValue() != 0) {
                throw new IOException(command.getFirst() + " failed: " + output.strip());
            }
            return output;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroyForcibly();
        }
    }
}
