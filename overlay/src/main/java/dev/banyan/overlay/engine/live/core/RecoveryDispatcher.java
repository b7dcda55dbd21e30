package dev.banyan.overlay.engine.live.core;

/** Dispatches a neighbour's {@link RecoveryMessage}s to the components of {@link LiveCore}. */
record RecoveryDispatcher(LiveState state, FrameDispatcher.Components parts, PeerLink link)
        implements RecoveryMessage.Visitor {
    @Override
    public void history(RecoveryMessage.History message) {
        StreamState stream = state.streams.get(message.stream());
        if (stream == null) {
            link.history = message;
        } else if (!stream.local) {
            stream.timeline.merge(message, state.elapsedNanos());
        }
    }

    @Override
    public void retained(RecoveryMessage.Retained message) {
        StreamId id = message.history().stream();
        link.refusedStreams.remove(id);
        parts.endings().retainedReceived(link, message);
    }

    @Override
    public void acknowledged(RecoveryMessage.Acknowledged message) {
        StreamState stream = state.stream(message.stream());
        if (stream == null) {
            link.acknowledged = message;
        } else {
            stream.recordFinalWatermark(message);
        }
    }

    @Override
    public void fetch(RecoveryMessage.Fetch message) {
        parts.fetches().fetchReceived(link, message);
    }

    @Override
    public void supply(RecoveryMessage.Supply message) {
        if (link.isNextPeerAlias(message.alias())) {
            parts.fetches().supplyReceived(link, message);
        } else {
            parts.neighbours()
                    .fail(
                            link,
                            "stream " + message.stream() + " was supplied with the invalid alias " + message.alias());
        }
    }

    @Override
    public void unavailable(RecoveryMessage.Unavailable message) {
        parts.fetches().unavailableReceived(link, message.stream());
    }

    @Override
    public void coverage(RecoveryMessage.Coverage message) {
        parts.absences().coverageReceived(link, message);
    }

    @Override
    public void absent(RecoveryMessage.Absent message) {
        if (link.isChild()) {
            parts.absences().absentReceived(message);
        }
    }

    @Override
    public void interrupted(RecoveryMessage.Interrupted message) {
        if (!link.isChild()) {
            parts.absences().interrupt(message);
        }
    }

    @Override
    public void dropped(RecoveryMessage.Dropped message) {
        state.earlyDrops.received(link, message);
        parts.absences().droppedReceived(link, message);
    }

    @Override
    public void lost(RecoveryMessage.Lost message) {
        parts.absences().lostReceived(link, message);
    }

    @Override
    public void refused(RecoveryMessage.Refused message) {
        if (link.isChild()) {
            parts.reports().refusals.received(link, message);
        }
    }
}
