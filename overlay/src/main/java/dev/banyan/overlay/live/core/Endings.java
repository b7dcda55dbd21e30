package dev.banyan.overlay.live.core;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** How streams end: at the same byte everywhere, and what is remembered of them. */
final class Endings {
    private final LiveState state;
    private final LiveReports reports;
    private final Receipts receipts;
    private final Subscribers subscribers;
    private final Announcer announcer;
    /** At the root: streams without a publisher that have not been ended, and since when. */
    private final TreeMap<StreamId, Long> missedSince = new TreeMap<>();

    private final Fetches fetches;

    Endings(
            LiveState state,
            LiveReports reports,
            Receipts receipts,
            Subscribers subscribers,
            Announcer announcer,
            Fetches fetches) {
        this.fetches = fetches;
        this.state = state;
        this.reports = reports;
        this.receipts = receipts;
        this.subscribers = subscribers;
        this.announcer = announcer;
    }

    /** The application closes its publisher: what it has said whole is all there is. */
    void closed(StreamState stream) {
        if (stream.local && !stream.isEnded()) {
            end(stream, stream.last, EndCause.CLOSED, null);
        }
    }

    /**
     * A neighbour says that a stream has ended. A node that knows the publisher to live, at itself or below, knows better: the word
     * comes from a root that missed it for a while. A child is told so; a parent will find the publisher in the next report.
     */
    void told(PeerLink from, LiveFrame.Ended ended) {
        StreamState stream = state.streams.get(ended.stream());
        if (stream == null || (stream.isEnded() && !isNews(stream, ended))) {
            return;
        }
        if (stream.forgetting && from.isChild()) {
            // Those above have forgotten it already. Once it is over here too, the child is made to tell it anew.
            return;
        }
        if (ended.cause() != EndCause.LOST || !stream.isPublishedBelow()) {
            boolean isMore = stream.isEnded() && stream.end < ended.last().offset();
            end(stream, ended.last(), ended.cause(), from);
            if (stream.forgetting) {
                // A root that held it for lost had it forgotten. The parent knows better now, and waits for this node
                // and those below.
                stream.forgetting = false;
                stream.goesOn();
                announcer.introduceToNeighbours(stream);
            }
            if (isMore) {
                // Who has read up to the end that was told first has not read all.
                subscribers.streamBegan(stream);
            }
        } else if (from.isChild()) {
            state.send(from, new LiveFrame.Resumed(stream.id));
        } else {
            // It is told of the stream with each report until it knows the publisher.
            from.channel(stream).ignored = false;
        }
    }

    /** Where its publisher has closed it a stream ends; an end for its loss is a guess, and gives way to one that knows of more. */
    private static boolean isNews(StreamState stream, LiveFrame.Ended ended) {
        return stream.endCause == EndCause.LOST
                && (ended.cause() == EndCause.CLOSED
                        || stream.end < ended.last().offset());
    }

    private void end(StreamState stream, StreamPosition last, EndCause cause, @Nullable PeerLink from) {
        stream.endAt(last, cause);
        stream.timeline.reached(last.number(), state.elapsedNanos());
        stream.channels.forEach(reports::excludeIfIgnoring);
        state.touch(stream);
        for (Channel channel : stream.channels) {
            // A child for which the stream is over may have taken what it was told of it meanwhile for the return of
            // the publisher.
            boolean isNews = channel.link != from || (channel.link.isChild() && cause == EndCause.LOST);
            if (isNews && channel.ownAlias != 0) {
                state.send(channel.link, new LiveFrame.Ended(stream.id, last, cause));
            }
        }
    }

    /** At the root: a stream whose publisher is gone, or has its log no more, ends where the member that has most of it is. */
    void endIfLost(StreamState stream, long calmSinceNanos) {
        boolean present = stream.isPublishedBelow();
        if (present && stream.isEnded() && stream.endCause == EndCause.LOST) {
            resume(stream);
        }
        if (stream.isEnded() || present) {
            missedSince.remove(stream.id);
            return;
        }
        Long since = missedSince.putIfAbsent(stream.id, state.nowNanos);
        if (since != null && !stream.appending && state.nowNanos >= endNanos(since, calmSinceNanos)) {
            missedSince.remove(stream.id);
            end(stream, reports.extent(stream, 0).most(), EndCause.LOST, null);
        }
    }

