package dev.banyan.overlay.engine.live.core;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks which topics are wanted through which link, so that streams cross only links that lead to a subscriber. While
 * this node has used up its {@link TopicBudget}, it refuses requests for new topics, and admits them once there is
 * room. A refused request for a pattern is not retried.
 */
final class Interests {
    private static final int INTERESTS_PER_FRAME = 64;

    /** The most refused topics remembered per link; see {@link PeerLink#hasForgottenRefusals}. */
    private static final int REFUSED_TOPICS_MAX = 100_000;

    /**
     * A child is asked for this many topics in advance, which saves a new stream a round trip at each relay. Further
     * topics are requested only while they have streams, so that a member need not know all topics of its group.
     */
    private static final int ADVANCE_REQUESTS_MAX = TopicBudget.OLDER_TOPIC_LIMIT;

    /** At most this many topics are settled per {@link #SLICE_NANOS}, so that links are served in between. */
    private static final int TOPICS_PER_SLICE = 1024;

    private static final long SLICE_NANOS = 5_000_000;

    /** The names of the touched topics that have yet to be settled, oldest first. */
    private final LinkedHashSet<String> unsettledTopics = new LinkedHashSet<>();

    private long sliceEndNanos = LiveState.NEVER;
    private int topicsLeftInSlice;

    /** The topics that this node keeps receiving for subscribers that are cut off ({@link TopicState#keptForOrphans}). */
    private final LinkedHashSet<TopicState> keptTopics = new LinkedHashSet<>();

    /**
     * While a child's request for a topic is refused, the subscriptions to that topic in the child's subtree are interrupted
     * at this interval.
     */
    private static final long INTERRUPT_INTERVAL_NANOS = 10_000_000_000L;

    private long nextInterruptNanos = Long.MAX_VALUE;
    private boolean anyRefused;

    private final LiveState state;
    private final Announcer announcer;
    private final Subscribers subscribers;

    Interests(LiveState state, Announcer announcer, Subscribers subscribers) {
        this.state = state;
        this.announcer = announcer;
        this.subscribers = subscribers;
    }

    /** Applies a child's report of the number of subscribers to a topic in its subtree. */
    void childRequestReceived(PeerLink child, SubscriberCount subscriberCount, boolean anyMemberMissing) {
        boolean wasRefused = child.refusedTopics.remove(subscriberCount.topic()) != null;
        boolean wanted = subscriberCount.members() > 0;
        TopicState topic =
                wanted ? state.getOrCreateTopic(subscriberCount.topic()) : state.topics.get(subscriberCount.topic());
        if (topic == null) {
            TopicFilter pattern = TopicFilter.ofKey(subscriberCount.topic());
            if (wanted && pattern != null) {
                state.send(
                        child,
                        new LiveFrame.PatternRefused(pattern, state.self, LiveFrame.PatternRefused.Cause.TOPIC_LIMIT));
            } else if (wanted) {
                // There is no room for the topic. Send the child a confirmation anyway, because the child cannot
                // withdraw or repeat a request until it has been answered.
                state.send(child, new LiveFrame.TopicSynced(subscriberCount.topic()));
                retryLater(child, subscriberCount);
                if (!wasRefused) {
                    interrupt(child, subscriberCount.topic());
                }
            }
            return;
        }
        if (wanted) {
            if (topic.countsByChild.put(child.number, subscriberCount) == null) {
                offerArchive(topic, child);
            }
            if (wasRefused) {
                interrupt(child, topic.name);
            }
        } else {
            if (state.isRoot && anyMemberMissing) {
                keepForOrphans(topic);
            }
            topic.countsByChild.remove(child.number);
            child.confirmedTopics.remove(topic.name);
        }
        touchTopicAndStreams(topic);
    }

    private void offerArchive(TopicState topic, PeerLink child) {
        state.earlyDrops.sendRecords(topic, child);
        state.archive.offered(topic).forEach(stream -> announcer.offer(stream, child));
    }

    private void interrupt(PeerLink child, String topic) {
        state.send(
                child,
                new RecoveryMessage.Interrupted(Optional.empty(), Optional.of(topic), LiveFrame.Report.HEIGHT_MAX));
    }

