package dev.banyan.server.cli.download;

import com.typesafe.config.ConfigException;
import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Progress;
import dev.banyan.server.cli.Threads;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.options.NodeOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Downloads URLs for one {@code get} command, through the node if possible and otherwise directly. Thread-safe. */
final class Downloader implements AutoCloseable {
    private final Console console;
    private final NodeOptions node;
    private final Netrc netrc;
    private final Duration retryAfterMax;
    /** A shutdown hook that tells the user, if the command is interrupted, that the node continues the download. */
    private final Thread exitNotice;

    private final Set<ContentTarget> targetsServedByNode = ConcurrentHashMap.newKeySet();

    private final Set<String> reportedReasons = new HashSet<>();
    private @Nullable AdminClient client;
    private Optional<Path> cacheDirectory = Optional.empty();
    /** The reason to report if {@link #client} is null. Null until the first download has looked for the node. */
    private @Nullable String noNodeReason;
    /** Created only if the command downloads from the origin itself. */
    private final Lazy<OriginClient> originClient;

    Downloader(Console console, NodeOptions node, Netrc netrc, Duration retryAfterMax) {
        this.console = console;
        this.node = node;
        this.netrc = netrc;
        this.retryAfterMax = retryAfterMax;
        this.originClient = new Lazy<>(() -> OriginClient.of(node.originSettingsOrDefaults(), netrc::login));
        this.exitNotice = new Thread(() -> {
            if (!targetsServedByNode.isEmpty()) {
                console.notice("the node continues the download if it fits into the cache; 'banyan transfer list"
                        + node.asArguments() + "' shows it, and 'banyan transfer cancel' stops it");
            }
        });
        Runtime.getRuntime().addShutdownHook(exitNotice);
    }

    Netrc netrc() {
        return netrc;
    }

    /**
     * Downloads, verifies and commits the content. Returns where it came from; see {@link ContentSource.Opened#from}.
     *
     * @param openProgress opens the progress display for the content's size
     */
    String download(URI uri, FetchOptions options, ContentTarget target, LongFunction<Progress> openProgress) {
        Function<String, ContentSource> fallbackToOrigin = reason -> {
            targetsServedByNode.remove(target);
            return originSource(uri, options, reason);
        };
        try {
            ContentSource first = firstSource(uri, options, target);
            if (first instanceof NodeSource) {
                targetsServedByNode.add(target);
            }
            String from = new ResumableDownload(
                            console, HttpUrl.of(uri).toString(), target, fallbackToOrigin, openProgress, retryAfterMax)
                    .run(first);
            target.commit();
            return from;
        } finally {
            targetsServedByNode.remove(target);
        }
    }

    private synchronized ContentSource firstSource(URI uri, FetchOptions options, ContentTarget target) {
        if (noNodeReason == null) {
            try {
                AdminClient found = node.client();
                cacheDirectory = Optional.of(node.cacheDirectory());
                client = found.isReachable() ? found : null;
                noNodeReason = "no node responds at " + found.address();
            } catch (ConfigException | CommandFailedException e) {
                noNodeReason = "no node was found: " + e.getMessage();
            }
        }
        return client == null
                ? originSource(uri, options, noNodeReason)
                : new NodeSource(
                        console,
                        client,
                        uri,
                        options,
                        netrc,
                        new NodeSource.LocalFiles(cacheDirectory, target.temporaryFile()));
    }

    private synchronized ContentSource originSource(URI uri, FetchOptions options, String reason) {
        if (options.onlyFromGroup()) {
            throw new CommandFailedException(
                    "the group cannot supply the content, and --no-origin forbids a download: " + reason);
        }
        if (reportedReasons.add(reason)) {
            console.notice("downloading directly from the origin: " + reason);
        }
        return new OriginSource(originClient.get(), OriginClient.request(uri, options));
    }

    @Override
    public void close() {
        Threads.removeShutdownHook(exitNotice);
        originClient.ifStarted().ifPresent(OriginClient::close);
    }
}
