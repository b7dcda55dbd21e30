package dev.banyan.server.admin.routes;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the {@code wait} preference of RFC 7240, with which a client lets the node delay a response until there is a result. */
final class PreferredWait {
    static final String HEADER = "Prefer";

    /** Bounds the time for which a request is held. */
    private static final int SECONDS_MAX = 5;

    private static final Pattern WAIT = Pattern.compile("(?i)(?:^|,)\\s*wait\\s*=\\s*\"?(\\d{1,9})");

    private PreferredWait() {}

    /** Returns zero if the header has no valid {@code wait}, because the RFC requires a server to ignore such preferences. */
    static Duration of(String header) {
        Matcher wait = WAIT.matcher(header);
        return Duration.ofSeconds(wait.find() ? Math.min(SECONDS_MAX, Integer.parseInt(wait.group(1))) : 0);
    }
}
