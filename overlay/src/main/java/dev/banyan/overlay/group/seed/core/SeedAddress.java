package dev.banyan.overlay.group.seed.core;

import java.util.Optional;

/**
 * The link address of a seed: a node that a joining node asks for the group's members.
 *
 * @param name the node that must respond there; empty only for a configured seed. A learnt address needs the name
 *     because the address may have been reassigned to a node of another deployment, and asking that node would merge
 *     the two deployments.
 */
public record SeedAddress(String address, Optional<String> name) {
    /** An address from {@code banyan.edge-seeds}. */
    public static SeedAddress configured(String address) {
        return new SeedAddress(address, Optional.empty());
    }

    public static SeedAddress of(String name, String address) {
        return new SeedAddress(address, Optional.of(name));
    }
}
