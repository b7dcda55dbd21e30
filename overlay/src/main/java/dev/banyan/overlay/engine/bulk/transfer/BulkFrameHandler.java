package dev.banyan.overlay.engine.bulk.transfer;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Handles the control frames that peers send during one file transfer. A protocol violation closes the link with a
 * reason, and changes nothing else.
 */
record BulkFrameHandler(TransferState state) {
    void handle(BulkPeer link, BulkFrame frame) {
        boolean mayComeFirst = frame instanceof BulkFrame.HaveMap
                || frame instanceof BulkFrame.PureRelay
                || frame instanceof BulkFrame.End;
        Optional<String> violation = link.haveMapReceived || mayComeFirst
                ? new FrameApplier(link).apply(frame)
                : Optional.of("the first frame must be a have-map");
        violation.ifPresent(reason -> state.closeForProtocolError(link, reason));
    }

    /** Applies a frame. Each method returns the protocol violation, or empty if the frame is valid. */
    private final class FrameApplier {
        private final BulkPeer link;

        FrameApplier(BulkPeer link) {
            this.link = link;
        }

        Optional<String> apply(BulkFrame frame) {
            // Cases are tested in order, so the most frequent come first.
            return switch (frame) {
                case BulkFrame.Have have -> onHave(have);
                case BulkFrame.Grant grant -> onGrant(grant);
                case BulkFrame.HaveList have -> onHaveList(have);
                case BulkFrame.Status status -> onStatus(status);
                case BulkFrame.Pull pull -> onPull(pull);
                case BulkFrame.Decline decline -> onDecline(decline);
                case BulkFrame.Request request -> onRequest(request);
                case BulkFrame.PagesWanted wanted -> onPagesWanted(wanted);
                case BulkFrame.HaveMap map -> onHaveMap(map);
                case BulkFrame.Upstream upstream -> onUpstream(upstream);
                case BulkFrame.Stopped stopped -> onStopped(stopped);
                case BulkFrame.PureRelay _ -> onPureRelay();
                case BulkFrame.End end -> onEnd(end);
            };
        }

        private Optional<String> onHaveMap(BulkFrame.HaveMap frame) {
            if (!state.header.allowsBitmapSizes(frame.chunks(), frame.pages())) {
                return Optional.of("a have-map of " + frame.chunks().size() + " chunks and "
                        + frame.pages().size() + " pages for a file of " + state.header.chunkCount() + " and "
                        + state.header.pageCount());
            }
            link.haveMapReceived = true;
            link.exchangesStatus = frame.supportsPulls() && state.header.isPlanned();
            link.canExchangePulls = link.exchangesStatus && !link.remote;
            link.peerHas.clear();
            link.peerHas.or(withinFile(frame.chunks()));
            if (link.pureRelay) {
                link.downstream.addUnsentTo(link.peerHas);
            } else {
                // Sent chunks that the have-map lacks are in flight or being verified, so do not resend them.
                link.downstream.addSentTo(link.peerHas);
            }
            link.peerPages.or(frame.pages().toBitSet());
            link.peerIsComplete = !link.pureRelay
                    && state.header.matchesBitmapSizes(frame.chunks(), frame.pages())
                    && state.end.isKnown()
                    && frame.chunks().isFull()
                    && frame.pages().isFull();
            BitSet toSend = (BitSet) state.chunks.verified().clone();
            toSend.andNot(link.peerHas);
            link.downstream.replaceQueue(toSend);
            state.fresh.onHaveMap(link);
            return Optional.empty();
        }

        /**
         * Drops indexes beyond the end of the file. The have-map of a pure relay lists all chunks that it does not
         * want. Until the relay learns the length of piped input, the list includes chunks that do not exist.
         */
        private BitSet withinFile(Bitmap chunks) {
            BitSet inFile = chunks.toBitSet();
            inFile.clear(state.header.chunkCount(), Math.max(state.header.chunkCount(), inFile.length()));
            return inFile;
        }

        private Optional<String> onHave(BulkFrame.Have frame) {
            if (frame.first() < 0 || frame.first() > frame.last() || !state.header.allowsChunk(frame.last())) {
                return Optional.of("it announced the chunks " + frame.first() + ".." + frame.last() + " of "
                        + state.header.chunkCount());
            }
            int end = Math.min(frame.last() + 1, state.header.chunkCount());
            for (int index = frame.first(); index < end; index++) {
                recordPeerHas(index);
            }
            return Optional.empty();
        }

        private Optional<String> onHaveList(BulkFrame.HaveList frame) {
            for (int index : frame.indexes()) {
                if (index < state.header.chunkCount()) {
                    recordPeerHas(index);
                }
            }
            return Optional.empty();
        }

        private void recordPeerHas(int index) {
            link.peerHas.set(index);
            link.downstream.remove(index);
            if (!link.pureRelay) {
                link.peerPages.set(state.header.pageOf(index));
                state.fresh.markHeldBy(link, index);
            }
        }

