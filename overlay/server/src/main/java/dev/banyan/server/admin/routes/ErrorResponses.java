package dev.banyan.server.admin.routes;

import static dev.banyan.server.admin.routes.ApiRoute.LocalRule.READ_TOKEN;
import static org.apache.pekko.http.javadsl.model.HttpMethods.GET;
import static org.apache.pekko.http.javadsl.model.HttpMethods.POST;
import static org.apache.pekko.http.javadsl.model.HttpMethods.PUT;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.extractUri;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.DeploymentBusyException;
import dev.banyan.overlay.deploy.OutsideLimitException;
import dev.banyan.server.access.ForbiddenException;
import dev.banyan.server.admin.AdminFiles;
import dev.banyan.server.admin.AdminSettings;
import dev.banyan.server.admin.request.BadRequestException;
import dev.banyan.server.admin.routes.ApiRoute.LocalRule;
import dev.banyan.server.admin.upload.UploadException;
import dev.banyan.tree.config.Durations;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpMethod;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.ExceptionHandler;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.scaladsl.model.EntityStreamSizeException;
import org.apache.pekko.http.scaladsl.model.ExceptionWithErrorInfo;
import org.apache.pekko.stream.AbruptStreamTerminationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The error responses of the admin API: a status and a one-line message. */
final class ErrorResponses {
    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);

    static final String STOPPING = "the node is stopping; retry later";

    /** Matches exception messages, because Pekko has no exception type for using a terminating ActorSystem. */
    private static final Pattern TERMINATING =
            Pattern.compile("while terminating|materializer has been shutdown|after timer shutdown");

    private ErrorResponses() {}

    static HttpResponse hostNotAllowed(HttpRequest request) {
        return Responses.error(
                StatusCodes.FORBIDDEN,
                "host " + BadRequestException.quoted(request.getUri().host().address())
                        + " is not allowed without a token; use localhost, a loopback address or banyan.admin.host,"
                        + " or send the token");
    }

    static HttpResponse unauthorized() {
        return Responses.error(
                        StatusCodes.UNAUTHORIZED,
                        "missing or invalid token; send the header 'Authorization: Bearer TOKEN' with the content of "
                                + AdminFiles.TOKEN + " in the node's state directory, or, for read-only requests,"
                                + " of banyan.admin.read-token-file, or, for topics, a token of banyan.admin.topic-tokens-file")
                .addHeader(RawHeader.create("WWW-Authenticate", "Bearer"));
    }

    /** For a request that the read-only token or a read-only console session does not allow. */
    static HttpResponse readOnly() {
        return Responses.error(
                StatusCodes.FORBIDDEN,
                "the read-only token (banyan.admin.read-token-file) allows only GET " + paths(GET, READ_TOKEN)
                        + "; for other requests, use " + AdminFiles.TOKEN + " in the node's state directory");
    }

    /** For a request that no topic token allows. */
    static HttpResponse topicsOnly() {
        return Responses.error(
                StatusCodes.FORBIDDEN,
                "a topic token allows only GET and POST /v1/topics/TOPIC/messages, POST /v1/topics/TOPIC/batch and POST /v1/topics/TOPIC/ack");
    }

    static HttpResponse timeout(HttpRequest request, AdminSettings settings) {
        LOG.warn(
                "{} {} timed out after {}",
                request.method().value(),
                request.getUri().path(),
                Durations.format(settings.requestTimeout()));
        return Responses.error(
                StatusCodes.SERVICE_UNAVAILABLE,
                "the request timed out after " + Durations.format(settings.requestTimeout())
                        + " (banyan.admin.request-timeout); check the node's log, or retry");
    }

    static HttpResponse ofFailure(Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof OverlayException refusal) {
            return ofOverlayException(refusal);
        }
        if (cause instanceof ForbiddenException) {
            return Responses.error(StatusCodes.FORBIDDEN, String.valueOf(cause.getMessage()));
        }
        if (isShutdown(cause)) {
            return stopping();
        }
        LOG.warn("an admin request could not be completed", cause);
        return Responses.error(
                StatusCodes.SERVICE_UNAVAILABLE, "the request failed; check the node's log, or retry later");
    }

    /** Whether the failure is due to the termination of the ActorSystem, when the node stops. */
    static boolean isShutdown(Throwable failure) {
        Throwable cause = unwrap(failure);
        return cause instanceof AbruptStreamTerminationException
                || (cause instanceof IllegalStateException
                        && TERMINATING
                                .matcher(String.valueOf(cause.getMessage()))
                                .find());
    }

    private static HttpResponse stopping() {
        return Responses.error(StatusCodes.SERVICE_UNAVAILABLE, STOPPING);
    }

    static Throwable unwrap(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static HttpResponse bodyTooLarge(long limit, AdminSettings settings) {
        return Responses.error(
                StatusCodes.CONTENT_TOO_LARGE,
                "the body exceeds " + limit + " bytes"
                        + (limit == settings.requestLimitBytes()
                                ? " (banyan.admin.request-limit)"
                                : "; split the request"));
    }

    private static HttpResponse ofOverlayException(OverlayException refusal) {
        if (refusal instanceof UploadException upload) {
            return Responses.json(
                    StatusCodes.get(upload.uploadReason().status()), body(upload, String.valueOf(upload.getMessage())));
        }
        return Responses.json(
                isForbidden(refusal) ? StatusCodes.FORBIDDEN : StatusCodes.CONFLICT,
                body(refusal, String.valueOf(refusal.getMessage())));
    }

    static boolean isForbidden(Throwable cause) {
        return cause instanceof ForbiddenException || cause instanceof OutsideLimitException;
    }

    /** The JSON of a failure, with a code if a client must recognise it. */
    static Map<String, String> body(Throwable failure, String message) {
        if (unwrap(failure) instanceof UploadException upload) {
            return new TreeMap<>(Map.of("code", upload.uploadReason().code(), "error", message));
        }
        if (isShutdown(failure)) {
            return new TreeMap<>(Map.of("code", "unavailable", "error", message));
        }
        return unwrap(failure) instanceof DeploymentBusyException
                ? new TreeMap<>(Map.of("code", "busy", "error", message))
                : Map.of("error", message);
    }

    /** Handles requests that match no route. */
    static RejectionHandler rejectionHandler() {
        LocalRule[] allRules = LocalRule.values();
        return RejectionHandler.newBuilder()
                .handleNotFound(extractUri(uri -> complete(Responses.error(
                        StatusCodes.NOT_FOUND,
                        "unknown path " + BadRequestException.quoted(uri.path()) + "; the API has GET "
                                + paths(GET, allRules) + ", PUT " + paths(PUT, allRules) + " and POST "
                                + paths(POST, allRules)))))
                .build()
                .withFallback(RejectionHandler.defaultHandler())
                .mapRejectionResponse(Responses::asJson);
    }

    private static String paths(HttpMethod method, LocalRule... rules) {
        return String.join(", ", RouteTable.documentedPaths(method, rules));
    }

    /** Handles exceptions thrown by routes. */
    static ExceptionHandler exceptionHandler(AdminSettings settings) {
        return ExceptionHandler.newBuilder()
                .match(
                        BadRequestException.class,
                        e -> complete(Responses.error(StatusCodes.BAD_REQUEST, String.valueOf(e.getMessage()))))
                .match(RefusedException.class, e -> complete(e.response()))
                .match(OverlayException.class, e -> complete(ofOverlayException(e)))
                .match(EntityStreamSizeException.class, e -> complete(bodyTooLarge(e.limit(), settings)))
                .match(
                        TimeoutException.class,
                        _ -> complete(Responses.error(
                                StatusCodes.REQUEST_TIMEOUT,
                                "the body did not arrive within " + Durations.format(settings.requestTimeout())
                                        + " (banyan.admin.request-timeout)")))
                .match(
                        ExceptionWithErrorInfo.class,
                        e -> complete(Responses.error(
                                StatusCodes.BAD_REQUEST, e.info().summary())))
                .matchAny(e -> {
                    if (isShutdown(e)) {
                        return complete(stopping());
                    }
                    LOG.error("an admin request failed", e);
                    return complete(
                            Responses.error(StatusCodes.INTERNAL_SERVER_ERROR, "internal error; see the node's log"));
                })
                .build();
    }
}
