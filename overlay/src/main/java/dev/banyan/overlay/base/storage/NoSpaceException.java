package dev.banyan.overlay.base.storage;

import java.io.IOException;
import java.util.regex.Pattern;

/** Content does not fit, and eviction cannot make enough room. The message says what uses the space. */
public final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    /** Starts the usage report: the part of a message that names the largest stored content. */
    static final String USAGE_PREFIX = "; Banyan uses ";

    /** Matches the usage report in a message. The match ends at "; see" or, if the message was truncated, at the end of the text or of a JSON string. */
    private static final Pattern USAGE_PART = Pattern.compile(USAGE_PREFIX + "\\d(?:(?!; see ')[^\"\\\\]|\\\\.)*+");

    /**
     * Removes the usage report, which names unrelated content, from every message of this exception in a text or JSON
     * document. The argument is text because other members report the failure only as a message.
     */
    public static String withoutUsage(String text) {
        return USAGE_PART.matcher(text).replaceAll("");
    }

    NoSpaceException(String message) {
        super(message);
    }
}
