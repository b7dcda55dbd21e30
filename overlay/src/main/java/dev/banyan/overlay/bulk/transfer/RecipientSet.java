package dev.banyan.overlay.bulk.transfer;

import java.util.Collections;
import java.util.List;

/**
 * The members that a transfer is addressed to. Other members relay its control messages, and see its content only if it is small enough to
 * travel in the announcement.
 *
 * @param names distinct and sorted; empty for all members
 */
public record RecipientSet(List<String> names) {
    /** Every member, including those that join later. */
    public static final RecipientSet ALL = new RecipientSet(List.of());

    public RecipientSet {
        names = names.stream().distinct().sorted().toList();
    }

    /** Whether every member is a recipient. */
    public boolean areAll() {
        return names.isEmpty();
    }

    /** Whether the member of that name is a recipient. */
    public boolean include(String name) {
        return areAll() || Collections.binarySearch(names, name) >= 0;
    }

    /** Whether every member of the other set is in this one. */
    public boolean includeAll(RecipientSet other) {
        return areAll() || (!other.areAll() && other.names.stream().allMatch(this::include));
    }

    /** Whether the sets can have a member in common. */
    public boolean overlap(RecipientSet other) {
        return areAll() || other.areAll() || names.stream().anyMatch(other::include);
    }
}