    private void retryLater(PeerLink link, SubscriberCount subscriberCount) {
        if (link.refusedTopics.size() < REFUSED_TOPICS_MAX) {
            link.refusedTopics.put(subscriberCount.topic(), subscriberCount);
            anyRefused = true;
        } else {
            link.hasForgottenRefusals = true;
        }
        nextInterruptNanos = Math.min(nextInterruptNanos, state.nowNanos + INTERRUPT_INTERVAL_NANOS);
    }

    private void keepForOrphans(TopicState topic) {
        topic.keptForOrphans = true;
        keptTopics.add(topic);
    }

    void tick() {
        if (!keptTopics.isEmpty() && !state.treeIncomplete) {
            for (TopicState topic : keptTopics) {
                topic.keptForOrphans = false;
                touchTopicAndStreams(topic);
            }
            keptTopics.clear();
        }
        while (anyRefused && state.topicBudget.hasRoomForTopic()) {
            admitOldestRefused();
        }
        if (state.nowNanos >= nextInterruptNanos) {
            nextInterruptNanos = Long.MAX_VALUE;
            state.links.values().forEach(this::retryOrInterruptRefused);
        }
    }

    private void retryOrInterruptRefused(PeerLink link) {
        for (String topic : List.copyOf(link.refusedTopics.keySet())) {
            if (state.topics.containsKey(topic)) {
                admitRefused(link, topic);
            } else if (link.isChild() && !link.hasForgottenRefusals) {
                interrupt(link, topic);
            }
        }
        if (link.isChild() && link.hasForgottenRefusals) {
            state.send(
                    link,
                    new RecoveryMessage.Interrupted(Optional.empty(), Optional.empty(), LiveFrame.Report.HEIGHT_MAX));
        }
        if (link.hasRefusedTopics()) {
            nextInterruptNanos = state.nowNanos + INTERRUPT_INTERVAL_NANOS;
        }
    }

    long nextWakeNanos() {
        return unsettledTopics.isEmpty() ? nextInterruptNanos : Math.min(nextInterruptNanos, sliceEndNanos);
    }

    /** Admits one refused topic, on all links that have requested it. */
    private void admitOldestRefused() {
        Optional<String> topic = state.links.values().stream()
                .filter(link -> !link.refusedTopics.isEmpty())
                .findFirst()
                .map(link -> link.refusedTopics.firstEntry().getKey());
        anyRefused = topic.isPresent();
        topic.ifPresent(name -> state.links.values().forEach(link -> admitRefused(link, name)));
    }

    private void admitRefused(PeerLink link, String topic) {
        SubscriberCount request = link.refusedTopics.get(topic);
        if (request != null && link.isChild()) {
            childRequestReceived(link, request, false);
        } else if (request != null) {
            parentInterestsReceived(link, List.of(new TopicInterest(topic, true)));
        }
    }

    private void touchTopicAndStreams(TopicState topic) {
        state.touch(topic);
        topic.streams.values().forEach(state::touch);
        topic.matchingTopics.forEach(this::touchTopicAndStreams);
    }

    /**
     * Fails the subscriptions to a pattern that an ancestor has refused, here and in the subtree. These subscriptions would
     * otherwise miss messages without notice.
     */
    void patternRefused(LiveFrame.PatternRefused refusal) {
        TopicState pattern = state.topics.get(refusal.pattern().key());
        if (pattern == null) {
            return;
        }
        subscribers.failAll(pattern, refusal.reason());
        for (PeerLink link : state.links.values()) {
            if (pattern.countsByChild.remove(link.number) != null) {
                link.confirmedTopics.remove(pattern.name);
                state.send(link, refusal);
            }
        }
        touchTopicAndStreams(pattern);
    }

    void parentInterestsReceived(PeerLink parent, List<TopicInterest> interests) {
        for (TopicInterest interest : interests) {
            TopicState topic =
                    interest.wanted() ? state.getOrCreateTopic(interest.topic()) : state.topics.get(interest.topic());
            parent.refusedTopics.remove(interest.topic());
            if (topic == null) {
                if (interest.wanted()) {
                    retryLater(parent, new SubscriberCount(interest.topic(), 1, false));
                }
                continue;
            }
            if (interest.wanted()) {
                topic.requestingParents.add(parent.number);
            } else {
                topic.requestingParents.remove(parent.number);
            }
            touchTopicAndStreams(topic);
        }
    }

    void linkOpened(PeerLink link) {
        if (link.isChild()) {
            state.topics.values().stream().limit(ADVANCE_REQUESTS_MAX).forEach(state::touch);
            state.streams.values().forEach(stream -> state.touch(stream.topic));
        }
    }

