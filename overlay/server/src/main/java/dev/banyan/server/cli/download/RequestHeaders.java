package dev.banyan.server.cli.download;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Parses the {@code -H} options. */
final class RequestHeaders {
    private RequestHeaders() {}

    /**
     * Parses headers of the form {@code NAME: VALUE}.
     *
     * @throws IllegalArgumentException if one is malformed; the message omits it, because it may contain a secret
     */
    static Map<String, String> parse(List<String> headers) {
        Map<String, String> byName = new LinkedHashMap<>();
        for (String header : headers) {
            int colon = header.indexOf(':');
            if (colon < 1) {
                throw new IllegalArgumentException("a header (-H) has no name or no colon; write it as 'NAME: VALUE'");
            }
            byName.put(
                    header.substring(0, colon).strip(),
                    header.substring(colon + 1).strip());
        }
        return byName;
    }
}
