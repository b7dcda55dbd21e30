package dev.banyan.overlay.topic.store;

import dev.banyan.overlay.engine.live.core.StreamId;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The description of a store, a node that keeps durable topics on disk, as announced to the other members.
 *
 * @param id changes when the store is erased, replaced or restored
 * @param address an internal topic name that identifies the current run of the store
 * @param patterns the topics that it stores; empty if it no longer stores any
 * @param maxAgeMillis the longest retention time of any of its topics
 * @param offlineSinceMillis 0 while it is online
 * @param protocol the version of {@link StoreMessage} that the store speaks. Nodes of 0.3.0 require this field. It is 0 in entries saved before protocol version 1
 * @param rules a hash of its retention rules; see {@link DurableSettings#rulesDigest}
 */
record KnownStore(
        String node,
        long id,
        String address,
        List<String> patterns,
        long maxAgeMillis,
        long offlineSinceMillis,
        int protocol,
        int rules) {

    /** Version 1 adds the requests about clocks and the {@link StoreLog}, and version 2 {@link StoreMessage.ClaimKey}. */
    static final int PROTOCOL = 2;

    /** Whether the store has a {@link StoreLog}, which cursors need. False if it was last online before protocol version 1. */
    boolean hasStoreLog() {
        return protocol >= 1;
    }

    /** Whether the store indexes idempotency keys; false for release 0.3.0. */
    boolean indexesKeys() {
        return protocol >= 2;
    }

    boolean online() {
        return offlineSinceMillis == 0;
    }

    /** Whether it stores the same topics as the settings name, but under other retention rules. */
    boolean disagreesWith(DurableSettings settings) {
        return rules != settings.rulesDigest() && Set.copyOf(patterns).equals(Set.copyOf(settings.patterns()));
    }

    /** Whether a record from a peer or a file is usable. */
    boolean isValid() {
        if (node == null
                || address == null
                || patterns == null
                || patterns.size() > DurableSettings.PATTERNS_MAX
                || patterns.stream().anyMatch(Objects::isNull)
                || maxAgeMillis < 0
                || offlineSinceMillis < 0) {
            return false;
        }
        try {
            for (String pattern : patterns) {
                var _ = new TopicFilter(pattern);
            }
            StreamId.requireValidTopic(address);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    KnownStore withId(long newId) {
        return new KnownStore(node, newId, address, patterns, maxAgeMillis, offlineSinceMillis, protocol, rules);
    }

    KnownStore asOffline(long nowMillis) {
        return online() || offlineSinceMillis > nowMillis
                ? new KnownStore(node, id, address, patterns, maxAgeMillis, nowMillis, protocol, rules)
                : this;
    }

    /** Whether it stores any topic that matches {@code key}, a topic name or an encoded pattern. */
    boolean storesAnyOf(String key) {
        return anyPatternMatches(patterns, key, false);
    }

    /** Whether it stores every topic that matches {@code key}, a topic name or an encoded pattern. */
    boolean storesAllOf(String key) {
        return anyPatternMatches(patterns, key, true);
    }

    /** Whether one of the patterns matches all topics that {@code key} matches or, if {@code all} is false, at least one of those topics. */
    static boolean anyPatternMatches(List<String> patterns, String key, boolean all) {
        return patterns.stream()
                .map(TopicFilter::new)
                .anyMatch(pattern -> all ? pattern.covers(key) : pattern.overlaps(key));
    }
}
