package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.Nullable;

/**
 * Validates the control frames and stream data from neighbours, and dispatches them to the parts of {@link LiveCore}.
 */
record FrameDispatcher(LiveState state, Components components) {
    record Components(
            Neighbours neighbours,
            Interests interests,
            LiveReports reports,
            RootTasks rootTasks,
            Receipts receipts,
            StreamEndings endings,
            Announcer announcer,
            Upstreams upstreams,
            ArchiveFetches fetches,
            Absences absences) {}

    void frameReceived(PeerLink link, LiveFrame frame) {
        link.lastFrameNanos = state.elapsedNanos();
        new FrameHandler(link).handle(frame);
    }

    void dataReceived(int linkNumber, int alias, long offset, int bytes, long handle) {
        PeerLink link = state.links.get(linkNumber);
        if (link == null) {
            drop(handle, bytes, DropReason.LINK_CLOSED);
            return;
        }
        Channel channel = link.byPeerAlias(alias);
        long end = offset + bytes;
        if (channel == null && link.wasAssignedByPeer(alias)) {
            drop(handle, bytes, DropReason.NOT_WANTED);
        } else if (channel == null) {
            drop(handle, bytes, DropReason.PROTOCOL_ERROR);
            closeForProtocolError(link, "data for stream " + alias + ", which was not announced");
        } else if (offset < 0 || bytes <= 0 || end > channel.grantedUntil) {
            drop(handle, bytes, DropReason.PROTOCOL_ERROR);
            closeForProtocolError(
                    link,
                    "data for " + channel.stream.id + " from " + offset + " to " + end
                            + " exceeds the credit, which ends at " + channel.grantedUntil);
        } else {
            appendOrDrop(channel, offset, bytes, handle);
        }
    }

    private void appendOrDrop(Channel channel, long offset, int bytes, long handle) {
        long end = offset + bytes;
        StreamState stream = channel.stream;
        channel.peerLogEnd = Math.max(channel.peerLogEnd, end);
        if (!stream.hasLog || offset > stream.logEnd || end > stream.creditEnd) {
            drop(handle, bytes, DropReason.NOT_WANTED);
            return;
        }
        if (channel == stream.upstream) {
            channel.upstreamActiveNanos = state.nowNanos;
        }
        if (end <= stream.logEnd) {
            drop(handle, bytes, DropReason.DUPLICATE);
            return;
        }
        channel.deliveredAsUpstream = true;
        int duplicatePrefixBytes = (int) (stream.logEnd - offset);
        state.counters.duplicateBytes += duplicatePrefixBytes;
        state.trafficBytes += end - stream.logEnd;
        stream.logEnd = end;
        stream.appending = true;
        // Processing continues in LiveCore.appended, once the shell has found the message boundaries.
        state.emit(new LiveEffect.Append(stream.id, handle, duplicatePrefixBytes, bytes - duplicatePrefixBytes));
    }

    private void closeForProtocolError(PeerLink link, String reason) {
        components.neighbours().closeForProtocolError(link, reason);
    }

    private void drop(long handle, int bytes, DropReason reason) {
        if (reason == DropReason.DUPLICATE) {
            state.counters.duplicateBytes += bytes;
        } else {
            state.counters.strayBytes += bytes;
        }
        state.emit(new LiveEffect.Drop(handle, reason));
    }

    private final class FrameHandler {
        private final PeerLink link;

        FrameHandler(PeerLink link) {
            this.link = link;
        }

        /** Returns whether the peer has the expected role, and fails the link if it does not. */
        private boolean checkSenderRole(boolean expectsChild, String frameDescription) {
            if (link.isChild() != expectsChild) {
                closeForProtocolError(
                        link, "unexpected " + frameDescription + " from a " + (expectsChild ? "parent" : "child"));
                return false;
            }
            return true;
        }

