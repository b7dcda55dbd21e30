package dev.banyan.server.cli.download;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.fetch.origin.Origin;
import dev.banyan.overlay.fetch.origin.core.HttpUrl;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.LimitConverter;
import dev.banyan.server.cli.options.NodeOptions;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.transfer.FileNames;
import dev.banyan.server.cli.transfer.TransferMonitor;
import dev.banyan.server.cli.transfer.WaitTarget;
import dev.banyan.tree.config.BitRate;
import dev.banyan.tree.config.Durations;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code banyan get}: downloads a URL through the group's shared cache. */
@Command(
        name = "get",
        description = {
            "Download a URL through the group's shared cache.",
            "The origin sends the content once; members that request it receive it from each other. An"
                    + " interrupted download resumes, also when the command is repeated. Without a running node,"
                    + " the file is downloaded directly. Logins in ~/.netrc are used.",
            "With --to or --where, the content is also preloaded into the caches of those members."
        },
        footer = {
            "banyan get https://example.org/model.bin",
            "banyan get https://example.org/data.tar -o - | tar x",
            "banyan get https://example.org/app.tar -H \"Authorization: Bearer $TOKEN\""
        })
public final class GetCommand implements Runnable {
    private static final String STDOUT = "-";

    private final Console console;
    private final OutputStream stdout;
    /** A shutdown hook that tells the user that the node continues the download. */
    private final Thread exitNotice;

    private final Map<String, String> environment;
    /** Created only if the command downloads from the origin itself. */
    private @Nullable Origin origin;

    @Parameters(paramLabel = "URL", description = "An http:// or https:// URL.")
    private String url = "";

    @Option(
            names = {"-o", "-O", "--output"},
            paramLabel = "FILE",
            description = "The output file, or '-' for stdout (default: the last segment of the URL). The file"
                    + " appears, replacing any existing one, only when it is complete and verified.")
    private @Nullable String output;

