package dev.banyan.overlay.group.seed.core;

import java.util.List;

/**
 * The contacts and the public address that a node persists, because its seeds may be unreachable at its next start.
 *
 * @param contacts link addresses of members
 * @param publicAddress empty unless the node is behind NAT
 */
public record RememberedNetwork(List<SeedAddress> contacts, String publicAddress) {
    public static final RememberedNetwork NONE = new RememberedNetwork(List.of(), "");

    public RememberedNetwork {
        contacts = List.copyOf(contacts);
    }
}
