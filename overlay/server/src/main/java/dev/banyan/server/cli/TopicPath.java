package dev.banyan.server.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** The paths of topics in the admin interface. */
final class TopicPath {
    private TopicPath() {}

    /** @param topic any text; it is one segment of the path */
    static String of(String topic, String what) {
        return "/v1/topics/" + segment(topic) + "/" + what;
    }

    /** A name that is one segment of a path: no address has an empty one, or one of dots. */
    static String segment(String name) {
        if (name.isEmpty() || name.equals(".") || name.equals("..")) {
            throw new CommandFailedException("'" + name + "' is not a valid name");
        }
        return encoded(name);
    }

    /** A text as it stands in any part of an address. */
    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
