package dev.banyan.overlay.engine.live.core;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Ends streams at the same offset on every member, and moves them between the stream table and the {@link Archive}. To
 * forget a stream is to mark it for archiving, which the root orders with {@link LiveFrame.Forget}.
 */
final class StreamEndings {
    private final LiveState state;
    private final LiveReports reports;
    private final Receipts receipts;
    private final Subscribers subscribers;
    private final Announcer announcer;
    /** At the root: the open streams whose publisher is missing, with the time at which that was noticed. */
    private final TreeMap<StreamId, Long> publisherMissingSince = new TreeMap<>();

    private final ArchiveFetches fetches;

    StreamEndings(
            LiveState state,
            LiveReports reports,
            Receipts receipts,
            Subscribers subscribers,
            Announcer announcer,
            ArchiveFetches fetches) {
        this.fetches = fetches;
        this.state = state;
        this.reports = reports;
        this.receipts = receipts;
        this.subscribers = subscribers;
        this.announcer = announcer;
    }

    /** Ends the stream of a closed local publisher after its last complete message. */
    void endLocalStream(StreamState stream) {
        if (stream.local && !stream.isEnded()) {
            end(stream, stream.lastBoundary, EndCause.CLOSED, null);
            stream.creditEnd = stream.logEnd;
            state.memory.recomputeUsage(stream);
        }
    }

    /**
     * Handles a neighbour's notice that a stream has ended. A notice that the stream is lost is rejected if the
     * publisher is in this node's subtree; such a notice comes from a root that was temporarily out of contact with the
     * publisher. If a child sent the rejected notice, this node answers with {@link LiveFrame.Resumed}. If the parent
     * sent it, the parent learns from this node's next report that the publisher is present.
     */
    void endedReceived(PeerLink from, LiveFrame.Ended ended) {
        StreamState stream = state.streams.get(ended.stream());
        if (stream == null || (stream.isEnded() && !replacesEnd(stream, ended))) {
            return;
        }
        if (stream.markedForArchiving && from.isChild()) {
            // The ancestors have already forgotten the stream, so ignore the notice for now. Once this node has
            // archived the stream too, this node answers the child's next progress report with Ignored. If the
            // publisher is in the child's subtree, the child responds by announcing the stream once more.
            return;
        }
        if (ended.cause() != EndCause.LOST || !stream.isPublishedBelow()) {
            boolean isEndExtended =
                    stream.isEnded() && stream.finalOffset < ended.last().offset();
            end(stream, ended.last(), ended.cause(), from);
            if (stream.markedForArchiving) {
                // A root had ordered this node to forget the stream while that root considered the stream lost. Cancel
                // that order: the parent has now sent a new end offset, and waits until this node's subtree has
                // received the stream up to that offset.
                stream.markedForArchiving = false;
                stream.allowReannouncement();
                announcer.announceToNeighbours(stream);
            }
            if (isEndExtended) {
                // Subscriptions that stopped at the earlier end have more to read.
                subscribers.streamBegan(stream);
            }
        } else if (from.isChild()) {
            state.send(from, new LiveFrame.Resumed(stream.id));
        } else {
            // Clear the parent's refusal of the stream. This node then announces the stream again with its next report,
            // and the parent learns that the publisher is present.
            from.getOrCreateChannel(stream).refusedByPeer = false;
        }
    }

    /**
     * Whether a notice replaces the known end. The end of a closed stream is final; the end of a lost stream is provisional.
     */
    private static boolean replacesEnd(StreamState stream, LiveFrame.Ended ended) {
        return stream.endCause == EndCause.LOST
                && (ended.cause() == EndCause.CLOSED
                        || stream.finalOffset < ended.last().offset());
    }

    private void end(StreamState stream, StreamPosition last, EndCause cause, @Nullable PeerLink from) {
        state.slots.count(stream, -1);
        stream.endAt(last, cause);
        state.slots.count(stream, 1);
        stream.timeline.recordPublishedUpTo(last.number(), state.elapsedNanos());
        stream.channels.forEach(reports::excludeIfRefusing);
        state.touch(stream);
        for (Channel channel : stream.channels) {
            // The notice is normally not sent back to the neighbour that it came from. The exception is a child that
            // reported the stream as lost. That child may have archived the stream meanwhile, and then reactivated it
            // because it took this node's announcement as a sign that the publisher had returned.
            boolean shouldNotify = channel.link != from || (channel.link.isChild() && cause == EndCause.LOST);
            if (shouldNotify && channel.ownAlias != 0) {
                state.send(channel.link, new LiveFrame.Ended(stream.id, last, cause));
            }
        }
    }

