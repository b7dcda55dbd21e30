package dev.banyan.overlay.net.route;

import java.util.List;

/** The recipient of a packet. */
public sealed interface Destination {
    /** A member, wherever it is in the tree. */
    record Member(String name) implements Destination {}

    /**
     * The sender of a received packet, for as long as no link between the two is replaced.
     *
     * @param links at each hop, the number that the sending node has given to the link
     */
    record Path(List<Integer> links) implements Destination {
        public Path {
            links = List.copyOf(links);
        }
    }
}
