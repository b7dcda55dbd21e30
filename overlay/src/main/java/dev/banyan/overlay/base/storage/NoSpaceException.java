package dev.banyan.overlay.base.storage;

import java.io.IOException;
import java.util.regex.Pattern;

/** Content does not fit, even after eviction. The message says what uses the space. */
public final class NoSpaceException extends IOException {
    private static final long serialVersionUID = 1;

    /** Precedes the names of the largest content in a message. */
    static final String USAGE = "; Banyan uses ";

    /** Ends at the next part of the message or, if that has been cut off, at the end of the text or of a JSON string. */
    private static final Pattern USAGE_PART = Pattern.compile(USAGE + "\\d(?:(?!; see ')[^\"\\\\]|\\\\.)*+");

    /** Removes the names of other content from the messages in a text, which may be JSON. Members report such a failure only as text. */
    public static String withoutUsage(String text) {
        return USAGE_PART.matcher(text).replaceAll("");
    }

    NoSpaceException(String message) {
        super(message);
    }
}
