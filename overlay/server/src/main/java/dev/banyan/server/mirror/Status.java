package dev.banyan.server.mirror;

import dev.banyan.overlay.fetch.origin.core.ResponseHead;

/** The HTTP status codes that the mirror sends or acts on. */
final class Status {
    static final int OK = 200;
    static final int PARTIAL_CONTENT = 206;
    static final int NOT_MODIFIED = 304;
    static final int TEMPORARY_REDIRECT = 307;
    static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int GONE = 410;
    static final int PRECONDITION_FAILED = 412;
    static final int RANGE_NOT_SATISFIABLE = 416;
    static final int TOO_MANY_REQUESTS = 429;
    static final int NOT_IMPLEMENTED = 501;
    static final int BAD_GATEWAY = 502;
    static final int SERVICE_UNAVAILABLE = 503;
    static final int LOOP_DETECTED = 508;

    private Status() {}

    /** Whether the status says that the registry is down or overloaded. A method that it does not implement is no outage. */
    static boolean isOutage(int status) {
        return ResponseHead.isTransient(status) && status != NOT_IMPLEMENTED;
    }
}
