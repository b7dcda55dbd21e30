package dev.banyan.server.admin.request;

import static dev.banyan.server.admin.request.RequestReader.invalid;
import static dev.banyan.server.admin.request.RequestValues.onlyIf;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.files.fetch.origin.OriginClient;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** The request fields for a download from an origin server; {@code limit} is a rate. See {@link FetchOptions}. */
public record DownloadFields(
        String url, Optional<String> digest, Optional<Map<String, String>> headers, Optional<String> limit) {
    static DownloadFields of(URI uri, FetchOptions options) {
        return new DownloadFields(
                uri.toString(),
                options.digest(),
                onlyIf(!options.headers().isEmpty(), options.headers()),
                onlyIf(options.limitBitsPerSecond() > 0, Long.toString(options.limitBitsPerSecond())));
    }

    URI uri(Class<? extends Record> requestType) {
        try {
            return OriginClient.requireUri(url);
        } catch (IllegalArgumentException e) {
            throw invalid(requestType, String.valueOf(e.getMessage()));
        }
    }

    FetchOptions options(Class<? extends Record> requestType, boolean onlyFromGroup) {
        try {
            return new FetchOptions(
                    headers.orElse(Map.of()),
                    digest,
                    onlyFromGroup,
                    RequestValues.parseRate("limit", limit.orElse("0")));
        } catch (IllegalArgumentException e) {
            throw invalid(requestType, String.valueOf(e.getMessage()));
        }
    }

    /** Omits the URL and the headers, which may contain credentials. */
    @Override
    public String toString() {
        return "DownloadFields[digest=" + digest + ", limit=" + limit + "]";
    }
}
