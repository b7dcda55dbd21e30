package dev.banyan.dist.packages;

import dev.banyan.overlay.Repository;
import dev.banyan.overlay.group.status.BuildVersion;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** The entries of an archive that Maven made, by their paths without a leading dot. */
record PackageContent(Map<String, Item> items) {
    /** Where Maven puts packages. */
    static final Path DIRECTORY = Repository.ROOT.resolve("target/packages");

    /** Longer files are jars and the like. */
    private static final int TEXT_BYTES_MAX = 1 << 20;

    /**
     * @param link where a symbolic link leads; empty for others
     * @param content empty for long files
     */
    @SuppressWarnings("ArrayRecordComponent") // Items are never compared.
    record Item(int mode, String owner, String link, byte[] content) {
        String text() {
            return new String(content, StandardCharsets.UTF_8);
        }

        /** As {@code ls} shows it, in octal. */
        String permissions() {
            return Integer.toOctalString(mode & 0777);
        }
    }

    static Path archive() {
        return DIRECTORY.resolve("banyan-" + BuildVersion.get() + ".tar.gz");
    }

    static Path debian() {
        return DIRECTORY.resolve("banyan_" + BuildVersion.debianVersion() + "_all.deb");
    }

    /** Of a {@code .tar.gz}. */
    static PackageContent of(Path archive) throws IOException {
        try (InputStream file = Files.newInputStream(archive)) {
            return read(file);
        }
    }

    /** @param part {@code control} or {@code data} */
    static PackageContent of(Path debian, String part) throws IOException {
        try (ArArchiveInputStream parts = new ArArchiveInputStream(Files.newInputStream(debian))) {
            for (ArArchiveEntry entry = parts.getNextEntry(); entry != null; entry = parts.getNextEntry()) {
                if (entry.getName().startsWith(part + ".tar")) {
                    return read(parts);
                }
            }
        }
        throw new AssertionError(debian + " has no " + part);
    }

    private static PackageContent read(InputStream compressed) throws IOException {
        Map<String, Item> items = new TreeMap<>();
        TarArchiveInputStream tar = new TarArchiveInputStream(
                new BufferedInputStream(new GZIPInputStream(new BufferedInputStream(compressed))));
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            byte[] content = entry.isFile() && entry.getSize() <= TEXT_BYTES_MAX ? tar.readAllBytes() : new byte[0];
            items.put(
                    entry.getName().replaceFirst("^\\./", "/").replaceFirst("(?<=.)/$", ""),
                    new Item(entry.getMode(), entry.getUserName(), entry.getLinkName(), content));
        }
        return new PackageContent(items);
    }

    Item get(String path) {
        Item item = items.get(path);
        if (item == null) {
            throw new AssertionError(path + " is missing among " + items.keySet());
        }
        return item;
    }
}
