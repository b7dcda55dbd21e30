package dev.banyan.server.cli.download;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Headers as people type them for a web server. */
final class RequestHeaders {
    private RequestHeaders() {}

    /**
     * Reads {@code NAME: VALUE}.
     *
     * @throws IllegalArgumentException if one has another form; the message does not tell what it says, which may be secret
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
