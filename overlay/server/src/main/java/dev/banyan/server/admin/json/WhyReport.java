package dev.banyan.server.admin.json;

import org.jspecify.annotations.Nullable;

/**
 * Why a member has its position in the tree.
 *
 * @param change its last PARENT_CHANGED or ORPHANED event; null if it has never been attached
 */
public record WhyReport(String member, @Nullable JournalEntry change) {}
