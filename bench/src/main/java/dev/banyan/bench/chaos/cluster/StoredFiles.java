package dev.banyan.bench.chaos.cluster;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Inspects files that a node may be changing at the same time. */
public final class StoredFiles {

    private StoredFiles() {}

    /** Returns the regular files below a directory. Links are not followed, and files that vanish are skipped. */
    public static Map<Path, BasicFileAttributes> listRecursively(Path directory) throws IOException {
        Map<Path, BasicFileAttributes> files = new TreeMap<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.put(file, attributes);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException error) throws IOException {
                if (error instanceof NoSuchFileException) {
                    return FileVisitResult.CONTINUE;
                }
                throw error;
            }
        });
        return files;
    }

    /** Returns a key made of the inode and the content. Renames and hard links keep it; copies and writes do not. */
    public static String identity(Path file, byte[] content) throws IOException {
        return Files.getAttribute(file, "unix:ino") + "/" + Arrays.hashCode(content);
    }
}
