package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.core.Credentials;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.DurationConverter;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.Progress;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.transfer.FileNames;
import dev.banyan.server.cli.transfer.TransferMonitor;
import dev.banyan.server.cli.transfer.WaitTarget;
import dev.banyan.tree.config.Durations;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan get}: downloads a URL through the group's shared cache. */
@Command(
        name = "get",
        description = {
            "Download a URL or a model through the shared cache.",
            "The origin sends the content once; members that request it receive it from each other. An"
                    + " interrupted download resumes, also when the command is repeated. Without a running node,"
                    + " the file is downloaded directly. Logins in ~/.netrc are used.",
            "With --to or --where, the content is also preloaded into the caches of those members.",
            "hf://[datasets/|spaces/]OWNER/NAME[@REVISION][/PATH] downloads one commit of a Hugging Face repository"
                    + " into a directory, using HF_ENDPOINT and HF_TOKEN or the hub client's stored token."
        },
        footer = {
            "banyan get https://example.org/model.bin",
            "banyan get https://example.org/data.tar -o - | tar x",
            "banyan get -i urls.txt --output-dir models",
            "banyan get hf://acme/chat@v2 --exclude '*.bin' --output-dir chat",
            "banyan get https://example.org/app.tar -H \"Authorization: Bearer $TOKEN\""
        })
public final class GetCommand extends AdminCommand implements Runnable {
    private static final String STDOUT = "-";

    private final OutputStream stdout;
    private final InputStream stdin;
    private final Map<String, String> environment;

    @Parameters(paramLabel = "URL", arity = "0..1", description = "An http://, https:// or hf:// URL.")
    private String url = "";

    @Option(
            names = {"-o", "-O", "--output"},
            paramLabel = "FILE",
            description =
                    "The output file, or '-' for stdout (default: the last segment of the URL). The file"
                            + " appears, replacing any existing one, only when it is complete and verified. A new file is private if the request has credentials or a query.")
    private @Nullable String output;

