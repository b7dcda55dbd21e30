package dev.banyan.server.cli.client;

import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.server.access.AccessToken;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The token that {@code banyan login} has stored, in a file that only its owner can read. Methods throw {@link CommandFailedException}. */
public record StoredLogin(Path file) {
    private static final int FORMAT = 1;

    record Content(int format, @Nullable String token) {}

    /** Locates the file in {@code $XDG_CONFIG_HOME}, or else in {@code ~/.config}. The file need not exist. */
    public static StoredLogin locate(Map<String, String> environment) {
        String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        Path directory = Path.of(config).isAbsolute()
                ? Path.of(config)
                : Path.of(home.isEmpty() ? System.getProperty("user.home") : home, ".config");
        return new StoredLogin(directory.resolve("banyan").resolve("login.json"));
    }

    /** Whether a token is stored. Never fails, because even commands that need no token call this method. */
    public static boolean existsIn(Map<String, String> environment) {
        try {
            return Files.exists(locate(environment).file);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    /** Returns the token. Error messages never contain the file's content. */
    public AccessToken read() {
        String json;
        try {
            json = Files.readString(file);
        } catch (IOException e) {
            throw new CommandFailedException("cannot read " + file + " (" + e + "); run 'banyan login' again", e);
        }
        try {
            Content content = Json.read(json, Content.class);
            if (content.format() > FORMAT) {
                throw new CommandFailedException(file + " has format " + content.format()
                        + " of a later release; upgrade Banyan, or run 'banyan login' again");
            }
            return AccessToken.parse(String.valueOf(content.token()));
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailedException(file + " is damaged; run 'banyan login' again");
        }
    }

    /** Replaces the token atomically. */
    public void write(AccessToken token) {
        try {
            createDirectory();
            AtomicFile.at(file)
                    .withPermissions("rw-------")
                    .write(Json.line(new Content(FORMAT, token.encode())) + "\n");
        } catch (IOException e) {
            throw new CommandFailedException(
                    "cannot write " + file + " (" + e + "); set XDG_CONFIG_HOME to a writable directory, or use "
                            + AccessToken.VARIABLE,
                    e);
        }
    }

    /** Creates the private directory of the file, if it is missing. */
    void createDirectory() throws IOException {
        Files.createDirectories(file.resolve("../..").normalize());
        AtomicFile.at(file.resolve("..").normalize())
                .withPermissions("rwx------")
                .createDirectories();
    }

    /** Deletes the stored token, and returns whether a token was stored. */
    public boolean delete() {
        try {
            return Files.exists(file) && AtomicFile.at(file).delete();
        } catch (IOException e) {
            throw new CommandFailedException("cannot delete " + file + " (" + e + ")", e);
        }
    }
}
