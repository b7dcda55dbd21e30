package dev.banyan.overlay.topic;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The reserved header that lists a message's recipients: member names and labels, separated by commas. Each member
 * compares them with its own name and labels when it reads the message, so a label selects the members that have it at that time.
 */
final class RecipientHeader {
    /** The control character keeps this name distinct from the header names that applications use. */
    private static final String HEADER = "\0to";

    private RecipientHeader() {}

    /**
     * Adds the header, unless the list is empty, which addresses all members.
     *
     * @throws OverlayException if the headers would exceed their limits
     */
    static Headers add(Headers headers, List<String> recipients) {
        if (recipients.isEmpty()) {
            return headers;
        }
        try {
            return headers.with(HEADER, String.join(",", recipients));
        } catch (IllegalArgumentException e) {
            throw new OverlayException(
                    Reason.TOO_LARGE,
                    "the message was not published because its recipient list does not fit into the headers: "
                            + e.getMessage(),
                    e);
        }
    }

    static boolean isPresentIn(Headers headers) {
        return headers.text(HEADER).isPresent();
    }

    /** Returns the headers without the recipient header; empty if this member is not among the recipients. */
    static Optional<Headers> stripIfAddressed(Headers headers, RecipientResolver resolver) {
        if (Stream.of(headers.text(HEADER).orElseThrow().split(",", -1)).noneMatch(resolver::isThisMember)) {
            return Optional.empty();
        }
        Map<String, byte[]> otherHeaders = new LinkedHashMap<>();
        for (String name : headers.names()) {
            if (!name.equals(HEADER)) {
                otherHeaders.put(name, headers.bytes(name).orElseThrow());
            }
        }
        return Optional.of(Headers.of(otherHeaders));
    }
}
