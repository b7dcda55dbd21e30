package dev.banyan.overlay.cli;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.admin.SendReport;
import dev.banyan.overlay.origin.NotSharedException;
import dev.banyan.overlay.origin.Origin;
import dev.banyan.overlay.origin.OriginContent;
import dev.banyan.overlay.origin.Retries;
import dev.banyan.tree.config.BitRate;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code banyan get}: a running node brings what a server has, once for its whole group. */
@Command(
        name = "get",
        description = {
            "Fetches a file from a web server through a running node. However many members of the group ask for it, the server sends it"
                    + " once: they take it from each other while it comes.",
            "A server that breaks off is asked for the rest for up to a minute. If the command is repeated, it goes on with what the node"
                    + " has already. Where no node runs, it asks the server itself.",
            "With --to or --where, the file is also preloaded on those members, and the command waits for them."
        })
public final class GetCommand implements Runnable {
    private static final String STDOUT = "-";
    private static final int PART_BYTES = 64 * 1024;

    private final Console console;
    private final OutputStream stdout;
    /** Runs where a signal ends this process while a node fetches. */
    private final Thread farewell;

    @Parameters(paramLabel = "URL", description = "What to fetch: http:// or https://.")
    private String url = "";

    @Option(
            names = {"-o", "-O", "--output"},
            paramLabel = "FILE",
            description =
                    "Where it goes; '-' is stdout (default: the last part of the URL, here). The file appears when all"
                            + " of it is there and right; one of that name is replaced.")
    private @Nullable String output;

