package dev.banyan.server.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * Why a member of the group has its place in the tree.
 *
 * @param change what gave it the place, or took it: an entry PARENT_CHANGED or ORPHANED of the member's own journal; null before it has had
 *     a place
 */
public record WhyReport(String member, @Nullable JournalEntry change) {}
