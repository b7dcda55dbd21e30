package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.files.fetch.cache.Pins;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.overlay.files.fetch.origin.core.SharingRules;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.admin.json.MemberLine;
import dev.banyan.server.admin.json.PinReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.request.RecipientFields;
import dev.banyan.server.admin.request.StorageBodies.PinRequest;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.ExitCode;
import dev.banyan.server.cli.JvmSignals;
import dev.banyan.server.cli.Progress;
import dev.banyan.server.cli.Signals;
import dev.banyan.server.cli.UsageException;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.StorageClient;
import dev.banyan.server.cli.options.AdminCommand;
import dev.banyan.server.cli.options.TargetOptions;
import dev.banyan.server.cli.options.WaitArguments;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.cli.text.ShellWord;
import dev.banyan.server.cli.transfer.TransferMonitor;
import dev.banyan.server.cli.transfer.WaitTarget;
import dev.banyan.server.mirror.config.MirrorSettings;
import dev.banyan.server.mirror.oci.ImageName;
import dev.banyan.server.mirror.oci.Platform;
import dev.banyan.server.mirror.registry.ImageRegistry;
import dev.banyan.server.mirror.registry.StoredCredentials;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code banyan preload}: fills the caches of members before their clients need the content. */
@Command(
        name = "preload",
        description = {
            "Copy a URL, a model or an image into members' caches.",
            "The origin sends the content once, and the command waits until the members have it. 'banyan"
                    + " get' and the registry mirror then find it in the cache. Private images use your 'docker"
                    + " login' or 'podman login'.",
            "The content is pinned: the selected members keep it until 'banyan pin remove', or until a preload of the same name replaces it."
                    + " If it does not fit on every recipient, nothing is sent.",
            "An interrupt or --timeout does not stop the running transfer, but skips the remaining layers of an image or entries of a list. --detach takes a single URL, and prints the transfer ID.",
            "--to also accepts 'all' (the default) or a count of members, chosen at random among those"
                    + " that match --where."
        },
        footer = {
            "banyan preload https://example.org/model.bin",
            "banyan preload https://example.org/model.bin --to 5",
            "banyan preload -i urls.txt",
            "banyan preload hf://acme/chat@v2 --exclude '*.bin'",
            "banyan preload ghcr.io/team/app:1.2 --where role=web",
            "banyan preload ghcr.io/team/app:1.3 --pin app --platform all"
        })
public final class PreloadCommand extends AdminCommand implements Runnable {
    private static final String ALL = "all";
    private static final String TEMPORARY_PIN_SUFFIX = " (incoming)";
    private static final Pattern COUNT_PATTERN = Pattern.compile("[1-9][0-9]{0,8}");

    private static final int LIST_HASH_CHARS = 12;

    /** The command warns when pins take at least this share of a cache. */
    private static final int WARNING_PERCENT = 50;

    private final Signals signals = new JvmSignals();

    @Parameters(
            paramLabel = "URL|IMAGE",
            arity = "0..1",
            description =
                    "An http:// or https:// URL, hf://OWNER/NAME as for 'banyan get', or an image name as for 'docker pull'.")
    private String content = "";

    @Mixin
    private final ListOptions listOptions = new ListOptions();

    @Mixin
    private final TargetOptions targets = new TargetOptions();

    @Mixin
    private final FetchArguments fetchArguments = new FetchArguments();

    @Option(
            names = "--platform",
            paramLabel = "OS/ARCH",
            split = ",",
            description =
                    "A platform of the image, such as linux/arm64, or 'all' (default: this machine's). Repeatable.")
    private List<String> platforms = List.of();

    @Option(
            names = "--pin",
            paramLabel = "NAME",
            description =
                    "The name of the pin (default: the image, the model, the URL, or the path of the list). Use one name for successive versions.")
    private @Nullable String pinName;

    @Option(names = "--no-pin", description = "Let the recipients evict the content like any other download.")
    private boolean noPin;

    @Mixin
    private final WaitArguments waitArguments = new WaitArguments();

    @Option(names = "--json", description = "Print the final state as a JSON object, one for each part of an image.")
    private boolean json;

    private final Lazy<SharingRules> sharing =
            new Lazy<>(() -> node.originSettings().http().sharing());

    /** The number of recipients if {@code --to} is a count; otherwise 0. */
    private int recipientCount;
    /** The names or labels of the recipients; empty for all members, or if the node chooses them for a count. */
    private List<String> recipients = List.of();
    /** The members that pin the content: the recipients, and this node if it is selected. */
    private List<String> holders = List.of();