    @Option(
            names = "--digest",
            paramLabel = "sha256:HEX",
            description = "What the file must have. It is also found in the group if others fetched it from elsewhere.")
    private @Nullable String digest;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "'NAME: VALUE'",
            description = "A header for that server alone, such as a token; as often as needed.")
    private List<String> headers = List.of();

    @Option(
            names = "--limit",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description =
                    "What each node may send of the file to others: bits per second, or such as 64kbit or 40mbit.")
    private @Nullable BitRate limit;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "2h",
            converter = DurationConverter.class,
            description = "Give up after so long, such as 90s or 20m (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Option(names = "--no-origin", description = "Take only what members of the group have; do not have it fetched.")
    private boolean noOrigin;

    @Option(names = "--no-progress", description = "Show no progress.")
    private boolean noProgress;

    @Option(names = "--json", description = "Print one JSON object: where the file is, its size, and who brought it.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    /**
     * What came.
     *
     * @param file where it is; null for stdout
     * @param from STORE, GROUP or ORIGIN; UNDECIDED where the node did not know yet when it began
     */
    record Got(@Nullable String file, long bytes, double seconds, String from) {}

    GetCommand(Console console) {
        // Not System.out, which keeps to itself what cannot be written.
        this(console, new FileOutputStream(FileDescriptor.out));
    }

    /** @param stdout in place of that of this process */
    GetCommand(Console console, OutputStream stdout) {
        this.console = console;
        this.stdout = stdout;
        this.farewell = new Thread(() -> console.note("banyan: the node goes on fetching it; 'banyan transfers"
                + node.typed() + "' shows it, and 'banyan transfers cancel' ends it"));
    }

    @Override
    public void run() {
        URI uri = checked(() -> Origin.requireUri(url));
        FetchOptions options = checked(() -> new FetchOptions(
                RequestHeaders.parse(headers),
                Optional.ofNullable(digest),
                noOrigin,
                limit == null ? 0 : limit.bitsPerSecond()));
        boolean piped = STDOUT.equals(output);
        if (piped && json) {
            throw new ParameterException(
                    spec.commandLine(), "--json prints to stdout, where -o - sends the file; choose one");
        }
        if (piped && targets.isGiven()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--to or --where prints its result to stdout, where -o - sends the file; choose one");
        }
        Path file = piped ? Path.of(STDOUT) : Path.of(output == null ? lastPart(uri) : output);
        long startNanos = System.nanoTime();
        try (ContentTarget target =
                piped ? ContentTarget.stdout(stdout, options.digest()) : ContentTarget.file(file, options.digest())) {
            // First, so that the others take it while it comes.
            Optional<SendReport> preload = !targets.isGiven()
                    ? Optional.empty()
                    : Optional.of(PreloadCommand.begin(
                            console, node.client(), uri, options, targets.others(console, node.client()), 0));
            String from;
            try {
                from = take(uri, options, target, startNanos);
            } finally {
                forgetFarewell();
            }
            target.finish();
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            if (json) {
                console.printJson(new Got(file.toAbsolutePath().normalize().toString(), target.bytes(), seconds, from));
            } else if (!piped) {
                console.print(file.toString());
            }
            preload.ifPresent(begun -> new SentReport(console, new JvmSignals(), node, SendWait.FOR_ALL, json)
                    .follow(node.client(), begun));
        }
    }

    /** It came, or cannot be had: there is nothing to say when the process ends. */
    private void forgetFarewell() {
        try {
            Runtime.getRuntime().removeShutdownHook(farewell);
        } catch (IllegalStateException e) {
            // The process ends already, and says it.
        }
    }

    private <T> T checked(java.util.function.Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private String lastPart(URI uri) {
        String path = uri.getPath() == null ? "" : uri.getPath();
        String last = path.substring(path.lastIndexOf('/') + 1);
        if (!PipedFile.isName(last)) {
            throw new ParameterException(
                    spec.commandLine(), "the URL does not end with the name of a file; say where it goes: -o FILE");
        }
        return last;
    }

    private ContentSource source(URI uri, FetchOptions options) {
        String why;
        try {
            AdminClient client = node.client();
            if (client.answers()) {
                Runtime.getRuntime().addShutdownHook(farewell);
                return ContentSource.node(client, uri, options);
            }
            why = "nothing answers at " + client.address();
        } catch (ConfigException | CommandFailedException e) {
            why = String.valueOf(e.getMessage());
        }
        if (noOrigin) {
            throw new CommandFailedException("no node runs that could ask its group (--no-origin): " + why);
        }
        console.note("banyan: no node brings it, so the server is asked directly: " + why);
        return ContentSource.direct(uri, options);
    }

    private String take(URI uri, FetchOptions options, ContentTarget target, long startNanos) {
        ContentSource direct = ContentSource.direct(uri, options);
        try {
            return take(source(uri, options), direct, target, startNanos);
        } catch (NotSharedException e) {
            if (noOrigin) {
                throw new CommandFailedException("no member can have it (--no-origin): " + e.getMessage(), e);
            }
            console.note("banyan: the server is asked directly: " + e.getMessage());
        }
        try {
            return take(direct, direct, target, startNanos);
        } catch (NotSharedException e) {
            throw new IllegalStateException("only a node shares", e);
        }
    }

    /** @param direct for when the first source does not answer any more */
    private String take(ContentSource first, ContentSource direct, ContentTarget target, long startNanos)
            throws NotSharedException {
        ContentSource source = first;
        Progress progress = noProgress ? bytes -> {} : null;
        String from = "UNDECIDED";
        String version = null;
        Retries retries = new Retries();
        int attempts = 0;
        try {
            while (true) {
                long before = target.bytes();
                try {
                    ContentSource.Opened opened = source.open(before);
                    if (version != null && !version.equals(opened.version())) {
                        opened.body().close();
                        throw new CommandFailedException(
                                url + " changed at the server while it was fetched; repeat the command");
                    }
                    version = opened.version();
                    from = before == 0 ? opened.from() : from;
                    boolean hasEnd = opened.bytes() != OriginContent.UNKNOWN;
                    if (progress == null) {
                        progress = hasEnd ? console.steadyProgress("fetching", opened.bytes(), "") : bytes -> {};
                    }
                    copy(opened.body(), target, progress, startNanos);
                    if (!hasEnd || target.bytes() == opened.bytes()) {
                        return from;
                    }
                    throw new IOException("it broke off after " + target.bytes() + " of " + opened.bytes() + " bytes");
                } catch (NotSharedException e) {
                    throw e;
                } catch (IOException e) {
                    attempts = target.bytes() > before ? 1 : attempts + 1;
                    if (attempts > 1 && !noOrigin && source.isGone()) {
                        source = direct;
                        attempts = 0;
                        console.note("banyan: the node does not answer any more, so the server is asked directly");
                        continue;
                    }
                    requireTime(startNanos);
                    Waiting.pause(retries.failed(target.bytes(), System.nanoTime())
                            .orElseThrow(() ->
                                    new CommandFailedException("cannot fetch " + url + ": " + e.getMessage(), e)));
                }
            }
        } finally {
            if (progress != null) {
                progress.close();
            }
        }
    }

    private void copy(InputStream body, ContentTarget target, Progress progress, long startNanos) throws IOException {
        try (body) {
            byte[] part = new byte[PART_BYTES];
            for (int length = body.read(part); length >= 0; length = body.read(part)) {
                target.write(part, length);
                progress.reached(target.bytes());
                requireTime(startNanos);
            }
        }
    }

    private void requireTime(long startNanos) {
        if (System.nanoTime() - startNanos > timeout.toNanos()) {
            throw new CommandFailedException("the file did not come within " + Format.seconds(timeout.toMillis() / 1e3)
                    + " (--timeout); repeat the command, which goes on where this one was");
        }
    }
}
