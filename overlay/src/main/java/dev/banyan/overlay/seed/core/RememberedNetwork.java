package dev.banyan.overlay.seed.core;

import java.util.List;

/**
 * What a node saves for its next start, when its seeds may be unreachable.
 *
 * @param contacts link addresses of members
 * @param publicAddress see {@link SeedCore#publicAddress}
 */
public record RememberedNetwork(List<SeedAddress> contacts, String publicAddress) {
    public static final RememberedNetwork NONE = new RememberedNetwork(List.of(), "");

    public RememberedNetwork {
        contacts = List.copyOf(contacts);
    }
}
