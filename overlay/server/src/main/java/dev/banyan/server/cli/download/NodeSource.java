package dev.banyan.server.cli.download;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.NotSharedException;
import dev.banyan.server.admin.json.FetchHeaders;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Json;
import dev.banyan.server.cli.client.AdminClient;
import dev.banyan.server.cli.client.StreamedResponse;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Reads content through a running node, which shares the download with its group. */
final class NodeSource implements ContentSource {
    private record ErrorBody(String error) {}

    /**
     * Paths that the command and the node might both be able to read.
     *
     * @param cache the node's cache directory, from which the command can read the content instead of from the socket
     * @param output the temporary file that the command writes, from which the node can serve segments to others
     */
    record LocalFiles(Optional<Path> cache, Optional<Path> output) {}

    /** The longest encoded output path that is sent in a header. A longer path may exceed the node's limit on headers. */
    private static final int OUTPUT_CHARS_MAX = 2048;

    private final Console console;
    private final AdminClient client;
    private final URI uri;
    private final FetchOptions options;
    private final Netrc netrc;
    private final String requestId = UUID.randomUUID().toString();
    private final LocalFiles files;
    private boolean hasReportedBypass;

    /** The cache file is read directly at most once, so that a retry after a failed read uses the socket. */
    private boolean hasReadCache;

    /** False while resuming an earlier command's partial file; the command then verifies the digest itself. */
    private boolean hasRequestedFirstByte;

    NodeSource(Console console, AdminClient client, URI uri, FetchOptions options, Netrc netrc, LocalFiles files) {
        this.files = files;
        this.console = console;
        this.client = client;
        this.uri = uri;
        this.options = netrc.addLogin(uri, options);
        this.netrc = netrc;
    }

    boolean isReachable() {
        return client.isReachable();
    }

    /** @throws NotSharedException if the command must download the content from the origin itself */
    @Override
    public Opened open(long position) throws IOException {
        hasRequestedFirstByte |= position == 0;
        StreamedResponse response = client.downloads().fetch(uri, options, position, requestHeaders());
        if (response.status() != HttpURLConnection.HTTP_OK) {
            throw failure(response, position);
        }
        Optional<String> bypassReason = header(response, FetchHeaders.BYPASS);
        if (bypassReason.isPresent() && !hasReportedBypass) {
            hasReportedBypass = true;
            console.notice("this download is not shared with other members: " + bypassReason.get());
        }
        long bytes = Long.parseLong(header(response, FetchHeaders.BYTES).orElse("-1"));
        Optional<String> entry = header(response, FetchHeaders.CACHE_ENTRY);
        hasReadCache |= entry.isPresent();
        return new Opened(
                entry.isPresent()
                        ? CacheReader.open(files.cache().orElseThrow(), entry.get(), position, bytes, response.body())
                        : response.body(),
                bytes,
                header(response, FetchHeaders.FROM).orElse("UNDECIDED"),
                header(response, FetchHeaders.VERSION).orElse(""),
                header(response, FetchHeaders.SEGMENTED).isPresent());
    }

    private Map<String, String> requestHeaders() {
        Map<String, String> headers = new HashMap<>();
        headers.put(FetchHeaders.REQUEST_ID, requestId);
        if (!hasRequestedFirstByte) {
            headers.put(FetchHeaders.VERIFIES_DIGEST, "true");
        }
        files.output()
                .map(path -> URLEncoder.encode(path.toString(), StandardCharsets.UTF_8))
                .filter(text -> text.length() <= OUTPUT_CHARS_MAX)
                .ifPresent(text -> headers.put(FetchHeaders.OUTPUT, text));
        if (!hasReadCache
                && files.output().isPresent()
                && files.cache().filter(Files::isReadable).isPresent()) {
            headers.put(FetchHeaders.READS_CACHE, "true");
        }
        return headers;
    }

    /** Converts an error response to the exception that {@link #open} throws. Throws if the failure is permanent. */
    private IOException failure(StreamedResponse response, long position) throws IOException {
        String body = new String(response.body().readAllBytes(), StandardCharsets.UTF_8);
        String originStatus = header(response, FetchHeaders.ORIGIN_STATUS).orElse("");
        Optional<String> loginHost = header(response, FetchHeaders.LOGIN_HOST)
                .filter(host -> netrc.login(host).isPresent());
        if (loginHost.isPresent()) {
            return new NotSharedException("the URL redirects to " + loginHost.get()
                    + ", whose login is in a netrc file that the node does not read");
        }
        if (response.status() == HttpURLConnection.HTTP_LENGTH_REQUIRED) {
            return new NotSharedException(Json.read(body, ErrorBody.class).error());
        }
        // The node rejects an offset beyond the end, so the content has shrunk since the earlier bytes arrived.
        boolean isBeyondEnd = position > 0 && response.status() == HttpURLConnection.HTTP_BAD_REQUEST;
        if (isBeyondEnd || originStatus.equals(FetchHeaders.CONTENT_CHANGED)) {
            return new ContentChangedException();
        }
        if (response.status() == HttpURLConnection.HTTP_BAD_GATEWAY && !originStatus.equals(FetchHeaders.TIMEOUT)) {
            return new OriginUnavailableException(
                    Json.read(body, ErrorBody.class).error(),
                    originStatus.matches("\\d+"),
                    header(response, "Retry-After").map(seconds -> Duration.ofSeconds(Long.parseLong(seconds))));
        }
        throw client.rejection(response.status(), body);
    }

    private static Optional<String> header(StreamedResponse response, String name) {
        return Optional.ofNullable(response.headers().apply(name));
    }
}
