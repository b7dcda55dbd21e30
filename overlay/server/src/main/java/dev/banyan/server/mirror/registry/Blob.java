package dev.banyan.server.mirror.registry;

import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.files.fetch.origin.OriginResponse;
import dev.banyan.server.http.HttpExchange;
import dev.banyan.server.mirror.common.ByteRange;
import dev.banyan.server.mirror.common.MirroredHeaders;
import dev.banyan.server.mirror.common.Relay;
import dev.banyan.server.mirror.common.Status;
import dev.banyan.server.mirror.oci.ErrorResponse;
import dev.banyan.server.mirror.oci.RegistryPath;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves a request for a blob (a layer or an image configuration) that is named by its SHA-256 digest. */
record Blob(Pull pull, RegistryPath path) implements Resource {
    /** The statuses with which a server answers HEAD if it, or its signed URL, supports only GET. */
    private static final Set<Integer> HEAD_REFUSED = Set.of(
            Status.BAD_REQUEST, Status.FORBIDDEN, Status.NOT_FOUND, Status.METHOD_NOT_ALLOWED, Status.NOT_IMPLEMENTED);

    private static final Pattern FIRST_BYTE_RANGE = Pattern.compile("bytes 0-0/(\\d{1,18})");

    @Override
    public URI uri() {
        return pull.uri(path);
    }

    @Override
    public boolean serveFromGroup() throws IOException {
        boolean hasSeveralRanges = exchange().header("Range").orElse("").contains(",");
        return !exchange().isHead() && !hasSeveralRanges && sendFromGroup(false);
    }

    @Override
    public boolean serveCached() throws IOException {
        return sendFromGroup(true);
    }

    @Override
    public boolean servePublic() throws IOException {
        return pull.registryClient().publicImages().find(path).isPresent() && sendFromGroup(true);
    }

    @Override
    public void relay(OriginResponse registryResponse) throws IOException {
        if (exchange().isHead() && HEAD_REFUSED.contains(registryResponse.status()) && answerHeadWithGet()) {
            return;
        }
        if (registryResponse.status() == Status.OK || registryResponse.status() == Status.PARTIAL_CONTENT) {
            // If the registry has redirected to a storage server, the response lacks this header.
            exchange().responseHeaders().set(Relay.DIGEST_HEADER, path.reference());
        }
        Relay.send(exchange(), registryResponse);
    }

    /** Answers a HEAD request with the result of a GET of the first byte. Returns false, and sends nothing, if that GET is refused. */
    private boolean answerHeadWithGet() throws IOException {
        try (OriginResponse first = pull.get(uri(), new ByteRange(0, 1))) {
            Matcher contentRange =
                    FIRST_BYTE_RANGE.matcher(first.header("Content-Range").orElse(""));
            if (first.status() == Status.OK) {
                respond(Status.OK, Relay.length(first));
            } else if (first.status() == Status.PARTIAL_CONTENT) {
                respond(
                        Status.OK,
                        contentRange.matches() ? Long.parseLong(contentRange.group(1)) : HttpExchange.UNKNOWN_LENGTH);
            }
            return exchange().isCommitted();
        }
    }

    /** Returns false if no response was sent. With {@code onlyCached}, the registry is not contacted. */
    private boolean sendFromGroup(boolean onlyCached) throws IOException {
        FetchedContent content = onlyCached ? pull.fetch(path, true) : pull.fetchBlob(path);
        if (exchange().isHead()) {
            respond(Status.OK, content.bytes());
            return true;
        }
        Optional<ByteRange> requestedRange =
                exchange().header("Range").flatMap(text -> ByteRange.parse(text, content.bytes()));
        if (requestedRange.isPresent() && !requestedRange.get().isSatisfiable()) {
            if (!onlyCached && content.available() < content.bytes()) {
                // Until the download is verified, the length is only the registry's claim, so let the registry judge
                // the range.
                return false;
            }
            exchange()
                    .responseHeaders()
                    .set("Content-Range", requestedRange.get().contentRangeHeader(content.bytes()));
            ErrorResponse.send(exchange(), Status.RANGE_NOT_SATISFIABLE, "the blob has " + content.bytes() + " bytes");
            return true;
        }
        ByteRange range = requestedRange.orElse(new ByteRange(0, content.bytes()));
        try (BlobReader reader = new BlobReader(pull, path, content, range, onlyCached)) {
            byte[] buffer = new byte[(int) Math.min(Relay.BUFFER_BYTES, range.bytes())];
            // Read before sending the status, so that the caller can still fall back to the registry on failure.
            int count = reader.readFirst(buffer);
            exchange()
                    .responseHeaders()
                    .set(MirroredHeaders.SOURCE, reader.source().name());
            requestedRange.ifPresent(part ->
                    exchange().responseHeaders().set("Content-Range", part.contentRangeHeader(content.bytes())));
            setHeaders();
            exchange()
                    .respond(
                            requestedRange.isPresent() ? Status.PARTIAL_CONTENT : Status.OK,
                            range.bytes(),
                            buffer,
                            Math.max(0, count));
            while (count >= 0 && (count = reader.read(buffer)) >= 0) {
                exchange().write(buffer, count);
            }
        }
        return true;
    }

    private void respond(int status, long bytes) throws IOException {
        setHeaders();
        exchange().respond(status, bytes);
    }

    private void setHeaders() {
        exchange()
                .responseHeaders()
                .set("Accept-Ranges", "bytes")
                .set("Content-Type", "application/octet-stream")
                .set(Relay.DIGEST_HEADER, path.reference());
    }

    private HttpExchange exchange() {
        return pull.exchange();
    }
}
