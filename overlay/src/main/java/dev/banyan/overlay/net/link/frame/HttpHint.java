package dev.banyan.overlay.net.link.frame;

import java.nio.charset.StandardCharsets;

/** Recognises an HTTP client, such as a browser or a health check, that has connected to the data port. */
public final class HttpHint {
    /** The HTTP response for such a client. */
    public static final byte[] RESPONSE =
            ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\nThis is a"
                            + " Banyan data port. It does not serve HTTP.\n")
                    .getBytes(StandardCharsets.US_ASCII);

    private static final String[] METHOD_PREFIXES = {
        "GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI "
    };

    private HttpHint() {}

    /** Whether the first four bytes of a connection begin an HTTP request. */
    static boolean isRequest(int firstFourBytes) {
        for (String method : METHOD_PREFIXES) {
            int word = method.charAt(0) << 24 | method.charAt(1) << 16 | method.charAt(2) << 8 | method.charAt(3);
            if (word == firstFourBytes) {
                return true;
            }
        }
        return false;
    }
}
