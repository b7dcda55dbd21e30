package dev.banyan.overlay.engine.live.core;

import org.jspecify.annotations.Nullable;

/**
 * Validates the control frames and stream data from neighbours, and dispatches them to the parts of {@link LiveCore}.
 */
final class LiveFrames {
    record Parts(
            Neighbours neighbours,
            Interests interests,
            LiveReports reports,
            LiveRootDuty rootDuty,
            Receipts receipts,
            Endings endings,
            Announcer announcer,
            Upstreams upstreams,
            Fetches fetches,
            Absences absences) {}

    private final LiveState state;
    private final Parts parts;

    LiveFrames(LiveState state, Parts parts) {
        this.state = state;
        this.parts = parts;
    }

    void received(PeerLink link, LiveFrame frame) {
        link.lastFrameNanos = state.elapsedNanos();
        frame.accept(new Reader(link));
    }

    void dataReceived(int linkNumber, int alias, long offset, int bytes, long handle) {
        PeerLink link = state.links.get(linkNumber);
        if (link == null) {
            drop(handle, bytes, DropReason.LINK_CLOSED);
            return;
        }
        Channel channel = link.byPeerAlias(alias);
        long end = offset + bytes;
        if (channel == null && link.isPeerAlias(alias)) {
            drop(handle, bytes, DropReason.NOT_WANTED);
        } else if (channel == null) {
            drop(handle, bytes, DropReason.PROTOCOL_ERROR);
            parts.neighbours().fail(link, "data for stream " + alias + ", which was not announced");
        } else if (offset < 0 || bytes <= 0 || end > channel.grantedUntil) {
            drop(handle, bytes, DropReason.PROTOCOL_ERROR);
            parts.neighbours()
                    .fail(
                            link,
                            "data for " + channel.stream.id + " from " + offset + " to " + end
                                    + " exceeds the credit, which ends at " + channel.grantedUntil);
        } else {
            append(channel, offset, bytes, handle);
        }
    }

    private void append(Channel channel, long offset, int bytes, long handle) {
        long end = offset + bytes;
        StreamState stream = channel.stream;
        channel.peerHave = Math.max(channel.peerHave, end);
        if (!stream.held || offset > stream.have || end > stream.limit) {
            drop(handle, bytes, DropReason.NOT_WANTED);
            return;
        }
        if (channel == stream.upstream) {
            channel.activeNanos = state.nowNanos;
        }
        if (end <= stream.have) {
            drop(handle, bytes, DropReason.DUPLICATE);
            return;
        }
        channel.proven = true;
        int skip = (int) (stream.have - offset);
        state.counters.duplicateBytes += skip;
        state.flowBytes += end - stream.have;
        stream.have = end;
        stream.appending = true;
        // Processing continues in LiveCore.appended, once the shell has found the message boundaries.
        state.emit(new LiveEffect.Append(stream.id, handle, skip, bytes - skip));
    }

    private void drop(long handle, int bytes, DropReason reason) {
        if (reason == DropReason.DUPLICATE) {
            state.counters.duplicateBytes += bytes;
        } else {
            state.counters.strayBytes += bytes;
        }
        state.emit(new LiveEffect.Drop(handle, reason));
    }

    private final class Reader implements LiveFrame.Visitor {
        private final PeerLink link;

        Reader(PeerLink link) {
            this.link = link;
        }

        /** Returns whether the peer has the expected role, and fails the link if it does not. */
        private boolean isFrom(boolean child, String what) {
            if (link.isChild() != child) {
                parts.neighbours().fail(link, "unexpected " + what + " from a " + (child ? "parent" : "child"));
                return false;
            }
            return true;
        }

        @Override
        public void streamAnnounced(LiveFrame.StreamAnnounced frame) {
            if (!link.isNextPeerAlias(frame.alias())) {
                parts.neighbours()
                        .fail(
                                link,
                                "stream " + frame.stream() + " was announced with the invalid alias " + frame.alias());
                return;
            }
            boolean finished = parts.endings().isFinished(frame.stream(), !link.isChild() || frame.publisherBelow());
            StreamState stream = finished ? null : findOrAdmit(frame);
            if (stream == null) {
                link.ignoreNextAlias();
                state.send(link, new LiveFrame.Ignored(frame.alias()));
                if (finished) {
                    parts.endings().answerFinished(link, frame);
                } else {
                    parts.absences().refused(link, frame);
                }
                return;
            }
            link.refusedStreams.remove(stream.id);
            Channel channel = link.channel(stream);
            link.bindPeerAlias(channel);
            channel.reannounced = false;
            channel.peerLow = frame.low();
            channel.peerLast = frame.last();
            channel.peerHave = frame.have();
            stream.publisherSaidBelow(channel, link.isChild() && frame.publisherBelow());
            if (frame.floor() > stream.floor) {
                stream.floor = frame.floor();
                parts.rootDuty().floorMovedByAnother();
            }
            parts.announcer().announceToNeighbours(stream);
            state.touch(stream);
        }

