package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Stdin;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.tree.config.TextFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The options with which {@code get} and {@code preload} read a {@link DownloadList} or a {@link HubSnapshot}. */
final class ListOptions {
    private static final int PARALLEL_DEFAULT = 4;
    private static final int PARALLEL_MAX = 16;
    private static final int LIST_BYTES_MAX = 16 << 20;
    private static final Pattern LIST_FILE_NAME = Pattern.compile("[./].*|.*\\.(txt|list)");

    @Option(
            names = {"-i", "--input-file"},
            paramLabel = "LIST",
            description = "Read URLs from this file, or '-' for stdin. Each line has the form"
                    + " 'URL [sha256:HEX] [out=NAME]'; '#' starts a comment.")
    private @Nullable String inputFile;

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description = "With -i or hf://, the number of concurrent downloads, from 1 to " + PARALLEL_MAX
                    + " (default: " + PARALLEL_DEFAULT + ").")
    private int parallel = PARALLEL_DEFAULT;

    @Option(
            names = "--include",
            paramLabel = "PATTERN",
            description = "With hf://, select only matching files, such as '*.safetensors'. Repeatable.")
    private List<String> include = List.of();

    @Option(names = "--exclude", paramLabel = "PATTERN", description = "With hf://, omit matching files. Repeatable.")
    private List<String> exclude = List.of();

    boolean hasInputFile() {
        return inputFile != null;
    }

    int parallel() {
        return parallel;
    }

    /**
     * Requires either {@code -i} or a positional argument, but not both. Rejects the {@code singleOnly} options for a
     * list or an hf:// reference, and the {@code listOnly} options for any other argument.
     */
    void validate(CommandSpec spec, List<String> singleOnly, List<String> listOnly) {
        ParseResult parsed = spec.commandLine().getParseResult();
        if (hasInputFile() == parsed.hasMatchedPositional(0)) {
            throw new UsageException(
                    "give either " + spec.positionalParameters().getFirst().paramLabel() + " or -i LIST");
        }
        String argument = parsed.matchedPositionalValue(0, "");
        // Catch a forgotten -i, but only if the name suggests a list: an image can have the name of a local file.
        if (LIST_FILE_NAME.matcher(argument).matches() && new File(argument).isFile()) {
            throw new UsageException("'" + argument + "' is a file; to read URLs from it, use -i " + argument);
        }
        boolean isHub = HubReference.hasHubScheme(argument);
        if (!isHub && !(include.isEmpty() && exclude.isEmpty())) {
            throw new UsageException("--include and --exclude require hf://OWNER/NAME");
        }
        String form = isHub ? "hf://" : "-i";
        for (String option : hasInputFile() || isHub ? singleOnly : listOnly) {
            if (parsed.hasMatchedOption(option)) {
                throw new UsageException(option
                        + (hasInputFile() || isHub ? " cannot be combined with " + form : " requires -i or hf://"));
            }
        }
        if (parallel < 1 || parallel > PARALLEL_MAX) {
            throw new UsageException("--parallel must be from 1 to " + PARALLEL_MAX + ", was " + parallel);
        }
    }

    /**
     * Resolves an {@code hf://} reference to a commit, selects its files, and reports the result on stderr.
     *
     * @throws IllegalArgumentException if the reference, a pattern or {@code HF_ENDPOINT} is malformed
     */
    HubSnapshot resolveSnapshot(
            String text, FetchOptions options, Console console, NodeOptions node, Map<String, String> environment) {
        HubReference reference = HubReference.parse(text);
        HubEnvironment hub = new HubEnvironment(environment);
        String endpoint = hub.endpoint(node);
        FetchOptions authorized =
                Netrc.read(console, environment).addLogin(OriginClient.requireUri(endpoint), hub.addToken(options));
        try (OriginClient origin = OriginClient.of(node.originSettingsOrDefaults())) {
            HubSnapshot snapshot = new HubClient(console, origin, endpoint, authorized, reference)
                    .snapshot(FilePatterns.pathFilter(include, exclude));
            console.notice("selected " + snapshot.selected().size() + " of "
                    + snapshot.files().size() + " files of " + snapshot);
            return snapshot;
        }
    }

    /** Reads and validates the entire list. Any failure is a usage error. */
    DownloadList readList(InputStream stdin, FetchOptions options, boolean writesFiles) {
        String name = Objects.requireNonNull(inputFile);
        if (name.contains("://")) {
            throw CommandFailedException.usage("-i takes a file or '-', not a URL");
        }
        boolean piped = name.equals("-");
        try {
            String text = piped
                    ? TextFile.read(new Stdin(stdin), LIST_BYTES_MAX)
                    : TextFile.read(Path.of(name), LIST_BYTES_MAX);
            return DownloadList.parse(text, options, writesFiles);
        } catch (NoSuchFileException | AccessDeniedException e) {
            throw CommandFailedException.usage(name + " (-i) does not exist or is not readable");
        } catch (IOException | IllegalArgumentException e) {
            throw CommandFailedException.usage((piped ? "stdin" : name) + ": " + e.getMessage());
        }
    }
}