        void handle(LiveFrame frame) {
            // Cases are tested in order, so the most frequent come first.
            switch (frame) {
                case LiveFrame.Grant grant -> onGrant(grant);
                case LiveFrame.Report report -> onReport(report);
                case LiveFrame.Floors floors -> onFloors(floors);
                case LiveFrame.Positions positions -> onPositions(positions);
                case LiveFrame.Awaited awaited -> onAwaited(awaited);
                case LiveFrame.StreamAnnounced announced -> onStreamAnnounced(announced);
                case LiveFrame.GrantAhead grant -> onGrantAhead(grant);
                case LiveFrame.LogStart start -> link.pendingLogStart = start;
                case LiveFrame.Revoke revoke -> onRevoke(revoke);
                case LiveFrame.Interest interest -> onInterest(interest);
                case LiveFrame.TopicSynced synced -> onTopicSynced(synced);
                case LiveFrame.PatternSynced synced -> onPatternSynced(synced);
                case LiveFrame.PatternRefused refused -> onPatternRefused(refused);
                case LiveFrame.Evicted evicted -> onEvicted(evicted);
                case LiveFrame.Ended ended -> onEnded(ended);
                case LiveFrame.Forget forget -> onForget(forget);
                case LiveFrame.Ignored ignored -> onIgnored(ignored);
                case LiveFrame.Resumed resumed -> onResumed(resumed);
                case LiveFrame.Demoted demoted -> onDemoted(demoted);
                case LiveFrame.Leaving _ -> onLeaving();

                case LiveFrame.Recovery recovery -> onRecovery(recovery);
            }
            if (!(frame instanceof LiveFrame.LogStart)) {
                link.pendingLogStart = null;
            }
        }

        private void onStreamAnnounced(LiveFrame.StreamAnnounced frame) {
            if (!link.isNextPeerAlias(frame.alias())) {
                closeForProtocolError(
                        link, "stream " + frame.stream() + " was announced with the invalid alias " + frame.alias());
                return;
            }
            boolean hasEndedPermanently =
                    components.endings().hasEndedPermanently(frame.stream(), !link.isChild() || frame.publisherBelow());
            StreamState stream = hasEndedPermanently ? null : findOrAdmit(frame);
            if (stream == null) {
                link.skipNextPeerAlias();
                state.send(link, new LiveFrame.Ignored(frame.alias()));
                if (hasEndedPermanently) {
                    components.endings().answerEndedAnnouncement(link, frame);
                } else {
                    components.absences().streamRefused(link, frame);
                }
                return;
            }
            link.refusedStreams.remove(stream.id);
            Channel channel = link.getOrCreateChannel(stream);
            link.bindPeerAlias(channel);
            channel.immediateRetryUsed = false;
            channel.setPeerLog(frame.first(), frame.logEnd());
            channel.peerLastBoundary = frame.last();
            stream.setPublisherBelow(channel, link.isChild() && frame.publisherBelow());
            if (frame.floor() > stream.floor) {
                stream.floor = frame.floor();
                components.rootTasks().floorAdvancedByOtherRoot();
            }
            components.announcer().announceToNeighbours(stream);
            state.touch(stream);
        }

        /** Returns the stream, after creating or reviving it if necessary; null if this node refuses it. */
        private @Nullable StreamState findOrAdmit(LiveFrame.StreamAnnounced frame) {
            StreamState known = state.streams.get(frame.stream());
            if (known != null) {
                return known;
            }
            TopicState topic = state.admitStream(frame.stream(), link.isChild());
            if (topic == null) {
                return null;
            }
            StreamState archived = state.archive.get(frame.stream());
            StreamState stream = archived == null ? new StreamState(frame.stream(), topic, false) : archived;
            RecoveryMessage.History history = link.pendingHistory;
            if (history != null && history.stream().equals(stream.id)) {
                stream.timeline.merge(history, state.elapsedNanos());
            }
            if (archived == null) {
                stream.mayPredateProcess = state.isRoot
                        && !state.anyTopicEverConfirmed
                        && frame.last().number() > 0;
                if (state.archive.wasClosedAndDropped(stream.id)) {
                    stream.closedUpToSerial = state.subscriptionSerial;
                }
                state.add(stream);
            } else {
                components.endings().revive(stream, topic);
            }
            return stream;
        }

