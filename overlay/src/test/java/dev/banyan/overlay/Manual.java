package dev.banyan.overlay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The Markdown files of the repository. */
final class Manual {
    static final Path DOCS = Repository.ROOT.resolve("overlay/docs");

    /** Build output, and the files that the nodes of the quick start receive. */
    private static final Set<String> SKIPPED = Set.of("target", "data");

    private Manual() {}

    /** Returns the absolute paths of all pages, sorted. */
    static List<Path> pages() throws IOException {
        SortedSet<Path> pages = new TreeSet<>();
        Files.walkFileTree(Repository.ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                String name = String.valueOf(directory.getFileName());
                boolean isSkipped = name.startsWith(".") || SKIPPED.contains(name);
                return isSkipped && !directory.equals(Repository.ROOT)
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".md")) {
                    pages.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return List.copyOf(pages);
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
