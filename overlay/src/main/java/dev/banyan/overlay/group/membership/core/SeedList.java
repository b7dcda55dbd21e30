package dev.banyan.overlay.group.membership.core;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * A node's seeds as of one lookup.
 *
 * @param seeds the configured seeds, and then those that the application has supplied
 * @param awaitsDiscovery whether the application has yet to supply its first list
 */
public record SeedList(List<Seed> seeds, boolean awaitsDiscovery) {
    /**
     * One seed, with the addresses of its name.
     *
     * @param listed {@code host:port} as configured or supplied
     * @param resolved {@code address:port} for each address of a host name; empty for an IP address or an unknown name
     */
    public record Seed(String listed, List<String> resolved) {
        /** The addresses of a name that has several. Otherwise the listed form, which each connection resolves again. */
        public List<String> targets() {
            return resolved.size() > 1 ? resolved : List.of(listed);
        }

        /** Whether this seed stands for no other address than this one. */
        public boolean isOnly(String address) {
            return listed.equals(address) || resolved.equals(List.of(address));
        }
    }

    /** Returns a list whose names have not been resolved. */
    public static SeedList of(List<String> listed, boolean awaitsDiscovery) {
        return new SeedList(
                listed.stream().map(seed -> new Seed(seed, List.of())).toList(), awaitsDiscovery);
    }

    /** Whether a seed may be another node than the one at this control address. */
    public boolean mayHaveOtherThan(String address) {
        return awaitsDiscovery || !seeds.stream().allMatch(seed -> seed.isOnly(address));
    }

    public List<String> listed() {
        return seeds.stream().map(Seed::listed).toList();
    }

    /** The addresses that an edge node dials. A link port accepts connections under any name. */
    public List<String> targets() {
        return seeds.stream().flatMap(seed -> seed.targets().stream()).toList();
    }

    /**
     * The addresses that a core node probes, the most likely first. Pekko responds only at the address that a node
     * advertises, so both a name and its addresses are included until one of the two forms is known to be in use.
     */
    List<String> controlAddresses(Predicate<String> isAdvertised) {
        List<String> likely = new ArrayList<>();
        List<String> unlikely = new ArrayList<>();
        for (Seed seed : seeds) {
            if (isAdvertised.test(seed.listed())) {
                likely.add(seed.listed());
            } else if (seed.resolved().stream().anyMatch(isAdvertised)) {
                likely.addAll(seed.resolved());
            } else {
                likely.addAll(seed.targets());
                unlikely.add(seed.listed());
                unlikely.addAll(seed.resolved());
            }
        }
        likely.addAll(unlikely);
        return likely.stream().distinct().toList();
    }
}
