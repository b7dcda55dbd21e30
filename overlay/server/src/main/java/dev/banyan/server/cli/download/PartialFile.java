package dev.banyan.server.cli.download;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The output of an interrupted download, kept beside its target as {@code .banyan-HASH.partial} for the next command. A command claims and releases
 * the file by renaming it, so two commands never write to it at once.
 *
 * <p>Format 1: the content, then a line of three parts: {@code banyan partial 1}; the SHA-256 of the URL; and the
 * content's version, a string of 64 characters.
 */
final class PartialFile {
    private static final int NAME_HASH_CHARS = 16;
    private static final int VERSION_CHARS = 64;

    private final Path path;
    private final String trailerStart;

    /** @param url the URL without its secrets, because those may differ between commands */
    PartialFile(Path target, String url) {
        String name = Sha256.hex(String.valueOf(target.getFileName())).substring(0, NAME_HASH_CHARS);
        this.path = target.resolveSibling(".banyan-" + name + ".partial");
        this.trailerStart = "\nbanyan partial 1 " + Sha256.hex(url) + " ";
    }

    Path path() {
        return path;
    }

    /** Makes a temporary file the partial file. Syncs it first, so that a power loss cannot damage it unnoticed. */
    void keep(Path temporary, String version) throws IOException {
        try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.APPEND)) {
            Channels.newOutputStream(file).write((trailerStart + version).getBytes(StandardCharsets.US_ASCII));
            file.force(true);
        }
        AtomicFile.at(path).moveFrom(temporary);
    }

    /**
     * Replaces an empty temporary file with the kept content, and returns the content's version; empty if there is no
     * usable content. Content of another URL or format is discarded.
     */
    Optional<String> claimInto(Path temporary) throws IOException {
        try {
            // In a shared directory, another user could have planted the file.
            if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)
                    || !Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(temporary))) {
                return Optional.empty();
            }
            AtomicFile.at(temporary).moveFrom(path);
        } catch (NoSuchFileException e) {
            // A concurrent command has taken it.
            return Optional.empty();
        }
        try (FileChannel file = FileChannel.open(
                temporary, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            long contentBytes = Math.max(0, file.size() - trailerStart.length() - VERSION_CHARS);
            String trailer = new String(
                    Channels.newInputStream(file.position(contentBytes)).readAllBytes(), StandardCharsets.US_ASCII);
            boolean isUsable = contentBytes > 0 && trailer.startsWith(trailerStart);
            file.truncate(isUsable ? contentBytes : 0);
            return isUsable ? Optional.of(trailer.substring(trailerStart.length())) : Optional.empty();
        }
    }
}
