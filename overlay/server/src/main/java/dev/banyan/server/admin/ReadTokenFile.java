package dev.banyan.server.admin;

import dev.banyan.tree.config.Section;
import dev.banyan.tree.config.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the read-only token. Unlike the admin token, it survives restarts, and its file may be readable by
 * another user, such as the one that runs Prometheus.
 */
final class ReadTokenFile {
    static final int LENGTH_MIN = 16;
    private static final int FILE_BYTES_MAX = 4096;
    /** The syntax of bearer tokens in RFC 6750. */
    private static final Pattern TOKEN_SYNTAX = Pattern.compile("[A-Za-z0-9._~+/-]+=*");

    private ReadTokenFile() {}

    /**
     * Reads the file that a setting names; empty if it names none.
     *
     * @throws com.typesafe.config.ConfigException if there is no usable token in it
     */
    static Optional<AdminToken> read(Section section, String key) {
        return section.optionalPath(key).map(file -> readToken(section, key, file));
    }

    private static AdminToken readToken(Section section, String key, Path file) {
        String token;
        try {
            if (Files.size(file) > FILE_BYTES_MAX) {
                throw section.invalid(
                        key,
                        "must name a file that contains only a token; " + file + " has " + Files.size(file)
                                + " bytes, more than " + FILE_BYTES_MAX);
            }
            token = TextFile.read(file, FILE_BYTES_MAX).strip();
        } catch (IOException e) {
            throw section.unavailable(key, "must name a file with a token; " + describeFailure(file, e));
        }
        if (!isUsable(token)) {
            throw section.unavailable(
                    key,
                    "must name a file with a token of at least " + LENGTH_MIN
                            + " letters, digits or -._~+/ on one line; " + file
                            + (token.isEmpty() ? " is empty" : " contains a shorter or invalid token")
                            + "; generate one with 'openssl rand -hex 32'");
        }
        return AdminToken.of(token);
    }

    static boolean isUsable(String token) {
        return TOKEN_SYNTAX.matcher(token).matches() && token.length() >= LENGTH_MIN;
    }

    private static String describeFailure(Path file, IOException e) {
        if (e instanceof NoSuchFileException) {
            return file.toAbsolutePath() + " does not exist; create it, for example with 'openssl rand -hex 32'";
        }
        if (e instanceof AccessDeniedException) {
            return file.toAbsolutePath() + " is not readable by the node's user; change its permissions";
        }
        return file.toAbsolutePath() + " cannot be read: " + e.getMessage();
    }
}
