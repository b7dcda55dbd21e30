package dev.banyan.server.mirror.oci;

import static dev.banyan.overlay.base.json.Mappers.JSON;

import dev.banyan.overlay.files.fetch.origin.OriginException;
import dev.banyan.server.http.Exchange;
import dev.banyan.server.mirror.common.Status;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Error responses in the format of the OCI distribution specification. */
public final class ErrorResponse {
    private static final Map<Integer, String> CODES_BY_STATUS = Map.of(
            Status.UNAUTHORIZED, "UNAUTHORIZED",
            Status.FORBIDDEN, "DENIED",
            Status.RANGE_NOT_SATISFIABLE, "SIZE_INVALID",
            Status.TOO_MANY_REQUESTS, "TOOMANYREQUESTS",
            Status.SERVICE_UNAVAILABLE, "UNAVAILABLE");

    private ErrorResponse() {}

    /**
     * Forwards the registry's error status (503 if there is none) and Retry-After. Also forwards WWW-Authenticate,
     * unless the request failed at another server to which the registry had redirected it.
     */
    public static void send(Exchange exchange, OriginException failure, String message) throws IOException {
        if (failure.redirectTarget().isEmpty()) {
            exchange.responseHeaders().set("WWW-Authenticate", failure.challenges());
        }
        failure.retryAfter()
                .map(delay -> delay.plusSeconds(1).minusNanos(1).toSeconds())
                .ifPresent(seconds -> exchange.responseHeaders().set("Retry-After", seconds));
        send(exchange, failure.status() >= Status.BAD_REQUEST ? failure.status() : Status.SERVICE_UNAVAILABLE, message);
    }

    /** Sends an error with the usual code for its status. */
    public static void send(Exchange exchange, int status, String message) throws IOException {
        boolean isManifest = exchange.uri().getPath().matches(".*/" + RegistryPath.MANIFESTS + "/[^/]*");
        String notFoundCode = isManifest ? "MANIFEST_UNKNOWN" : "BLOB_UNKNOWN";
        // Below status 500, the specification allows only its own codes, which do not include UNKNOWN.
        String fallbackCode = status < Status.INTERNAL_SERVER_ERROR ? "UNSUPPORTED" : "UNKNOWN";
        send(
                exchange,
                status,
                status == Status.NOT_FOUND ? notFoundCode : CODES_BY_STATUS.getOrDefault(status, fallbackCode),
                message);
    }

    /**
     * Sends an error with an explicit code.
     *
     * @throws IOException if another response has already begun, which must then be aborted
     */
    public static void send(Exchange exchange, int status, String code, String message) throws IOException {
        if (exchange.isCommitted()) {
            throw new IOException(message);
        }
        exchange.responseHeaders().set("Content-Type", "application/json");
        exchange.respond(
                status, JSON.writeValueAsBytes(Map.of("errors", List.of(Map.of("code", code, "message", message)))));
    }
}
