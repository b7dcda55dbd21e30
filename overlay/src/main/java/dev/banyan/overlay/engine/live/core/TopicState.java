package dev.banyan.overlay.engine.live.core;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state of one topic or wildcard pattern at this node: its streams, and the subscriptions and neighbours that want it.
 * A pattern is tracked under its {@link TopicFilter#key}; its {@link #streams} and {@link #requestingParents} stay empty.
 */
final class TopicState {
    final String name;

    /** The parsed pattern; null for a topic. */
    final @Nullable TopicFilter filter;

    /** For a topic that has streams, the patterns that match it. */
    final List<TopicState> patterns = new ArrayList<>(0);

    /** For a pattern, the matching topics that have streams. */
    final Collection<TopicState> matchingTopics;

    final TreeMap<StreamId, StreamState> streams = new TreeMap<>();

    /** The number of {@link #streams} that have ended. */
    int endedStreamCount;

    /** The number of messages in the streams that have moved from {@link #streams} to the {@link Archive}. */
    long archivedMessages;

    /** The local subscriptions by number, including those to the matching {@link #patterns}. */
    final TreeMap<Long, SubscriptionState> subscriptions = new TreeMap<>();
    /** The subscriber count that each child has reported for its subtree, by link number. */
    final TreeMap<Integer, SubscriberCount> countsByChild = new TreeMap<>();
    /**
     * The link numbers of the parents that have requested the topic for members outside this subtree. There can be
     * several, because a former parent stays in the set until its link closes.
     */
    final TreeSet<Integer> requestingParents = new TreeSet<>();
    /** Whether this node knows all streams that predate its request, as a root does. Subscriptions are then ready. */
    boolean knowsAllStreams;

    /** Whether this node keeps receiving the topic for subscribers that are cut off from the tree and may return. */
    boolean keptForOrphans;

    /** Whether this node still counts as a subscriber after a cancellation; see {@link LingeringCounts}. */
    boolean isCountLingering;

    TopicState(String name) {
        this.name = name;
        this.filter = TopicFilter.ofKey(name);
        this.matchingTopics = filter == null ? List.of() : new LinkedHashSet<>();
    }

    boolean isPattern() {
        return filter != null;
    }

    boolean matches(String topic) {
        return filter != null && filter.matches(topic);
    }

    /** Returns the topics whose streams a subscriber of this topic or pattern receives. */
    Collection<TopicState> coveredTopics() {
        return isPattern() ? matchingTopics : List.of(this);
    }

    /** Whether a subscriber of this topic or pattern receives the topic with the given name. */
    boolean covers(String topic) {
        return name.equals(topic) || matches(topic);
    }

    /** Whether this topic, or a pattern that matches it, is {@link #keptForOrphans}. */
    boolean isKeptForOrphans() {
        for (int i = 0; i < patterns.size(); i++) {
            if (patterns.get(i).keptForOrphans) {
                return true;
            }
        }
        return keptForOrphans;
    }

    boolean isWantedHere() {
        return !subscriptions.isEmpty() || isCountLingering;
    }

    /** Whether this node, or a neighbour other than the one on the given link, wants the topic. */
    boolean isWantedBesides(int link) {
        if (keptForOrphans
                || isWantedHere()
                || containsOtherThan(countsByChild.keySet(), link)
                || containsOtherThan(requestingParents, link)) {
            return true;
        }
        for (int i = 0; i < patterns.size(); i++) {
            if (patterns.get(i).isWantedBesides(link)) {
                return true;
            }
        }
        return false;
    }

    /** Whether anybody wants the topic, as far as this node knows. */
    boolean isWanted() {
        if (keptForOrphans || isWantedHere() || !countsByChild.isEmpty() || !requestingParents.isEmpty()) {
            return true;
        }
        for (int i = 0; i < patterns.size(); i++) {
            if (patterns.get(i).isWanted()) {
                return true;
            }
        }
        return false;
    }

    boolean isWantedThrough(int link) {
        if (countsByChild.containsKey(link) || requestingParents.contains(link)) {
            return true;
        }
        for (int i = 0; i < patterns.size(); i++) {
            if (patterns.get(i).isWantedThrough(link)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the subtree of the child on the given link has a subscription with the policy {@link SlowPolicy#BLOCK}.
     */
    boolean hasBlockingSubscriberBelow(int link) {
        SubscriberCount count = countsByChild.get(link);
        return (count != null && count.blocking())
                || patterns.stream().anyMatch(pattern -> pattern.hasBlockingSubscriberBelow(link));
    }

    private static boolean containsOtherThan(Set<Integer> links, int link) {
        return links.size() > (links.contains(link) ? 1 : 0);
    }

    /**
     * Returns the number of subscribing members in this node's subtree. The children's counts for matching patterns are
     * not added, because a member with overlapping patterns would be counted twice. Instead, a member that subscribes
     * to a matching pattern also reports itself as a subscriber of the topic, as soon as it knows one of the topic's
     * streams.
     */
    SubscriberCount subscriberCount() {
        int members = isWantedHere() ? 1 : 0;
        boolean blocking = false;
        for (SubscriptionState own : subscriptions.values()) {
            blocking |= own.policy == SlowPolicy.BLOCK;
        }
        for (SubscriberCount child : countsByChild.values()) {
            members = Math.min(SubscriberCount.MEMBERS_MAX, members + child.members());
            blocking |= child.blocking();
        }
        return new SubscriberCount(name, members, blocking);
    }

    boolean isUnused() {
        return streams.isEmpty() && !isWanted();
    }
}
