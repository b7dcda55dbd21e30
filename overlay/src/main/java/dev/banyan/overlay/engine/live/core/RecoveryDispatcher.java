package dev.banyan.overlay.engine.live.core;

/** Dispatches a neighbour's {@link RecoveryMessage}s to the components of {@link LiveCore}. */
record RecoveryDispatcher(LiveState state, FrameDispatcher.Components parts, PeerLink link) {
    void dispatch(RecoveryMessage message) {
        switch (message) {
            case RecoveryMessage.History history -> onHistory(history);
            case RecoveryMessage.Retained retained -> onRetained(retained);
            case RecoveryMessage.Acknowledged acknowledged -> onAcknowledged(acknowledged);
            case RecoveryMessage.Fetch fetch -> parts.fetches().fetchReceived(link, fetch);
            case RecoveryMessage.Supply supply -> onSupply(supply);
            case RecoveryMessage.Unavailable unavailable ->
                parts.fetches().unavailableReceived(link, unavailable.stream());
            case RecoveryMessage.Coverage coverage -> parts.absences().coverageReceived(link, coverage);
            case RecoveryMessage.Absent absent -> onAbsent(absent);
            case RecoveryMessage.Interrupted interrupted -> onInterrupted(interrupted);
            case RecoveryMessage.Dropped dropped -> {
                state.earlyDrops.received(link, dropped);
                parts.absences().droppedReceived(link, dropped);
            }
            case RecoveryMessage.Lost lost -> parts.absences().lostReceived(link, lost);
            case RecoveryMessage.Refused refused -> onRefused(refused);
        }
    }

    private void onHistory(RecoveryMessage.History message) {
        StreamState stream = state.streams.get(message.stream());
        if (stream == null) {
            link.pendingHistory = message;
        } else if (!stream.local) {
            stream.timeline.merge(message, state.elapsedNanos());
        }
    }

    private void onRetained(RecoveryMessage.Retained message) {
        StreamId id = message.history().stream();
        link.refusedStreams.remove(id);
        parts.endings().offerReceived(link, message);
    }

    private void onAcknowledged(RecoveryMessage.Acknowledged message) {
        StreamState stream = state.stream(message.stream());
        if (stream == null) {
            link.pendingAcknowledged = message;
        } else {
            stream.recordFinalWatermark(message);
        }
    }

    private void onSupply(RecoveryMessage.Supply message) {
        if (link.isNextPeerAlias(message.alias())) {
            parts.fetches().supplyReceived(link, message);
        } else {
            parts.neighbours()
                    .closeForProtocolError(
                            link,
                            "stream " + message.stream() + " was supplied with the invalid alias " + message.alias());
        }
    }

    private void onAbsent(RecoveryMessage.Absent message) {
        if (link.isChild()) {
            parts.absences().absentReceived(message);
        }
    }

    private void onInterrupted(RecoveryMessage.Interrupted message) {
        if (!link.isChild()) {
            parts.absences().interrupt(message);
        }
    }

    private void onRefused(RecoveryMessage.Refused message) {
        if (link.isChild()) {
            parts.reports().refusals.onRefusedMessage(link, message);
        }
    }
}