    @Option(
            names = "--digest",
            paramLabel = "sha256:HEX",
            description = "The expected digest. Also finds content that members downloaded from another URL.")
    private @Nullable String digest;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "'NAME: VALUE'",
            description = "A request header for the origin, such as a token. Repeatable.")
    private List<String> headers = List.of();

    @Option(
            names = "--limit",
            paramLabel = "RATE",
            converter = LimitConverter.class,
            description = "Limit the rate at which each node uploads this file, in bits per second, such as"
                    + " 64kbit or 40mbit.")
    private @Nullable BitRate limit;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "2h",
            converter = DurationConverter.class,
            description = "Fail after this time, such as 90s or 20m (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Option(
            names = "--no-origin",
            description = "Use only content that members already have; never download it from the origin.")
    private boolean noOrigin;

    @Option(names = "--no-progress", description = "Do not show progress.")
    private boolean noProgress;

    @Option(names = "--json", description = "Print the file's path, size and source as a JSON object.")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before any method runs
    private CommandSpec spec;

    @Mixin
    private final NodeOptions node = new NodeOptions();

    /**
     * The JSON result.
     *
     * @param file the absolute path; null for stdout
     * @param from STORE, GROUP or ORIGIN; UNDECIDED if the node did not know when the response began
     */
    record Result(@Nullable String file, long bytes, double seconds, String from) {}

    public GetCommand(Console console) {
        // Not System.out, which swallows write errors.
        this(console, new FileOutputStream(FileDescriptor.out), System.getenv());
    }

    /** Uses the given stdout and environment instead of those of this process. */
    GetCommand(Console console, OutputStream stdout, Map<String, String> environment) {
        this.environment = environment;
        this.console = console;
        this.stdout = stdout;
        this.exitNotice = new Thread(() -> console.note("banyan: the node continues the download; 'banyan transfers"
                + node.typed() + "' shows it, and 'banyan transfers cancel' stops it"));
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
                    spec.commandLine(), "--json cannot be combined with -o -, because both write to stdout");
        }
        if (piped && targets.isGiven()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--to and --where cannot be combined with -o -, because they print their result to stdout");
        }
        Path file = piped ? Path.of(STDOUT) : Path.of(output == null ? lastPart(uri) : output);
        try (ContentTarget target =
                piped ? ContentTarget.stdout(stdout, options.digest()) : ContentTarget.file(file, options.digest())) {
            withinTimeout(() -> get(uri, options, target, piped ? null : file));
        } finally {
            removeExitNotice();
        }
    }

    /** Socket reads cannot be interrupted, so the work runs on a thread that can be abandoned. */
    private void withinTimeout(Runnable work) {
        FutureTask<Boolean> task = new FutureTask<>(work, true);
        Thread thread = new Thread(task, "banyan-get");
        thread.setDaemon(true);
        thread.start();
        try {
            task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new CommandFailedException(
                    "the download did not finish within " + Durations.text(timeout)
                            + " (--timeout); if a node is running, repeat the command to resume",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException("interrupted", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e.getCause());
        } finally {
            task.cancel(true);
        }
    }

    /** @param file null for stdout */
    private void get(URI uri, FetchOptions options, ContentTarget target, @Nullable Path file) {
        long startNanos = System.nanoTime();
        Netrc netrc = Netrc.read(console, environment);
        // First, so that the recipients receive it during the download.
        Optional<SendReport> preload = !targets.isGiven()
                ? Optional.empty()
                : Optional.of(PreloadCommand.begin(
                        console,
                        node.client(),
                        uri,
                        netrc.addLogin(uri, options),
                        targets.others(console, node.client()),
                        0));
        Function<String, ContentSource> direct = reason -> direct(uri, options, netrc, reason);
        String from;
        try {
            from = new ResumableDownload(console, HttpUrl.of(uri).toString(), target, direct, !noProgress, timeout)
                    .run(firstSource(uri, options, netrc));
        } finally {
            removeExitNotice();
            Optional.ofNullable(origin).ifPresent(Origin::close);
        }
        target.finish();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        if (file != null && json) {
            console.printJson(new Result(file.toAbsolutePath().normalize().toString(), target.bytes(), seconds, from));
        } else if (file != null) {
            console.print(file.toString());
        }
        preload.ifPresent(begun -> new TransferMonitor(console, new JvmSignals(), node, WaitTarget.FOR_ALL, json)
                .follow(node.client(), begun));
    }

    /** Called once the node is no longer downloading for this command. */
    private void removeExitNotice() {
        try {
            Runtime.getRuntime().removeShutdownHook(exitNotice);
        } catch (IllegalStateException e) {
            // The process is already shutting down.
        }
    }

    private <T> T checked(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    private String lastPart(URI uri) {
        String last = HttpUrl.of(uri).lastSegment();
        if (!FileNames.isValid(last)) {
            throw new ParameterException(
                    spec.commandLine(), "the URL does not end with a file name; give one with -o FILE");
        }
        return last;
    }

    private ContentSource firstSource(URI uri, FetchOptions options, Netrc netrc) {
        String reason;
        try {
            AdminClient client = node.client();
            if (client.isReachable()) {
                Runtime.getRuntime().addShutdownHook(exitNotice);
                return new NodeSource(console, client, uri, options, netrc);
            }
            reason = "no node responds at " + client.address();
        } catch (ConfigException | CommandFailedException e) {
            reason = "no node was found: " + e.getMessage();
        }
        return direct(uri, options, netrc, reason);
    }

    private ContentSource direct(URI uri, FetchOptions options, Netrc netrc, String reason) {
        if (noOrigin) {
            throw new CommandFailedException(
                    "the group cannot supply the content, and --no-origin forbids a download: " + reason);
        }
        removeExitNotice();
        console.note("banyan: downloading directly from the origin: " + reason);
        Origin client = Origin.of(node.originSettingsOrDefaults(), netrc::login);
        origin = client;
        return new OriginSource(client, Origin.request(uri, options));
    }
}
