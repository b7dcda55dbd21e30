package dev.banyan.server.admin.json;

import dev.banyan.overlay.files.fetch.cache.Pins;
import java.util.List;
import java.util.SortedMap;

/**
 * The responses of {@code /v1/pins}. A pin protects cached downloads from eviction. In each response, {@code unsupported} names
 * the members whose Banyan release is too old for pins, and {@code unreported} those that have not responded.
 */
public interface PinReport {
    /**
     * The result of pinning a set of files.
     *
     * @param members the pinned percentage of each member's cache, by member name
     * @param skipped the number of files that are not pinned, because their origin refuses them or they cannot be shared
     */
    record Added(SortedMap<String, Integer> members, int skipped, List<String> unsupported, List<String> unreported) {}

    /** The result of removing a pin. {@code removed} names the members that had the pin. */
    record Removed(List<String> removed, List<String> unsupported, List<String> unreported) {}

    /** The pins of each member. */
    record Listed(SortedMap<String, Pins.Listing> members, List<String> unsupported, List<String> unreported) {}
}
