package dev.banyan.server.admin.routes;

import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/** A valid request that is not executed. Its status and message are returned to the client. */
final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    RefusedException(StatusCode status, String message) {
        super(message);
        this.status = status.intValue();
    }

    HttpResponse response() {
        return Responses.error(StatusCodes.get(status), String.valueOf(getMessage()));
    }
}