        private @Nullable StreamState findOrAdmit(LiveFrame.StreamAnnounced frame) {
            StreamState known = state.streams.get(frame.stream());
            if (known != null) {
                return known;
            }
            TopicState topic = state.admit(frame.stream(), link.isChild());
            if (topic == null) {
                return null;
            }
            StreamState archived = state.archive.get(frame.stream());
            StreamState stream = archived == null ? new StreamState(frame.stream(), topic, false) : archived;
            RecoveryMessage.History history = link.history;
            if (history != null && history.stream().equals(stream.id)) {
                stream.timeline.merge(history, state.elapsedNanos());
            }
            if (archived == null) {
                stream.inherited =
                        state.root && !state.wasConfirmed && frame.last().number() > 0;
                if (state.archive.droppedClosed(stream.id)) {
                    stream.closedForSerial = state.subscriptionSerial;
                }
                state.add(stream);
            } else {
                parts.endings().revive(stream, topic);
            }
            return stream;
        }

        @Override
        public void positions(LiveFrame.Positions frame) {
            for (HeldRange held : frame.held()) {
                Channel channel = link.byPeerAlias(held.alias());
                if (channel != null) {
                    channel.peerLow = held.low();
                    channel.peerHave = held.have();
                    parts.upstreams().positionReceived(channel);
                    state.touch(channel.stream);
                } else if (!link.isPeerAlias(held.alias())) {
                    parts.neighbours().fail(link, "position for stream " + held.alias() + ", which was not announced");
                    return;
                }
            }
        }

        @Override
        public void grant(LiveFrame.Grant frame) {
            Channel channel = link.byOwnAlias(frame.alias());
            if (frame.from() < 0 || frame.until() < frame.from() || !link.isOwnAlias(frame.alias())) {
                parts.neighbours()
                        .fail(
                                link,
                                "invalid credit range for stream " + frame.alias() + ": " + frame.from() + " to "
                                        + frame.until());
                return;
            }
            if (channel == null) {
                // This node no longer serves the stream on this link.
                state.send(link, HeldRange.none(frame.alias()));
                return;
            }
            StreamState stream = channel.stream;
            if (channel.out.open) {
                channel.out.until = Math.max(channel.out.until, frame.until());
            } else if (stream.held && frame.from() >= stream.stored) {
                channel.out.openAt(frame.from(), frame.until());
                channel.peerHave = Math.max(channel.peerHave, frame.from());
            } else {
                link.urgent.add(channel);
            }
            state.touch(stream);
        }

        @Override
        public void grantAhead(LiveFrame.GrantAhead frame) {
            if (!isFrom(true, "credit for an unannounced stream")) {
                return;
            }
            Channel channel = link.byPeerAlias(frame.alias());
            if (frame.from() < 0
                    || frame.until() < frame.from()
                    || (channel == null && !link.isPeerAlias(frame.alias()))) {
                parts.neighbours()
                        .fail(
                                link,
                                "invalid credit range for the peer's own stream " + frame.alias() + ": " + frame.from()
                                        + " to " + frame.until());
                return;
            }
            if (channel != null && canServeFrom(channel, frame.from())) {
                channel.out.openAt(frame.from(), frame.until());
                state.touch(channel.stream);
            }
        }

        private boolean canServeFrom(Channel channel, long from) {
            StreamState stream = channel.stream;
            return stream.held
                    && channel != stream.upstream
                    && channel.ownAlias > 0
                    && !channel.out.open
                    && from >= stream.low.offset()
                    && from <= stream.have;
        }

        @Override
        public void revoke(LiveFrame.Revoke frame) {
            Channel channel = link.byOwnAlias(frame.alias());
            if (channel != null) {
                channel.out.close();
                state.touch(channel.stream);
                if (channel.stream.archived) {
                    link.forget(channel);
                }
            }
        }

        @Override
        public void interest(LiveFrame.Interest frame) {
            if (isFrom(false, "topic interests")) {
                parts.interests().parentWants(link, frame.wishes());
            }
        }

        @Override
        public void topicSynced(LiveFrame.TopicSynced frame) {
            if (isFrom(false, "synchronization marker for topic " + frame.topic())) {
                parts.reports().confirmed(link, frame.topic());
                parts.absences().synced(link);
            }
        }