    /**
     * At the root: ends a stream whose publisher has been missing for {@code banyan.live.orphan-grace}, at the last
     * message that any member has. Also resumes a lost stream whose publisher has returned.
     *
     * @param lastFrozenNanos the last time at which this node was waiting for members to attach, either because they
     *     were disconnected or because it had recently become the root. No stream is ended until {@code
     *     LiveSettings.END_SETTLE} after that time
     */
    void endIfLost(StreamState stream, long lastFrozenNanos) {
        boolean present = stream.isPublishedBelow();
        if (present && stream.isEnded() && stream.endCause == EndCause.LOST) {
            resume(stream);
        }
        if (stream.isEnded() || present) {
            publisherMissingSince.remove(stream.id);
            return;
        }
        Long since = publisherMissingSince.putIfAbsent(stream.id, state.nowNanos);
        if (since != null && !stream.appending && state.nowNanos >= lostDeadlineNanos(since, lastFrozenNanos)) {
            publisherMissingSince.remove(stream.id);
            end(stream, reports.extent(stream, 0).highestPosition(), EndCause.LOST, null);
        }
    }

    void endLostStreams(long lastFrozenNanos) {
        for (StreamId id : List.copyOf(publisherMissingSince.keySet())) {
            StreamState stream = state.streams.get(id);
            if (stream == null) {
                publisherMissingSince.remove(id);
            } else {
                endIfLost(stream, lastFrozenNanos);
            }
        }
    }

    /**
     * Handles a parent's notice that a lost stream has resumed. If this node knows that the stream was closed, it repeats its
     * {@code Ended} notice to the parent instead. The parent may have ignored the first notice, because the parent had marked
     * the stream for archiving.
     */
    void resumedReceived(PeerLink parent, StreamId id) {
        StreamState stream = state.streams.get(id);
        if (stream == null || !stream.isEnded()) {
            return;
        }
        if (stream.endCause == EndCause.LOST) {
            resume(stream);
        } else {
            state.send(parent, new LiveFrame.Ended(id, stream.finalPosition, EndCause.CLOSED));
        }
    }

    private void resume(StreamState stream) {
        state.slots.count(stream, -1);
        stream.finalOffset = StreamPosition.UNKNOWN;
        state.slots.count(stream, 1);
        stream.markedForArchiving = false;
        state.touch(stream);
        state.emit(new LiveEffect.StreamResumed(stream.id));
        subscribers.streamBegan(stream);
        stream.forEachAnnouncedChild(child -> state.send(child, new LiveFrame.Resumed(stream.id)));
        stream.allowReannouncement();
        announcer.announceToNeighbours(stream);
    }

    private long lostDeadlineNanos(long sinceNanos, long lastFrozenNanos) {
        long grace = state.settings.orphanGrace().toNanos();
        long settle = LiveSettings.END_SETTLE.toNanos();
        return Math.max(sinceNanos + grace, lastFrozenNanos + settle);
    }

    long nextWakeNanos(long lastFrozenNanos) {
        long next = Long.MAX_VALUE;
        for (long since : publisherMissingSince.values()) {
            next = Math.min(next, lostDeadlineNanos(since, lastFrozenNanos));
        }
        return next;
    }

    /**
     * At the root: forgets an ended stream once all members that want it and have not departed have received it. If the
     * last messages cannot be obtained, because the publisher and all members that had them are gone, it is enough that
     * the remaining members have the preceding messages.
     *
     * @param highestOffset the end offset of the last message that any member has
     * @param frozen whether the root is waiting for members to attach, in which case nothing is forgotten
     */
    void forgetIfAllHaveIt(StreamState stream, long highestOffset, boolean frozen) {
        if (!stream.isEnded() || frozen || stream.appending) {
            return;
        }
        boolean restIsLost =
                highestOffset < stream.finalOffset && stream.floor >= highestOffset && !stream.isPublishedBelow();
        if (stream.floor >= stream.finalOffset) {
            forget(stream);
        } else if (restIsLost) {
            abandon(stream);
        }
    }

    /**
     * Forgets a stream that not all members have received completely. If the publisher still awaits an acknowledgement,
     * the stream is marked as lost, even if it was closed, so that it resumes when the publisher returns.
     */
    private void abandon(StreamState stream) {
        if (!stream.markedForArchiving && stream.awaitedOffset > stream.rootFloor) {
            setCause(stream, EndCause.LOST);
        }
        forget(stream);
    }

    private void setCause(StreamState stream, EndCause cause) {
        if (stream.endCause == EndCause.CLOSED && cause == EndCause.LOST && stream.hasLog) {
            stream.closedUpToSerial = state.subscriptionSerial;
        }
        stream.endCause = cause;
    }