    @Mixin
    private final FetchArguments fetchArguments = new FetchArguments();

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            defaultValue = "2h",
            converter = DurationConverter.class,
            description = "Fail a download after this time, such as 90s or 20m (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Option(
            names = "--output-dir",
            paramLabel = "DIR",
            description =
                    "The directory for the files of -i (default: the current directory) or of hf:// (default: NAME).")
    private @Nullable Path outputDirectory;

    @Mixin
    private final ListOptions listOptions = new ListOptions();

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

    /**
     * The JSON result.
     *
     * @param file the absolute path of the output file
     * @param from the source: STORE (the node's cache), GROUP or ORIGIN; UNDECIDED if it was still unknown at the start
     *     of the response; FILE if an output file of {@code -i} already existed with the expected digest
     */
    record Result(@Nullable String file, long bytes, double seconds, String from) {}

    /** The JSON result for a Hugging Face repository. The counts include selected files that were already present. */
    record HubResult(String directory, String commit, int files, long bytes) {}

    public GetCommand() {
        // Not System.out, which swallows write errors.
        this(System.in, new FileOutputStream(FileDescriptor.out), System.getenv());
    }

    /** Uses the given streams and environment instead of those of this process. */
    GetCommand(InputStream stdin, OutputStream stdout, Map<String, String> environment) {
        this.environment = environment;
        this.stdin = stdin;
        this.stdout = stdout;
    }

    @Override
    public void run() {
        if (url.matches("[\\w-]+/[\\w.-]+")) {
            throw new UsageException("'" + url + "' is not a URL; for a model, write hf://" + url);
        }
        if (HubReference.hasHubScheme(url) && (output != null || noOrigin || targets.isGiven())) {
            throw new UsageException(
                    noOrigin
                            ? "--no-origin cannot be combined with hf://, because the hub lists and authorizes the files"
                            : "with hf://, use --output-dir instead of -o, and 'banyan preload' for --to or --where");
        }
        listOptions.validate(
                spec, List.of("--output", "--digest", "--to", "--where"), List.of("--output-dir", "--parallel"));
        FetchOptions options = UsageException.validating(() -> fetchArguments.options(noOrigin));
        if (listOptions.hasInputFile()) {
            OutputDirectory directory = new OutputDirectory(outputDirectoryOr(""));
            getAll(
                    listOptions.readList(stdin, options, true),
                    downloader -> (entry, progress) -> getListEntry(downloader, directory, entry, progress));
            return;
        }
        if (HubReference.hasHubScheme(url)) {
            getHubSnapshot(UsageException.validating(
                    () -> listOptions.resolveSnapshot(url, options, console, node, environment)));
            return;
        }
        URI uri = UsageException.validating(() -> OriginClient.requireUri(url));
        boolean toStdout = STDOUT.equals(output);
        if (toStdout && json) {
            throw new UsageException("--json cannot be combined with -o -, because both write to stdout");
        }
        if (toStdout && targets.isGiven()) {
            throw new UsageException(
                    "--to and --where cannot be combined with -o -, because they print their result to stdout");
        }
        Path file = toStdout ? Path.of(STDOUT) : output == null ? defaultOutputFile(uri) : parseOutputPath(output);
        Netrc netrc = Netrc.read(console, environment);
        boolean isPrivate = hasCredentials(uri, options, netrc);
        if (toStdout && isPrivate) {
            console.makeOutPrivate();
        }
        try (Downloader downloader = new Downloader(console, node, netrc, timeout);
                ContentTarget target = toStdout
                        ? ContentTarget.stdout(stdout, options.digest())
                        : ContentTarget.file(file, options.digest(), isPrivate)) {
            withinTimeout(() -> getSingleUrl(downloader, uri, options, target, toStdout ? null : file));
        }
    }

    /**
     * Whether the request may carry credentials, from its headers, its URL or netrc. The output is then made private,
     * because other local users might not be allowed to download the content.
     */
    private static boolean hasCredentials(URI uri, FetchOptions options, Netrc netrc) {
        return !Credentials.areAbsent(
                HttpUrl.of(uri), netrc.addLogin(uri, options).headers());
    }

    private Path outputDirectoryOr(String name) {
        return (outputDirectory == null ? Path.of(name) : outputDirectory).normalize();
    }

    private void getHubSnapshot(HubSnapshot snapshot) {
        Path root = outputDirectoryOr(snapshot.reference().name());
        HubDirectory directory = new HubDirectory(console, root, snapshot);
        directory.update(() -> getAll(snapshot.selected(), downloader -> (entry, progress) -> {
            try {
                directory.stage(entry, file -> downloadToFile(downloader, entry, file, progress, (_, _) -> {}));
            } catch (CommandFailedException e) {
                throw HubClient.withHubAdvice(e);
            }
            progress.advanceTo(snapshot.file(entry).bytes());
        }));
        if (json) {
            console.printJson(new HubResult(
                    root.toAbsolutePath().toString(),
                    snapshot.commit(),
                    snapshot.selected().size(),
                    snapshot.bytes()));
        } else {
            console.print(root.toString().isEmpty() ? "." : root.toString());
        }
    }

    private void getAll(
            List<DownloadList.Entry> entries, Function<Downloader, BiConsumer<DownloadList.Entry, Progress>> work) {
        try (Downloader downloader = new Downloader(console, node, Netrc.read(console, environment), timeout);
                Progress bar = noProgress ? _ -> {} : console.progress("downloading", 1)) {
            new ListRunner(console, entries, bar).run(listOptions.parallel(), work.apply(downloader));
        }
    }

    private void getListEntry(
            Downloader downloader, OutputDirectory directory, DownloadList.Entry entry, Progress progress) {
        long startNanos = System.nanoTime();
        Path file = directory.prepare(entry.name());
        Optional<Long> existingBytes =
                entry.options().digest().flatMap(sha256 -> OutputDirectory.sizeIfVerified(file, sha256));
        if (existingBytes.isPresent()) {
            progress.advanceTo(existingBytes.get());
            printResult(file, existingBytes.get(), startNanos, "FILE");
            return;
        }
        downloadToFile(downloader, entry, file, progress, (bytes, from) -> printResult(file, bytes, startNanos, from));
    }

    /** @param done receives the size and the source */
    private void downloadToFile(
            Downloader downloader,
            DownloadList.Entry entry,
            Path file,
            Progress progress,
            BiConsumer<Long, String> done) {
        boolean isPrivate = hasCredentials(entry.url().toUri(), entry.options(), downloader.netrc());
        try (ContentTarget target = ContentTarget.file(file, entry.options().digest(), isPrivate)) {
            withinTimeout(() -> {
                String from = downloader.download(entry.url().toUri(), entry.options(), target, bytes -> {
                    progress.setTotal(bytes);
                    return progress;
                });
                progress.advanceTo(target.bytes());
                done.accept(target.bytes(), from);
            });
        }
    }

    /** Runs the work within {@code --timeout}, on a thread that can be abandoned, because socket reads cannot be interrupted. */
    private void withinTimeout(Runnable work) {
        FutureTask<Boolean> task = new FutureTask<>(work, true);
        Thread.ofPlatform().name("banyan-get").daemon().start(task);
        try {
            task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new CommandFailedException(
                    "the download did not finish within " + Durations.format(timeout)
                            + " (--timeout); if a node is running, repeat the command to resume",
                    e);
        } catch (InterruptedException e) {
            throw CommandFailedException.interrupted(e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(e.getCause());
        } finally {
            task.cancel(true);
        }
    }

    /** @param file null for stdout */
    private void getSingleUrl(
            Downloader downloader, URI uri, FetchOptions options, ContentTarget target, @Nullable Path file) {
        long startNanos = System.nanoTime();
        // The preload starts first, so that its recipients receive the content during the download.
        Optional<SendReport> preload = !targets.isGiven()
                ? Optional.empty()
                : Optional.of(PreloadCommand.begin(
                        console,
                        node.client(),
                        uri,
                        downloader.netrc().addLogin(uri, options),
                        targets.otherMembers(console, node.client()),
                        0));
        String from = downloader.download(
                uri, options, target, bytes -> noProgress ? _ -> {} : console.progressOrLog("downloading", bytes, ""));
        if (file != null) {
            printResult(file, target.bytes(), startNanos, from);
        }
        preload.ifPresent(begun -> new TransferMonitor(console, new JvmSignals(), node, WaitTarget.FOR_ALL, json)
                .follow(node.client(), begun));
    }

    private void printResult(Path file, long bytes, long startNanos, String from) {
        if (json) {
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            console.printJson(new Result(file.toAbsolutePath().normalize().toString(), bytes, seconds, from));
        } else {
            console.printExact(file.toString());
        }
    }

    private Path parseOutputPath(String path) {
        try {
            return Path.of(path);
        } catch (InvalidPathException e) {
            // Strip a drive letter, so that its colon is not reported as the invalid character.
            String names = path.replace('\\', '/').replaceFirst("^\\p{Alpha}:", "");
            throw new UsageException("cannot write '" + path + "' (-o): "
                    + FileNames.violation(names).orElse(e.getReason()));
        }
    }

    private Path defaultOutputFile(URI uri) {
        String last = HttpUrl.of(uri).lastSegment();
        FileNames.violation(last).ifPresent(rule -> {
            throw new UsageException("cannot write '" + last + "': " + rule + " (-o FILE)");
        });
        if (!FileNames.isValid(last)) {
            throw new UsageException("the URL does not end with a file name; give one with -o FILE");
        }
        return FileNames.requireNoNameClash(Path.of(last));
    }
}
