package dev.banyan.server.admin.routes;

import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.ParsingErrorHandler;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.scaladsl.model.ErrorInfo;
import org.apache.pekko.http.scaladsl.model.StatusCode;
import org.apache.pekko.http.scaladsl.settings.ServerSettings;

/**
 * Responds to input that cannot be parsed as a request. Pekko instantiates this class by name. Errors are logged at
 * debug level only, because any local user can cause them and the details may contain a token.
 */
final class ParsingErrors extends ParsingErrorHandler {
    @Override
    public HttpResponse handle(StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
        log.debug("rejected a malformed request with status {}: {}", status.intValue(), error.summary());
        return Responses.error(status, error.summary());
    }
}