        private void onPositions(LiveFrame.Positions frame) {
            for (HeldRange held : frame.held()) {
                Channel channel = link.byPeerAlias(held.alias());
                if (channel != null) {
                    channel.setPeerLog(held.first(), held.logEnd());
                    components.upstreams().positionReceived(channel);
                    state.touch(channel.stream);
                } else if (!link.wasAssignedByPeer(held.alias())) {
                    closeForProtocolError(link, "position for stream " + held.alias() + ", which was not announced");
                    return;
                }
            }
        }

        private void onGrant(LiveFrame.Grant frame) {
            Channel channel = link.byOwnAlias(frame.alias());
            if (frame.from() < 0 || frame.until() < frame.from() || !link.wasAssignedHere(frame.alias())) {
                closeForProtocolError(
                        link,
                        "invalid credit range for stream " + frame.alias() + ": " + frame.from() + " to "
                                + frame.until());
                return;
            }
            if (channel == null) {
                // This node no longer serves the stream on this link.
                state.send(link, HeldRange.noLogFrame(frame.alias()));
                return;
            }
            StreamState stream = channel.stream;
            if (channel.sendCursor.open) {
                channel.sendCursor.creditEnd = Math.max(channel.sendCursor.creditEnd, frame.until());
            } else if (stream.hasLog && frame.from() >= stream.logStart) {
                channel.sendCursor.openAt(frame.from(), frame.until());
                // The peer's log ends there, even if its last position update predates that log.
                channel.peerLogEnd = Math.max(channel.peerLogEnd, frame.from());
                channel.peerLogStart = Math.min(channel.peerLogStart, frame.from());
            } else {
                link.urgentPositions.add(channel);
            }
            state.touch(stream);
        }

        private void onGrantAhead(LiveFrame.GrantAhead frame) {
            if (!checkSenderRole(true, "credit for an unannounced stream")) {
                return;
            }
            Channel channel = link.byPeerAlias(frame.alias());
            if (frame.from() < 0
                    || frame.until() < frame.from()
                    || (channel == null && !link.wasAssignedByPeer(frame.alias()))) {
                closeForProtocolError(
                        link,
                        "invalid credit range for the peer's own stream " + frame.alias() + ": " + frame.from() + " to "
                                + frame.until());
                return;
            }
            if (channel != null && canServeFrom(channel, frame.from())) {
                channel.sendCursor.openAt(frame.from(), frame.until());
                state.touch(channel.stream);
            }
        }

        private boolean canServeFrom(Channel channel, long from) {
            StreamState stream = channel.stream;
            return stream.hasLog
                    && channel != stream.upstream
                    && channel.ownAlias > 0
                    && !channel.sendCursor.open
                    && from >= stream.firstBoundary.offset()
                    && from <= stream.logEnd;
        }

        private void onRevoke(LiveFrame.Revoke frame) {
            Channel channel = link.byOwnAlias(frame.alias());
            if (channel != null) {
                channel.sendCursor.close();
                state.touch(channel.stream);
                if (channel.stream.archived) {
                    link.dropChannel(channel);
                }
            }
        }

        private void onInterest(LiveFrame.Interest frame) {
            if (checkSenderRole(false, "topic interests")) {
                components.interests().parentInterestsReceived(link, frame.interests());
            }
        }

        private void onTopicSynced(LiveFrame.TopicSynced frame) {
            if (checkSenderRole(false, "synchronization marker for topic " + frame.topic())) {
                components.reports().topicConfirmed(link, frame.topic());
                components.absences().topicConfirmed(link);
            }
        }

        private void onPatternSynced(LiveFrame.PatternSynced frame) {
            if (checkSenderRole(
                    false,
                    "synchronization marker for pattern " + frame.pattern().text())) {
                components.reports().topicConfirmed(link, frame.pattern().key());
                components.absences().topicConfirmed(link);
            }
        }

        private void onPatternRefused(LiveFrame.PatternRefused frame) {
            if (checkSenderRole(false, "refusal of pattern " + frame.pattern().text())
                    && components.reports().patternRefused(link, frame.pattern().key())) {
                components.interests().patternRefused(frame);
            }
        }

