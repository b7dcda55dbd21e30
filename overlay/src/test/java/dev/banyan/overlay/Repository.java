package dev.banyan.overlay;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Locates the checkout from the working directory of any module's tests. */
public final class Repository {
    /** The absolute path of the top-level directory. */
    public static final Path ROOT = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
            .filter(directory -> Files.isDirectory(directory.resolve("tree-builder")))
            .findFirst()
            .orElseThrow();

    private Repository() {}
}