    /**
     * Handles the parent's order to forget a stream. The order is ignored if the root considers the stream lost, but
     * its publisher is in this subtree and has closed it. The publisher's remaining messages must then still be
     * delivered.
     */
    void forgetReceived(LiveFrame.Forget order) {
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
        if (!stream.markedForArchiving) {
            stream.markedForArchiving = true;
            state.touch(stream);
            announcer.sendForget(stream);
        }
    }

    /**
     * Returns whether the stream can be archived now: it is marked for archiving, has no bytes left to receive or send,
     * and no parent holds credit that was granted before its announcement and cannot be revoked ({@link
     * StreamState#grantAheadChannel}). Finally, {@link Subscribers#tryReleaseToArchive} must succeed, which switches
     * the local readers to the archive.
     */
    boolean prepareToArchive(StreamState stream) {
        return stream.markedForArchiving
                && stream.grantAheadChannel == null
                && (!stream.hasLog || (!stream.appending && (stream.isComplete() || !stream.anyNeighbourHasMore())))
                && isSentToAll(stream)
                && subscribers.tryReleaseToArchive(stream);
    }

    private static boolean isSentToAll(StreamState stream) {
        for (Channel channel : stream.channels) {
            if (channel.sendCursor.open && channel.sendCursor.offset < Math.min(stream.finalOffset, stream.logEnd)) {
                return false;
            }
        }
        return true;
    }

    /** Moves a stream to the archive, and queues it for the local subscriptions that still lack messages of it. */
    void archive(StreamState stream) {
        state.streams.remove(stream.id);
        state.slots.count(stream, -1);
        publisherMissingSince.remove(stream.id);
        stream.topic.streams.remove(stream.id);
        stream.topic.archivedMessages += stream.lastKnown().number();
        if (stream.topic.streams.isEmpty()) {
            state.patterns.lastStreamRemoved(stream.topic);
        }
        state.touch(stream.topic);
        for (Channel channel : List.copyOf(stream.channels)) {
            if (channel.ownAlias != 0 && channel.peerLogEnd < stream.finalOffset) {
                // Notify the neighbour that this node has no more bytes. A neighbour that receives the stream from this
                // node, or is about to, would otherwise wait forever.
                state.send(channel.link, HeldRange.noLogFrame(channel.ownAlias));
            }
            if (stream.endCause == EndCause.LOST && channel.peerAlias > 0) {
                // If the stream resumes, this node and the neighbour must announce it to each other again. The
                // neighbour learns only from this frame that this node has discarded the neighbour's announcement.
                state.send(channel.link, new LiveFrame.Ignored(channel.peerAlias));
            }
            if (channel.link.supportsRecovery && (channel.peerLogEnd > 0 || channel.highestPosition.offset() > 0)) {
                addSupplier(stream, channel.link);
            }
            channel.link.dropChannel(channel);
        }
        reports.streamArchived(stream);
        if (stream.endCause == EndCause.CLOSED && stream.rootFloor > 0) {
            stream.recordFinalWatermark(
                    new RecoveryMessage.Acknowledged(stream.id, stream.rootFloor, stream.subscriberCount));
        }
        receipts.onStreamArchived(stream);
        if (stream.hasLog) {
            state.memory.logClosed(stream);
            state.emit(new LiveEffect.RetireLog(stream.id));
        }
        stream.upstream = null;
        stream.creditEnd = stream.logEnd;
        boolean hasMore = stream.lastKnown().offset() > stream.finalOffset;
        if (hasMore) {
            stream.endAt(stream.lastKnown(), stream.endCause);
        }
        state.archive.add(stream, 0);
        if (!stream.hasLog || hasMore) {
            subscribers.queueArchived(stream);
        }
        announcer.offerToNeighbours(stream, null);
    }

    void offerReceived(PeerLink from, RecoveryMessage.Retained retained) {
        StreamId id = retained.history().stream();
        StreamState known = state.stream(id);
        Channel channel = from.channels.get(id);
        if (channel != null && !channel.stream.archived) {
            // The neighbour has archived the stream and grants no more credit for it. Stop sending, because an
            // open send cursor with unsent bytes would keep this node from archiving the stream.
            channel.sendCursor.close();
            state.touch(channel.stream);
        }
        if (known != null && known.local && !known.archived) {
            return;
        }
        if (known == null && state.archive.wasClosedAndDropped(id)) {
            // This node has already archived the closed stream and dropped it, so only forward the offer. Archiving the
            // stream again would evict another archived stream. That stream could be offered next and evict a third,
            // and so on through the whole archive.
            state.linksFor(state.patterns.covering(id.topic()), from).forEach(link -> state.send(link, retained));
            return;
        }
        StreamState stream = known == null ? newStream(id, new TopicState(id.topic())) : known;
        stream.timeline.merge(retained.history(), state.elapsedNanos());
        if (from.pendingAcknowledged != null
                && from.pendingAcknowledged.stream().equals(id)) {
            stream.recordFinalWatermark(from.pendingAcknowledged);
        }
        boolean isNewSupplier = addSupplier(stream, from);
        LiveFrame.Ended end = new LiveFrame.Ended(id, retained.last(), retained.cause());
        if (known != null && !known.archived) {
            stream.recordKnownMessage(retained.last());
            if (retained.cause() == EndCause.CLOSED) {
                endedReceived(from, end);
                if (from == state.parent) {
                    forgetReceived(new LiveFrame.Forget(id, EndCause.CLOSED));
                }
            }
            return;
        }
        if (stream.search != null) {
            stream.search.triedLinks.remove(from);
            state.touch(stream);
        }
        if (known == null || replacesEnd(stream, end)) {
            stream.endAt(retained.last(), retained.cause());
            state.archive.add(stream, retained.ageNanos());
            subscribers.queueArchived(stream);
            announcer.offerToNeighbours(stream, from);
        } else if (isNewSupplier) {
            onSupplierFound(stream);
        }
    }