    private long startNanos;
    /** Whether a transfer has been requested. The first transfer starts even if the timeout has passed. */
    private volatile boolean hasStarted;

    @Override
    public void run() {
        listOptions.validate(spec, List.of("--digest", "--platform"), List.of("--parallel"));
        if (waitArguments.detaches()
                && (listOptions.hasInputFile() || HubReference.hasHubScheme(content) || !content.contains("://"))) {
            throw new UsageException(
                    "--detach needs a single URL, because this command starts each transfer of an image, a model or a list");
        }
        if (noPin && pinName != null) {
            throw new UsageException("--pin and --no-pin exclude each other; omit one");
        }
        startNanos = System.nanoTime();
        List<String> to = targets.to();
        if (to.equals(List.of("0"))) {
            throw new UsageException("--to 0 selects no member; give a count of 1 or more");
        }
        boolean isCount = to.size() == 1 && COUNT_PATTERN.matcher(to.getFirst()).matches();
        recipientCount = isCount ? Integer.parseInt(to.getFirst()) : 0;
        holders = targets.isGiven()
                ? targets.members(isCount || to.equals(List.of(ALL)) ? List.of() : to, console, node.client())
                : List.of();
        if (isCount && holders.isEmpty() && !noPin) {
            // Choose the members here rather than on the node, so that all files of a pin go to the same members.
            holders = node.client().members().stream().map(MemberLine::name).toList();
        }
        if (!holders.isEmpty()) {
            String self = node.client().status().name();
            recipients = new ArrayList<>(holders);
            recipients.removeIf(self::equals);
            if (recipients.isEmpty()) {
                throw new CommandFailedException(
                        "only " + self + " is selected; use 'banyan get', or run this command on another node");
            }
            if (isCount && recipientCount == holders.size()) {
                // The count includes this node if the others do not suffice.
                recipientCount = recipients.size();
            } else if (isCount) {
                Collections.shuffle(recipients);
                recipients = recipients.subList(0, Math.min(recipientCount, recipients.size()));
                holders = recipients;
            }
        }
        try {
            FetchOptions options = fetchArguments.options(false);
            if (listOptions.hasInputFile()) {
                DownloadList entries = listOptions.readList(System.in, options, false);
                preloadAll(defaultPinName(entries), "", entries, _ -> Optional.empty());
            } else if (HubReference.hasHubScheme(content)) {
                HubSnapshot model = listOptions.resolveSnapshot(content, options, console, node, System.getenv());
                preloadAll(
                        content,
                        model.commit(),
                        model.selected(),
                        entry -> Optional.of(model.file(entry).bytes()));
            } else if (content.contains("://")) {
                URI uri = OriginClient.requireUri(content);
                FetchOptions optionsWithLogin =
                        Netrc.read(console, System.getenv()).addLogin(uri, options);
                runPinned(
                        urlWithoutSecrets(HttpUrl.of(uri)),
                        "",
                        List.of(PinRequest.File.of(uri, optionsWithLogin, Optional.empty())),
                        () -> preload(node.client(), uri, optionsWithLogin));
            } else {
                preload(ImageName.parse(content), options);
            }
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** The path of a list, or a hash of its URLs if it was piped. */
    private String defaultPinName(DownloadList entries) {
        String path = spec.commandLine().getParseResult().matchedOptionValue("-i", "");
        if (!path.equals("-") && !path.startsWith("/dev/") && Files.isRegularFile(Path.of(path))) {
            return Path.of(path).toAbsolutePath().normalize().toString();
        }
        String urls = noPin
                ? ""
                : entries.stream().map(entry -> urlWithoutSecrets(entry.url())).collect(Collectors.joining(" "));
        return "list-" + Sha256.hex(urls).substring(0, LIST_HASH_CHARS);
    }

    private void preloadAll(
            String defaultName,
            String version,
            List<DownloadList.Entry> entries,
            Function<DownloadList.Entry, Optional<Long>> sizeIfKnown) {
        if (entries.size() > Pins.ENTRIES_MAX && !noPin) {
            throw new IllegalArgumentException(
                    "a pin has at most " + Pins.ENTRIES_MAX + " files, not " + entries.size() + "; add --no-pin");
        }
        AdminClient client = node.client();
        Netrc netrc = Netrc.read(console, System.getenv());
        List<PinRequest.File> files = entries.stream()
                .limit(noPin ? 0 : entries.size())
                .map(entry -> PinRequest.File.of(
                        entry.url().toUri(),
                        netrc.addLogin(entry.url().toUri(), entry.options()),
                        sizeIfKnown.apply(entry)))
                .toList();
        runPinned(defaultName, version, files, () -> {
            try (Progress bar = console.progress("sending", 1)) {
                new ListRunner(console, entries, bar).run(listOptions.parallel(), (entry, progress) -> {
                    URI uri = entry.url().toUri();
                    SendReport begun;
                    try {
                        begun = beginUnlessTimedOut(client, uri, netrc.addLogin(uri, entry.options()));
                    } catch (CommandFailedException e) {
                        throw listOptions.hasInputFile() ? e : HubClient.withHubAdvice(e);
                    }
                    monitor().follow(client, begun, progress);
                });
            }
        });
    }

    /** Removes credentials and signatures, and hashes the remaining query so that different URLs stay distinct. */
    private String urlWithoutSecrets(HttpUrl url) {
        return sharing.get().address(url);
    }

    /**
     * Runs the transfers of the files, after pinning them unless {@code --no-pin} was given.
     *
     * @param defaultName the name of the pin unless {@code --pin} is given
     * @param version a commit or digest, so that a later preload of the same version extends the pin; empty if unknown
     */
    private void runPinned(String defaultName, String version, List<PinRequest.File> files, Runnable transfers) {
        if (noPin || files.isEmpty()) {
            transfers.run();
            return;
        }
        String name = Objects.requireNonNullElse(pinName, defaultName);
        Function<String, PinRequest> requestWithName =
                as -> new PinRequest(as, Optional.of(version), files, RecipientFields.of(holders));
        if (waitArguments.detaches() || !pinTemporarily(name, requestWithName.apply(name + TEMPORARY_PIN_SUFFIX))) {
            pinAndSend(requestWithName.apply(name), transfers);
            return;
        }
        try {
            transfers.run();
            pinAndSend(requestWithName.apply(name), () -> {});
        } finally {
            node.client().storage().unpin(name + TEMPORARY_PIN_SUFFIX, holders);
        }
    }

    /**
     * Pins new content under a temporary name, so that a failed preload leaves the existing pin intact. Returns false if
     * no pin is called {@code name}, or if there is no room for both the old and the new content.
     */
    private boolean pinTemporarily(String name, PinRequest incoming) {
        StorageClient storage = node.client().storage();
        try {
            return storage.pins(name).members().values().stream()
                            .flatMap(listing -> listing.pins().stream())
                            .anyMatch(pin -> pin.name().equals(name))
                    && storage.pin(incoming).isPresent();
        } catch (CommandFailedException e) {
            // Assume a lack of room. Any other error recurs when the caller pins under the final name.
            return false;
        }
    }

    /** Pins the files, runs the transfers, if any remain, and then fails if the pin is found to be incomplete. */
    private void pinAndSend(PinRequest request, Runnable transfers) {
        String name = request.name();
        StorageClient storage = node.client().storage();
        Optional<PinReport.Added> pin = storage.pin(request);
        String until = " until 'banyan pin remove " + ShellWord.of(name) + node.asArguments() + "'";
        try {
            transfers.run();
        } catch (CommandFailedException e) {
            pin.ifPresent(_ -> console.notice("the pin is incomplete, and keeps its space" + until));
            throw e;
        }
        if (pin.isEmpty()) {
            console.notice("not pinned: the node runs an earlier release; upgrade or restart it");
            return;
        }
        List<String> incompleteMembers = new ArrayList<>(pin.get().unreported());
        if (!waitArguments.detaches()
                && request.files().stream()
                        .anyMatch(file -> file.download().digest().isEmpty())) {
            // If a file changed at its origin after pinning, it arrived under another cache key, which is not pinned.
            storage.pins(name).members().forEach((member, listing) -> {
                if (pin.get().members().containsKey(member)
                        && listing.pins().stream().anyMatch(one -> one.name().equals(name) && one.missingBytes() > 0)) {
                    incompleteMembers.add(member);
                }
            });
        }
        if (pin.get().skipped() > 0 || !incompleteMembers.isEmpty()) {
            throw new CommandFailedException(name + " was sent, but is not completely pinned"
                    + (incompleteMembers.isEmpty() ? "" : " on " + Format.names(incompleteMembers))
                    + "; repeat the command");
        }
        notePinned(pin.get(), until);
    }

    private void notePinned(PinReport.Added pin, String until) {
        if (!pin.members().isEmpty()) {
            int percent = Collections.max(pin.members().values());
            console.notice("pinned on "
                    + Format.names(pin.members().keySet().stream().sorted().toList()) + until
                    + (percent < WARNING_PERCENT
                            ? ""
                            : "; pins take up to " + percent + "% of a cache, and other downloads share the rest"));
        }
        if (!pin.unsupported().isEmpty()) {
            console.notice("not pinned on " + Format.names(pin.unsupported())
                    + ": an earlier release, which may evict the content");
        }
    }

    private void preload(AdminClient client, URI uri, FetchOptions options) {
        SendReport begun = beginUnlessTimedOut(client, uri, options);
        monitor().follow(client, begun);
    }

    private SendReport beginUnlessTimedOut(AdminClient client, URI uri, FetchOptions options) {
        if (hasStarted && remainingTime().filter(Duration::isNegative).isPresent()) {
            throw new CommandFailedException(
                    "--timeout has passed, so the remaining transfers were not started; repeat the command");
        }
        hasStarted = true;
        return begin(console, client, uri, options, recipients, recipients.isEmpty() ? recipientCount : 0);
    }

    private TransferMonitor monitor() {
        WaitTarget wait = recipientCount > 0 ? new WaitTarget(recipientCount) : WaitTarget.FOR_ALL;
        return new TransferMonitor(console, signals, node, waitArguments.detaches() ? WaitTarget.NONE : wait, json)
                .withTimeout(remainingTime());
    }

    /** The time left of --timeout, which all transfers of an image or a list share; negative once it has passed. */
    private Optional<Duration> remainingTime() {
        return waitArguments.limit().map(time -> time.minusNanos(System.nanoTime() - startNanos));
    }

    /**
     * Starts a preload on the node.
     *
     * @param recipients the names and labels of the recipients; empty for all members
     * @param recipientCount the number of recipients for the node to choose; 0 to use {@code recipients}
     */
    static SendReport begin(
            Console console,
            AdminClient client,
            URI uri,
            FetchOptions options,
            List<String> recipients,
            int recipientCount) {
        return client.downloads()
                .preload(
                        uri,
                        options,
                        recipients,
                        recipientCount,
                        () -> console.notice("waiting for a download of this file that is already in progress"));
    }

    private void preload(ImageName image, FetchOptions options) {
        if (options.digest().isPresent()) {
            throw new IllegalArgumentException("--digest is for a URL; for an image write NAME@sha256:HEX");
        }
        MirrorSettings mirror = node.mirror();
        if (mirror.registry(image.registry()).isEmpty()) {
            console.notice("this node does not mirror " + image.registry()
                    + ", so its clients pull from it directly; see banyan.mirror");
        }
        List<Platform> wantedPlatforms = platforms.isEmpty()
                ? List.of(Platform.ofThisMachine())
                : platforms.stream().map(Platform::parse).toList();
        AdminClient client = node.client();
        StoredCredentials logins = new StoredCredentials(System.getenv(), console::notice);
        try (OriginClient origin = OriginClient.of(node.originSettings())) {
            ImageRegistry registry = ImageRegistry.of(origin, image, mirror, options.headers(), logins);
            ImageRegistry.Contents contents = registry.contents(platforms.contains(ALL) ? List.of() : wantedPlatforms);
            if (!contents.omitted().isEmpty()) {
                console.notice("left out "
                        + Format.names(contents.omitted().stream()
                                .map(Platform::toString)
                                .toList()) + "; add them with --platform, or use --platform all");
            }
            List<PinRequest.File> files = contents.parts().stream()
                    .map(part -> PinRequest.File.of(part.uri(), part.options(), part.bytes()))
                    .toList();
            runPinned(
                    image.toString(),
                    contents.digest(),
                    files,
                    () -> preloadParts(client, registry, contents.parts(), options));
        } catch (OriginException | OverlayException e) {
            throw new CommandFailedException(e);
        }
    }

    private void preloadParts(
            AdminClient client, ImageRegistry registry, List<ImageRegistry.Part> parts, FetchOptions options) {
        CommandFailedException failure = null;
        for (ImageRegistry.Part part : parts) {
            try {
                ImageRegistry.Part refreshed = registry.withFreshToken(part);
                preload(client, refreshed.uri(), refreshed.options().withLimit(options.limitBitsPerSecond()));
            } catch (OriginException e) {
                throw new CommandFailedException(e);
            } catch (CommandFailedException e) {
                if (e.exitCode() != ExitCode.FAILED) {
                    throw e;
                }
                // Continue, so that the healthy members receive the whole image.
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