    /** At the root: ends those that have been missed for long enough. */
    void endTheMissed(long calmSinceNanos) {
        for (StreamId id : List.copyOf(missedSince.keySet())) {
            StreamState stream = state.streams.get(id);
            if (stream == null) {
                missedSince.remove(id);
            } else {
                endIfLost(stream, calmSinceNanos);
            }
        }
    }

    /**
     * The root says that a stream goes on which it had declared lost. Who knows that it has been closed says so again: the parent may have heard
     * it while it was forgetting the stream.
     */
    void resumeTold(PeerLink parent, StreamId id) {
        StreamState stream = state.streams.get(id);
        if (stream == null || !stream.isEnded()) {
            return;
        }
        if (stream.endCause == EndCause.LOST) {
            resume(stream);
        } else {
            state.send(parent, new LiveFrame.Ended(id, stream.lastOfAll, EndCause.CLOSED));
        }
    }

    private void resume(StreamState stream) {
        stream.end = StreamPosition.UNKNOWN;
        stream.forgetting = false;
        state.touch(stream);
        state.emit(new LiveEffect.StreamResumed(stream.id));
        subscribers.streamBegan(stream);
        stream.forEachChildTold(child -> state.send(child, new LiveFrame.Resumed(stream.id)));
        stream.goesOn();
        announcer.introduceToNeighbours(stream);
    }

    private long endNanos(long sinceNanos, long calmSinceNanos) {
        long grace = state.settings.orphanGrace().toNanos();
        long settle = state.settings.endSettle().toNanos();
        return Math.max(sinceNanos + grace, calmSinceNanos + settle);
    }

    long nextWakeNanos(long calmSinceNanos) {
        long next = Long.MAX_VALUE;
        for (long since : missedSince.values()) {
            next = Math.min(next, endNanos(since, calmSinceNanos));
        }
        return next;
    }

    /**
     * At the root: nobody needs an ended stream that all have. Nor one of which all have what is left, when those that had more are gone,
     * the publisher among them.
     *
     * @param most somebody has the messages up to this byte
     */
    void forgetIfAllHaveIt(StreamState stream, long most, boolean frozen) {
        if (!stream.isEnded() || frozen || stream.appending) {
            return;
        }
        boolean restIsLost = most < stream.end && stream.floor >= most && !stream.isPublishedBelow();
        if (stream.floor >= stream.end) {
            forget(stream);
        } else if (restIsLost) {
            abandon(stream);
        }
    }

    /** Forgets a stream that not all members have. If its publisher awaits an acknowledgement it counts as lost, so that it can return. */
    private void abandon(StreamState stream) {
        if (!stream.forgetting && stream.awaited > stream.toldFloor) {
            setCause(stream, EndCause.LOST);
        }
        forget(stream);
    }

    private void setCause(StreamState stream, EndCause cause) {
        if (stream.endCause == EndCause.CLOSED && cause == EndCause.LOST && stream.held) {
            stream.closedForSerial = state.subscriptionSerial;
        }
        stream.endCause = cause;
    }

    /**
     * From the parent: all have it. The cause is part of that word: all of a stream that the root had missed is not all of what its publisher
     * said before it closed it, and who knows the publisher still has to have the rest taken.
     */
    void forgetTold(LiveFrame.Forget order) {
        StreamState stream = state.streams.get(order.stream());
        if (stream == null || !stream.isEnded()) {
            return;
        }
        boolean isClosedBelow = stream.endCause == EndCause.CLOSED && stream.isPublishedBelow();
        if (order.cause() != EndCause.LOST || !isClosedBelow) {
            setCause(stream, order.cause());
            forget(stream);
        }
    }