    void linkClosed(PeerLink link) {
        for (TopicState topic : state.topics.values()) {
            if (topic.isWantedThrough(link.number)) {
                boolean wantedByName =
                        topic.countsByChild.containsKey(link.number) || topic.requestingParents.contains(link.number);
                if (wantedByName && (state.isRoot || !link.isChild())) {
                    keepForOrphans(topic);
                }
                topic.countsByChild.remove(link.number);
                topic.requestingParents.remove(link.number);
                touchTopicAndStreams(topic);
            }
        }
    }

    /**
     * Marks all topics as {@link TopicState#knowsAllStreams}: a root needs no parent to confirm its requests, as every
     * stream is announced to it.
     */
    void becameRoot() {
        for (TopicState topic : state.topics.values()) {
            topic.knowsAllStreams = true;
            state.touch(topic);
        }
    }

    /** Sends neighbours the updates for the topics that have changed, and removes unused topics. May leave work for {@link #nextWakeNanos}. */
    void settle() {
        while (!state.touchedTopics.isEmpty()) {
            unsettledTopics.add(state.touchedTopics.removeFirst());
        }
        if (unsettledTopics.isEmpty()) {
            return;
        }
        if (state.nowNanos >= sliceEndNanos) {
            sliceEndNanos = state.nowNanos + SLICE_NANOS;
            topicsLeftInSlice = TOPICS_PER_SLICE;
        }
        TreeMap<Integer, List<TopicInterest>> updatesByLink = new TreeMap<>();
        for (; topicsLeftInSlice > 0 && !unsettledTopics.isEmpty(); topicsLeftInSlice--) {
            String name = unsettledTopics.removeFirst();
            TopicState topic = state.topics.get(name);
            if (topic == null) {
                continue;
            }
            for (PeerLink link : state.links.values()) {
                announceStreamsAndConfirm(topic, link);
                // A child is never sent a pattern. The child announces all of its streams to this node anyway, so this
                // node can do the matching and request each matching topic by name.
                if (link.isChild() && !topic.isPattern()) {
                    updateInterest(topic, link, updatesByLink);
                }
            }
            if (topic.knowsAllStreams) {
                subscribers.markSubscriptionsReady(topic);
            }
            if (topic.isUnused()) {
                state.topics.remove(name);
                state.topicBudget.count(topic, -1);
                state.patterns.remove(topic);
            }
        }

        updatesByLink.forEach(this::sendInterests);
    }

    private void updateInterest(
            TopicState topic, PeerLink child, SortedMap<Integer, List<TopicInterest>> updatesByLink) {
        int otherRequests = child.requestedTopics.size() - (child.requestedTopics.contains(topic.name) ? 1 : 0);
        boolean wanted = topic.isWantedBesides(child.number)
                && (!topic.streams.isEmpty() || otherRequests < ADVANCE_REQUESTS_MAX);
        boolean changed = wanted ? child.requestedTopics.add(topic.name) : child.requestedTopics.remove(topic.name);
        if (changed) {
            updatesByLink
                    .computeIfAbsent(child.number, _ -> new ArrayList<>())
                    .add(new TopicInterest(topic.name, wanted));
        }
    }

    private void sendInterests(int link, List<TopicInterest> interests) {
        PeerLink child = state.links.get(link);
        for (int from = 0; child != null && from < interests.size(); from += INTERESTS_PER_FRAME) {
            state.send(
                    child,
                    new LiveFrame.Interest(
                            interests.subList(from, Math.min(interests.size(), from + INTERESTS_PER_FRAME))));
        }
    }

    private void announceStreamsAndConfirm(TopicState topic, PeerLink link) {
        if (!topic.isWantedThrough(link.number)) {
            return;
        }
        for (TopicState covered : topic.coveredTopics()) {
            for (StreamState stream : covered.streams.values()) {
                announcer.announce(stream, link);
            }
        }
        if (topic.knowsAllStreams
                && topic.countsByChild.containsKey(link.number)
                && link.confirmedTopics.add(topic.name)) {
            for (TopicState covered : topic.coveredTopics()) {
                covered.streams.values().forEach(stream -> announcer.sendHistory(stream, link));
            }
            TopicFilter pattern = topic.filter;
            state.send(
                    link,
                    pattern == null ? new LiveFrame.TopicSynced(topic.name) : new LiveFrame.PatternSynced(pattern));
        }
    }
}
