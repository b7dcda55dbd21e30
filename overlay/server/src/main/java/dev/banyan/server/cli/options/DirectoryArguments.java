package dev.banyan.server.cli.options;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.server.cli.UsageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for a directory: which files and metadata to send, and how many versions to retain. */
public final class DirectoryArguments {
    private static final Set<String> BUILD_DIRECTORIES = Set.of("dist", "build", "out", "target", "public", "_site");

    @Option(
            names = "--exclude",
            paramLabel = "GLOB",
            description = "Exclude matching files from a directory, in .gitignore syntax. Files named"
                    + " .banyanignore in the directory also apply. Repeatable.")
    private List<String> exclude = List.of();

    @Option(
            names = "--include",
            paramLabel = "GLOB",
            description =
                    "Send matching files that would be excluded, such as .git, or refused as secrets, such as .env. Cannot apply inside an excluded directory. Repeatable.")
    private List<String> include = List.of();

    @Option(
            names = "--executable",
            paramLabel = "GLOB",
            description = "Send matching files as executable; it is an error if none matches. On Windows, files that"
                    + " start with #! and Linux programs are detected. Repeatable.")
    private List<String> executable = List.of();

    @Option(
            names = "--owner",
            description = "Preserve a directory's owners, groups, and setuid and setgid bits. Requires"
                    + " recipients that run as root with banyan.bulk.receive-owners = on.")
    private boolean withOwners;

    @Option(
            names = "--keep-versions",
            paramLabel = "N",
            description = "How many previous versions of a directory each member retains (default:"
                    + " the last value; at first, 1). A previous version always remains for at least 10 minutes.")
    private @Nullable Integer keepVersions;

    /** Throws {@link UsageException} if a directory has a generic name, such as {@code dist}, that many projects use. */
    public void refuseGenericName(Path path) {
        String name = String.valueOf(path.getFileName());
        if (BUILD_DIRECTORIES.contains(name) && Files.isDirectory(path)) {
            throw new UsageException("any project can have a directory " + name
                    + ", so one could replace another; name the application with --name, or confirm with --name "
                    + name);
        }
    }

    public boolean withOwners() {
        return withOwners;
    }

    public boolean hasExecutablePatterns() {
        return !executable.isEmpty();
    }

    /** Returns the options. Throws {@link UsageException} if a value is invalid. */
    public DirectoryOptions options() {
        try {
            DirectoryOptions options = DirectoryOptions.defaults()
                    .withExclude(exclude)
                    .withInclude(include)
                    .withExecutable(executable)
                    .withOwners(withOwners);
            return keepVersions == null ? options : options.withKeepVersions(keepVersions);
        } catch (IllegalArgumentException e) {
            throw new UsageException("--keep-versions: " + e.getMessage());
        }
    }
}