    private void onSupplierFound(StreamState stream) {
        state.touch(stream);
        if (state.parent != null && !stream.isComplete()) {
            announcer.offer(stream, state.parent);
        }
    }

    /**
     * Forgets a closed stream that the parent has refused and whose publisher is not in this subtree. No order to
     * forget such a stream would ever arrive.
     */
    void forgetIfStranded(StreamState stream) {
        if (stream.isEnded() && stream.endCause == EndCause.CLOSED && state.parent != null) {
            Channel up = state.parent.channels.get(stream.id);
            if (up != null && up.refusedByPeer && !stream.isPublishedBelow()) {
                abandon(stream);
            }
        }
    }

    /**
     * Records that the child can supply the stream. Returns false for a parent, or if the child was already recorded.
     */
    private boolean addSupplier(StreamState stream, PeerLink link) {
        stream.supplierLinks.removeIf(number -> !state.links.containsKey(number));
        return link.isChild() && !stream.supplierLinks.contains(link.number) && stream.supplierLinks.add(link.number);
    }

    private StreamState newStream(StreamId id, TopicState topic) {
        StreamState stream = new StreamState(id, topic, false);
        if (state.archive.mayHaveDropped(id)) {
            stream.maybeReadUpToSerial = state.subscriptionSerial;
        }
        return stream;
    }

    /**
     * Whether an announced stream has ended permanently, so that the announcement must be refused. The archive drops
     * old streams, so an unknown stream may have ended earlier ({@link Archive#mayHaveDropped}). If that is possible,
     * the stream counts as ended, unless {@code active} is true and its publisher is another node.
     *
     * @param active whether the announcement comes from a parent, or from a child whose subtree contains the publisher.
     *     Such an announcement shows that the stream is still active, so it can resume a lost stream
     */
    boolean hasEndedPermanently(StreamId id, boolean active) {
        StreamState stream = state.archive.get(id);
        if (stream == null) {
            return !state.streams.containsKey(id)
                    && state.archive.mayHaveDropped(id)
                    && (!active || id.publisher().equals(state.self));
        }
        return stream.endCause != EndCause.LOST || !active;
    }

    /** Moves a lost stream from the archive back into the stream table. The log is kept if there is enough memory. */
    void revive(StreamState stream, TopicState topic) {
        fetches.cancel(stream);
        if (!stream.pinned && !state.archive.hasRoomFor(stream, stream.logEnd - stream.logStart)) {
            state.archive.discardLog(stream);
        }
        state.archive.remove(stream);
        stream.topic.archivedMessages =
                Math.max(0, stream.topic.archivedMessages - stream.lastKnown().number());
        stream.reopen(topic);
        state.add(stream);
        if (stream.hasLog) {
            state.memory.logOpened();
            state.memory.recomputeUsage(stream);
            subscribers.streamBegan(stream);
        }
    }

    /** Answers the announcement of a stream that has ended permanently. */
    void answerEndedAnnouncement(PeerLink link, LiveFrame.StreamAnnounced announced) {
        StreamId id = announced.stream();
        StreamState stream = state.archive.get(id);
        EndCause cause = stream == null ? EndCause.LOST : stream.endCause;
        state.send(link, new LiveFrame.Ended(id, stream == null ? announced.last() : stream.finalPosition, cause));
        if (link.isChild()) {
            if (stream != null) {
                announcer.sendFinalWatermark(stream, link);
            }
            state.send(link, new LiveFrame.Forget(id, cause));
        }
        if (stream != null && link.supportsRecovery && addSupplier(stream, link)) {
            onSupplierFound(stream);
        }
    }

    void tick() {
        state.archive.trim(stream -> fetches.cancel(stream).forEach(subscription -> subscription.interrupt(state)));
    }
}