        private void onReport(LiveFrame.Report frame) {
            if (checkSenderRole(true, "report")) {
                components.absences().beforeReport(link, frame);
                components.reports().apply(link, frame, components.interests());
            }
        }

        private void onFloors(LiveFrame.Floors frame) {
            if (!checkSenderRole(false, "low watermarks")) {
                return;
            }
            if (link == state.parent && !frame.term().equals(state.term)) {
                state.term = frame.term();
                components.receipts().termChanged(frame.term());
                components.announcer().resendAllFloors();
            }
            for (Floor floor : frame.floors()) {
                Channel channel = link.byPeerAlias(floor.alias());
                if (channel != null) {
                    channel.parentFloor = floor;
                    components.rootTasks().adoptFloor(channel);
                }
            }
        }

        private void onAwaited(LiveFrame.Awaited frame) {
            Channel channel = link.byPeerAlias(frame.alias());
            if (channel != null) {
                channel.awaitedOffset = Math.max(channel.awaitedOffset, frame.until());
                channel.peerAwaits = true;
                components.announcer().acknowledgementAwaited(channel.stream, frame.until());
            }
        }

        private void onEvicted(LiveFrame.Evicted frame) {
            if (checkSenderRole(false, "list of evicted members")) {
                components.rootTasks().recordDepartures(frame.departed());
                components.absences().evictionsReceived(frame.departed());
            }
        }

        private void onEnded(LiveFrame.Ended frame) {
            StreamState stream = state.streams.get(frame.stream());
            if (stream != null && stream.local && !stream.isEnded() && frame.cause() == EndCause.CLOSED) {
                closeForProtocolError(
                        link, "unexpected end of " + stream.id + ", whose publisher is still open on this node");
                return;
            }
            components.endings().endedReceived(link, frame);
        }

        private void onForget(LiveFrame.Forget frame) {
            if (checkSenderRole(false, "request to forget " + frame.stream())) {
                components.endings().forgetReceived(frame);
            }
        }

        private void onIgnored(LiveFrame.Ignored frame) {
            Channel channel = link.byOwnAlias(frame.alias());
            if (channel != null && !channel.stream.archived) {
                StreamState stream = channel.stream;
                link.removeOwnAlias(channel);
                // The peer has refused the stream, possibly because it wrongly concluded that the publisher is gone. If
                // this node considers the stream still active (Channel.isStreamActive), it therefore announces the
                // stream once more without delay. A second refusal means that the peer has no room for the stream.
                channel.refusedByPeer = channel.immediateRetryUsed || !channel.isStreamActive();
                channel.refusedNanos = state.nowNanos;
                channel.immediateRetryUsed = true;
                channel.ownAdvertisedLogEnd = Channel.NO_LOG;
                // The peer keeps no state for the stream, so it will never update the progress that it last reported.
                channel.hasExtent = false;
                channel.sendCursor.close();
                components.upstreams().cancelGrantAhead(channel);
                components.announcer().announce(stream, link);
                components.reports().excludeIfRefusing(channel);
                state.touch(stream);
            }
        }

        private void onResumed(LiveFrame.Resumed frame) {
            if (checkSenderRole(false, "request to resume " + frame.stream())) {
                components.endings().resumedReceived(link, frame.stream());
            }
        }

        private void onDemoted(LiveFrame.Demoted frame) {
            Channel channel = link.byPeerAlias(frame.alias());
            if (channel != null) {
                channel.stream.demotedByNeighbour = frame.on();
            }
            if (channel != null && frame.on()) {
                state.emit(new LiveEffect.DemotedByNeighbour(link.peer, channel.stream.id));
            }
        }

        private void onRecovery(LiveFrame.Recovery frame) {
            if (!link.supportsRecovery) {
                link.supportsRecovery = true;
                components.fetches().retryAll();
            }
            new RecoveryDispatcher(state, components, link).dispatch(frame.message());
        }

        private void onLeaving() {
            if (checkSenderRole(true, "leave notice")) {
                link.leaving = true;
            }
        }
    }
}
