package dev.banyan.overlay.topic;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * For whom a message is, as one of its headers: names and labels with commas between them. The member that reads a message compares them with
 * its own, so a label means the members that have it then.
 */
final class RecipientHeader {
    /** The control character keeps it apart from the names that applications use. */
    private static final String HEADER = "\0to";

    private RecipientHeader() {}

    /**
     * The headers of a message for these members; for all if there are none.
     *
     * @throws OverlayException if the headers have no room for them
     */
    static Headers add(Headers headers, List<String> recipients) {
        if (recipients.isEmpty()) {
            return headers;
        }
        try {
            return headers.with(HEADER, String.join(",", recipients));
        } catch (IllegalArgumentException e) {
            throw new OverlayException(
                    "the message was not published because its recipient list does not fit into the headers: "
                            + e.getMessage(),
                    e);
        }
    }

    static boolean isIn(Headers headers) {
        return headers.text(HEADER).isPresent();
    }

    /** The headers of a message with recipients, as the publisher gave them; empty if the message is for other members. */
    static Optional<Headers> open(Headers headers, RecipientResolver resolver) {
        if (Stream.of(headers.text(HEADER).orElseThrow().split(",", -1)).noneMatch(resolver::isThisMember)) {
            return Optional.empty();
        }
        Map<String, byte[]> given = new LinkedHashMap<>();
        for (String name : headers.names()) {
            if (!name.equals(HEADER)) {
                given.put(name, headers.bytes(name).orElseThrow());
            }
        }
        return Optional.of(Headers.of(given));
    }
}
