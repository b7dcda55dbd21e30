package dev.banyan.overlay.net.route;

import java.util.List;

/** The recipient of a packet. */
public sealed interface Destination {
    /** A member, wherever it is in the tree. */
    record Member(String name) implements Destination {}

    /**
     * The route back to the sender of a received packet. It is valid until one of its links closes.
     *
     * @param links for each hop, the number by which the forwarding node identifies the link
     */
    record Path(List<Integer> links) implements Destination {
        public Path {
            links = List.copyOf(links);
        }
    }
}