        private Optional<String> onStatus(BulkFrame.Status frame) {
            // A peer's load matters only for pulls, which stay within a site. Discard it otherwise: a remote peer may
            // report it in the belief that it is in this site.
            link.status = link.canExchangePulls ? frame : BulkFrame.Status.withoutLoad(frame.lossy());
            link.hasSeenPulls |= link.isPulling();
            link.hasOfferedToServePulls |= link.status.serves();
            return Optional.empty();
        }

        private Optional<String> onPull(BulkFrame.Pull frame) {
            int queuedMax = 2 * PullWindow.SIZE_MAX;
            if (link.pullQueue.size() + frame.indexes().size() > queuedMax) {
                return Optional.of("it has more than " + queuedMax + " pulls outstanding");
            }
            frame.indexes()
                    .forEach(index ->
                            link.pullQueue.putIfAbsent(index, state.nowNanos + LowPrioritySender.PULL_TIMEOUT_NANOS));
            return Optional.empty();
        }

        private Optional<String> onDecline(BulkFrame.Decline frame) {
            for (int index : frame.indexes()) {
                if (link.pulls.recordDecline(index, state.nowNanos)) {
                    state.puller.declined(index);
                } else if (index < state.header.chunkCount() && state.header.chunkLength(index) <= link.creditBytes()) {
                    // The chunk has already arrived: the peer had pushed it before the pull reached the peer. This node
                    // counted it as a pulled chunk, which needs no credit, so charge it to the peer's credit now.
                    link.usedCreditBytes += state.header.chunkLength(index);
                } else {
                    return Optional.of("it declined chunk " + index + ", which was not pulled");
                }
            }
            return Optional.empty();
        }

        private Optional<String> onUpstream(BulkFrame.Upstream frame) {
            link.downstream.setPushedStripes(frame.stripes());
            link.lastSentNanos = state.nowNanos;
            if (frame.stripes().isEmpty()) {
                state.send(link, new BulkFrame.Stopped(link.downstream.spentCreditBytes()));
            }
            return Optional.empty();
        }

        private Optional<String> onStopped(BulkFrame.Stopped frame) {
            if (link.unconfirmedStops == 0) {
                return Optional.of("it sent an unsolicited Stopped frame");
            }
            if (frame.sentBytes() < link.usedCreditBytes || frame.sentBytes() > link.grantedBytes) {
                return Optional.of("it reported stopping at " + frame.sentBytes() + " bytes, but "
                        + link.usedCreditBytes + " were received and its credit is " + link.grantedBytes);
            }
            link.unconfirmedStops--;
            link.grantedBytes = frame.sentBytes();
            link.sentBytesAtStop = frame.sentBytes();
            return Optional.empty();
        }

        private Optional<String> onGrant(BulkFrame.Grant frame) {
            if (frame.bytes() < link.downstream.grantBytes()) {
                return Optional.of(
                        "it reduced the credit from " + link.downstream.grantBytes() + " to " + frame.bytes());
            }
            if (frame.bytes() - link.downstream.spentCreditBytes() > TransferSettings.WINDOW_BYTES_MAX) {
                return Optional.of("it granted an implausible credit of " + frame.bytes() + " bytes after "
                        + link.downstream.spentCreditBytes() + " were sent");
            }
            link.downstream.setGrant(frame.bytes());
            return Optional.empty();
        }

        private Optional<String> onRequest(BulkFrame.Request frame) {
            List<Integer> indexes = frame.indexes();
            if (indexes.isEmpty() || indexes.size() > TransferSettings.CHUNKS_PER_REQUEST_MAX) {
                return Optional.of("it requested " + indexes.size() + " chunks at once; the valid range is 1.."
                        + TransferSettings.CHUNKS_PER_REQUEST_MAX);
            }
            int last = -1;
            for (int index : indexes) {
                if (index <= last || !state.header.allowsChunk(index)) {
                    return Optional.of(
                            "it requested chunk " + index + " of " + state.header.chunkCount() + " after " + last);
                }
                last = index;
            }
            indexes.forEach(this::queueRequested);
            return Optional.empty();
        }

        private void queueRequested(int index) {
            link.peerHas.clear(index);
            link.downstream.clearSent(index);
            if (state.chunks.isVerified(index)) {
                link.downstream.enqueue(index);
                link.downstream.markRequested(index);
            }
        }

        private Optional<String> onPagesWanted(BulkFrame.PagesWanted frame) {
            if (frame.end() < 1 || frame.end() > state.header.pageCount()) {
                return Optional.of("it requested " + frame.end() + " pages of " + state.header.pageCount());
            }
            link.pagesRequestedByPeer = frame.end();
            return Optional.empty();
        }

        private Optional<String> onPureRelay() {
            link.pureRelay = true;
            return Optional.empty();
        }

        private Optional<String> onEnd(BulkFrame.End frame) {
            return state.isSource && !state.end.isKnown()
                    ? Optional.of("it announced the end of the stream before the source reached it")
                    : state.end.applyEndFrame(frame);
        }
    }
}