    private void forget(StreamState stream) {
        if (!stream.forgetting) {
            stream.forgetting = true;
            state.touch(stream);
            announcer.forget(stream);
        }
    }

    /**
     * Whether the stream is over for this node: nobody here or below needs it. A parent that was allowed to send it before it said what it has
     * is waited for: if the stream is taken up again, what is under way must not look as if it had never been granted.
     */
    boolean isOver(StreamState stream) {
        return stream.forgetting
                && stream.ahead == null
                && (!stream.held || (!stream.appending && (stream.isComplete() || !stream.isAnybodyAhead())))
                && nobodyIsTaking(stream)
                && subscribers.releaseToArchive(stream);
    }

    private static boolean nobodyIsTaking(StreamState stream) {
        for (Channel channel : stream.channels) {
            if (channel.out.open && channel.out.offset < Math.min(stream.end, stream.have)) {
                return false;
            }
        }
        return true;
    }

    /** The stream is over: it moves to the archive, which also looks for what this node lacks of it. */
    void bury(StreamState stream) {
        state.streams.remove(stream.id);
        missedSince.remove(stream.id);
        stream.topic.streams.remove(stream.id);
        if (stream.topic.streams.isEmpty()) {
            state.patterns.lastStreamRemoved(stream.topic);
        }
        state.touch(stream.topic);
        for (Channel channel : List.copyOf(stream.channels)) {
            if (channel.ownAlias != 0 && channel.peerHave < stream.end) {
                // Who takes it from here, or is about to, would wait for ever.
                HeldRange nothing = new HeldRange(channel.ownAlias, StreamPosition.START, Channel.NOTHING_SAID);
                state.send(channel.link, new LiveFrame.Positions(List.of(nothing)));
            }
            if (stream.endCause == EndCause.LOST && channel.peerAlias > 0) {
                // If the stream goes on both have to tell it anew, and the peer hears nothing else of what is forgotten
                // here.
                state.send(channel.link, new LiveFrame.Ignored(channel.peerAlias));
            }
            if (channel.link.recovers && (channel.peerHave > 0 || channel.most.offset() > 0)) {
                addSource(stream, channel.link);
            }
            channel.link.forget(channel);
        }
        reports.forget(stream);
        if (stream.endCause == EndCause.CLOSED && stream.toldFloor > 0) {
            stream.acknowledge(new RecoveryMessage.Acknowledged(stream.id, stream.toldFloor, stream.members));
        }
        receipts.forget(stream);
        if (stream.held) {
            state.memory.ended(stream);
            state.emit(new LiveEffect.Retire(stream.id));
        }
        stream.upstream = null;
        stream.limit = stream.have;
        boolean hasMore = stream.lastKnown().offset() > stream.end;
        if (hasMore) {
            stream.endAt(stream.lastKnown(), stream.endCause);
        }
        state.archive.add(stream, 0);
        if (!stream.held || hasMore) {
            subscribers.owe(stream);
        }
        announcer.offerToNeighbours(stream, null);
    }

    /** A neighbour has a stream in its archive. */
    void retainedTold(PeerLink from, RecoveryMessage.Retained retained) {
        StreamId id = retained.history().stream();
        StreamState known = state.stream(id);
        Channel channel = from.channels.get(id);
        if (channel != null && !channel.stream.retired) {
            // The neighbour grants no more credit, so an unfinished transfer would keep the stream out of the archive.
            channel.out.close();
            state.touch(channel.stream);
        }
        if (known != null && known.local && !known.retired) {
            return;
        }
        if (known == null && state.archive.droppedClosed(id)) {
            // Archiving it again would evict the next stream on offer, and so on through the whole archive.
            state.linksFor(state.patterns.covering(id.topic()), from).forEach(link -> state.send(link, retained));
            return;
        }
        StreamState stream = known == null ? newStream(id, new TopicState(id.topic())) : known;
        stream.timeline.merge(retained.history(), state.elapsedNanos());
        if (from.acknowledged != null && from.acknowledged.stream().equals(id)) {
            stream.acknowledge(from.acknowledged);
        }
        boolean isNewSource = addSource(stream, from);
        LiveFrame.Ended end = new LiveFrame.Ended(id, retained.last(), retained.cause());
        if (known != null && !known.retired) {
            stream.heardOf(retained.last());
            if (retained.cause() == EndCause.CLOSED) {
                told(from, end);
                if (from == state.parent) {
                    forgetTold(new LiveFrame.Forget(id, EndCause.CLOSED));
                }
            }
            return;
        }
        if (stream.search != null) {
            stream.search.tried.remove(from);
            state.touch(stream);
        }
        if (known == null || isNews(stream, end)) {
            stream.endAt(retained.last(), retained.cause());
            state.archive.add(stream, retained.ageNanos());
            subscribers.owe(stream);
            announcer.offerToNeighbours(stream, from);
        } else if (isNewSource) {
            sourceFound(stream);
        }
    }