        @Override
        public void patternSynced(LiveFrame.PatternSynced frame) {
            if (isFrom(
                    false,
                    "synchronization marker for pattern " + frame.pattern().text())) {
                parts.reports().confirmed(link, frame.pattern().key());
                parts.absences().synced(link);
            }
        }

        @Override
        public void patternRefused(LiveFrame.PatternRefused frame) {
            if (isFrom(false, "refusal of pattern " + frame.pattern().text())
                    && parts.reports().refused(link, frame.pattern().key())) {
                parts.interests().refuse(frame);
            }
        }

        @Override
        public void report(LiveFrame.Report frame) {
            if (isFrom(true, "report")) {
                parts.absences().reporting(link, frame);
                parts.reports().apply(link, frame, parts.interests());
            }
        }

        @Override
        public void floors(LiveFrame.Floors frame) {
            if (!isFrom(false, "low watermarks")) {
                return;
            }
            if (link == state.parent && !frame.term().equals(state.term)) {
                state.term = frame.term();
                parts.receipts().termChanged(frame.term());
                parts.announcer().allFloorsChanged();
            }
            for (Floor floor : frame.floors()) {
                Channel channel = link.byPeerAlias(floor.alias());
                if (channel != null) {
                    channel.parentFloor = floor;
                    parts.rootDuty().adoptFloor(channel);
                }
            }
        }

        @Override
        public void awaited(LiveFrame.Awaited frame) {
            Channel channel = link.byPeerAlias(frame.alias());
            if (channel != null) {
                channel.awaited = Math.max(channel.awaited, frame.until());
                channel.peerAwaits = true;
                parts.announcer().awaited(channel.stream, frame.until());
            }
        }

        @Override
        public void evicted(LiveFrame.Evicted frame) {
            if (isFrom(false, "list of evicted members")) {
                parts.rootDuty().departed(frame.departed());
                parts.absences().evicted(frame.departed());
            }
        }

        @Override
        public void ended(LiveFrame.Ended frame) {
            StreamState stream = state.streams.get(frame.stream());
            if (stream != null && stream.local && !stream.isEnded() && frame.cause() == EndCause.CLOSED) {
                parts.neighbours()
                        .fail(link, "unexpected end of " + stream.id + ", whose publisher is still open on this node");
                return;
            }
            parts.endings().endedReceived(link, frame);
        }

        @Override
        public void forget(LiveFrame.Forget frame) {
            if (isFrom(false, "request to forget " + frame.stream())) {
                parts.endings().forgetReceived(frame);
            }
        }

        @Override
        public void ignored(LiveFrame.Ignored frame) {
            Channel channel = link.byOwnAlias(frame.alias());
            if (channel != null && !channel.stream.archived) {
                StreamState stream = channel.stream;
                link.removeOwnAlias(channel);
                // The peer has refused the stream, possibly because it wrongly concluded that the publisher is gone. If
                // this node considers the stream still active (Channel.isStreamActive), it therefore announces the
                // stream once more without delay. A second refusal means that the peer has no room for the stream.
                channel.ignored = channel.reannounced || !channel.isStreamActive();
                channel.ignoredNanos = state.nowNanos;
                channel.reannounced = true;
                channel.advertisedHave = Channel.NO_LOG;
                // The peer keeps no state for the stream, so it will never update the progress that it last reported.
                channel.reported = false;
                channel.out.close();
                parts.upstreams().cancelGrantAhead(channel);
                parts.announcer().announce(stream, link);
                parts.reports().excludeIfIgnoring(channel);
                state.touch(stream);
            }
        }

        @Override
        public void resumed(LiveFrame.Resumed frame) {
            if (isFrom(false, "request to resume " + frame.stream())) {
                parts.endings().resumedReceived(link, frame.stream());
            }
        }

        @Override
        public void demoted(LiveFrame.Demoted frame) {
            Channel channel = link.byPeerAlias(frame.alias());
            if (channel != null) {
                channel.stream.demotedHere = frame.on();
            }
            if (channel != null && frame.on()) {
                state.emit(new LiveEffect.DemotedHere(link.peer, channel.stream.id));
            }
        }

        @Override
        public void recovery(LiveFrame.Recovery frame) {
            if (!link.recovers) {
                link.recovers = true;
                parts.fetches().retryAll();
            }
            frame.message().accept(new RecoveryReader(state, parts, link));
        }

        @Override
        public void leaving(LiveFrame.Leaving frame) {
            if (isFrom(true, "leave notice")) {
                link.leaving = true;
            }
        }
    }
}
