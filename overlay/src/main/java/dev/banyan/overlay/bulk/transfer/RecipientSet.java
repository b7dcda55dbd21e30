package dev.banyan.overlay.bulk.transfer;

import java.util.Collections;
import java.util.List;

/**
 * The members that are to get a file. The other members pass on messages about it. They see its bytes only if it is so small that it goes out
 * with its announcement.
 *
 * @param names of members, each once and in order; empty: all members
 */
public record RecipientSet(List<String> names) {
    /** Every member, also those that come later. */
    public static final RecipientSet ALL = new RecipientSet(List.of());

    public RecipientSet {
        names = names.stream().distinct().sorted().toList();
    }

    /** Whether every member takes it. */
    public boolean areAll() {
        return names.isEmpty();
    }

    /** Whether the member of that name takes it. */
    public boolean include(String name) {
        return areAll() || Collections.binarySearch(names, name) >= 0;
    }

    /** Whether a member may be among both. */
    public boolean overlap(RecipientSet other) {
        return areAll() || other.areAll() || names.stream().anyMatch(other::include);
    }
}