    private void sourceFound(StreamState stream) {
        state.touch(stream);
        if (state.parent != null && !stream.isComplete()) {
            announcer.offer(stream, state.parent);
        }
    }

    /** A closed stream that the parent has refused would stay for ever if neither its publisher nor the root attends to it. */
    void forgetIfStranded(StreamState stream) {
        if (stream.isEnded() && stream.endCause == EndCause.CLOSED && state.parent != null) {
            Channel up = state.parent.channels.get(stream.id);
            if (up != null && up.ignored && !stream.isPublishedBelow()) {
                abandon(stream);
            }
        }
    }

    /** Returns whether the link leads to a child that was not known to have the stream. */
    private boolean addSource(StreamState stream, PeerLink link) {
        stream.sources.removeIf(number -> !state.links.containsKey(number));
        return link.isChild() && !stream.sources.contains(link.number) && stream.sources.add(link.number);
    }

    private StreamState newStream(StreamId id, TopicState topic) {
        StreamState stream = new StreamState(id, topic, false);
        if (state.archive.mayHaveDropped(id)) {
            stream.doubtfulForSerial = state.subscriptionSerial;
        }
        return stream;
    }

    /** Whether an announcement is of a stream that is over. One that was lost returns if it {@code lives}. */
    boolean staysDead(StreamId id, boolean lives) {
        StreamState stream = state.archive.get(id);
        if (stream == null) {
            return !state.streams.containsKey(id)
                    && state.archive.mayHaveDropped(id)
                    && (!lives || id.publisher().equals(state.self));
        }
        return stream.endCause != EndCause.LOST || !lives;
    }

    /** Moves a lost stream back into the stream table, with its log if there is memory for it. */
    void revive(StreamState stream, TopicState topic) {
        fetches.cancel(stream);
        if (!stream.pinned && !state.archive.hasRoomFor(stream, stream.have - stream.stored)) {
            state.archive.discard(stream);
        }
        state.archive.remove(stream);
        stream.reopen(topic);
        state.add(stream);
        if (stream.held) {
            state.memory.began();
            state.memory.update(stream);
            subscribers.streamBegan(stream);
        }
    }

    boolean isDead(StreamId id) {
        return state.archive.get(id) != null;
    }

    /** Tells a neighbour that speaks of a stream that is dead here. */
    void answerForTheDead(PeerLink link, LiveFrame.StreamAnnounced announced) {
        StreamId id = announced.stream();
        StreamState stream = state.archive.get(id);
        EndCause cause = stream == null ? EndCause.LOST : stream.endCause;
        state.send(link, new LiveFrame.Ended(id, stream == null ? announced.last() : stream.lastOfAll, cause));
        if (link.isChild()) {
            if (stream != null) {
                announcer.tellAcknowledged(stream, link);
            }
            state.send(link, new LiveFrame.Forget(id, cause));
        }
        if (stream != null && link.recovers && addSource(stream, link)) {
            sourceFound(stream);
        }
    }

    /** Keeps the archive within its limits. */
    void tick() {
        state.archive.trim(stream -> fetches.cancel(stream).forEach(subscription -> subscription.interrupt(state)));
    }
}
