package dev.banyan.server.cli.client;

import dev.banyan.server.cli.CommandFailedException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Encodes user input for the URLs of the admin API. */
public final class UrlText {
    private UrlText() {}

    /** Returns {@code &name=value} to append to a query, or an empty string if the value is empty. */
    static String parameter(String name, String value) {
        return value.isEmpty() ? "" : "&" + name + "=" + encoded(value);
    }

    /** Encodes a path segment. Rejects the names that URL normalisation would remove. */
    public static String segment(String name) {
        if (name.isEmpty() || name.equals(".") || name.equals("..")) {
            throw new CommandFailedException("'" + name + "' is not a valid name");
        }
        return encoded(name);
    }

    /** Percent-encodes text for any part of a URL. */
    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
