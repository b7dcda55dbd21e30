package dev.banyan.server.cli.inspect;

import dev.banyan.overlay.base.platform.OperatingSystem;
import dev.banyan.overlay.base.platform.Permissions;
import dev.banyan.overlay.base.platform.Programs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Opens the user's web browser. */
final class Browser {
    private Browser() {}

    /** Returns the command that opens a file in its default application; empty if there is no desktop or the session uses SSH. */
    static List<String> openCommand(OperatingSystem system, Map<String, String> environment) {
        if (environment.containsKey("SSH_CONNECTION")) {
            return List.of();
        } else if (system == OperatingSystem.MACOS) {
            return List.of("open");
        } else if (system == OperatingSystem.WINDOWS) {
            return List.of("explorer.exe");
        }
        boolean desktop = environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY");
        return desktop ? List.of("xdg-open") : List.of();
    }

    /**
     * Opens a secret URL. Other users can see the arguments of a process, so the browser gets a private file that
     * redirects to the URL.
     *
     * @param opener the result of {@link #openCommand}
     * @param page the file to create or replace
     * @return whether the opener was started
     */
    static boolean open(List<String> opener, Path page, String url) {
        try {
            writePrivate(page, "<!doctype html><meta http-equiv=\"refresh\" content=\"0; url=" + url + "\">\n");
            Programs.builder(List.of(opener.getFirst(), page.toAbsolutePath().toString()))
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    private static void writePrivate(Path page, String text) throws IOException {
        Files.deleteIfExists(page);
        Set<StandardOpenOption> createNew = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (OutputStream out = Channels.newOutputStream(Files.newByteChannel(
                page, createNew, Permissions.creationAttributes(page, Permissions.PRIVATE_FILE)))) {
            Permissions.removeInheritedAcl(page, Permissions.PRIVATE_FILE);
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
