package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects the members' results in one transfer. The node batches its own reports and those from its tree neighbours,
 * and forwards them to the neighbour on the path to the transfer's source. In a transfer with many members (see
 * {@link #enableSumsIfLarge}), each member reports less often, and the verified bytes are also summed along that path
 * ({@link ProgressSum}).
 */
final class ResultReports {
    /**
     * The maximum number of messages per turn of the event loop, about a millisecond's work. Sending the results of a
     * large group at once would block the loop.
     */
    private static final int MESSAGES_PER_TURN = 2;

    /**
     * The minimum time for which a member must be silent before the source asks the root about it. Also the interval at
     * which the source looks for silent members.
     */
    private static final long SILENCE_NANOS_MIN = 1_000_000_000;

    /**
     * In a transfer whose progress is summed, members space their own reports so that the source receives about this
     * many reports per progress interval.
     */
    private static final int REPORTS_PER_INTERVAL = 200;

    private static final int INTERVALS_PER_REPORT_MAX = 30;

    /**
     * The batching delay of settled results is this time multiplied by the number of members whose results pass through
     * this node, but at most the result interval. Small groups get a short delay, because the source is waiting for
     * these results, and there are few messages to save.
     */
    private static final long SETTLED_NANOS_PER_MEMBER = 1_000_000;

    private final NodeId self;
    private final ProgressSum sum;

    /** The time that members add to the progress interval between their own reports; positive once progress is summed. */
    private long extraReportDelayNanos;

    private final TransferHeader header;
    private final boolean isSource;
    /** Whether this node takes part in the transfer, as opposed to only forwarding the results of other members. */
    private boolean takesPart;

    private final CoordinatorSettings settings;
    private final Runnable onOutcomeChanged;
    private final MemberResults results;
    private final LeaveAcknowledgements leaves = new LeaveAcknowledgements();

    private MemberState ownState = new MemberState.Receiving(0);
    private boolean cutOff;
    private boolean fileLost;
    private boolean hasUnreportedState;
    private long ownReportVersion;
    private long lastOwnReportNanos = Long.MIN_VALUE;
    private Optional<String> sourceFailure = Optional.empty();

    private Optional<NodeId> lastSentTo = Optional.empty();
    private long sentNanos = Long.MIN_VALUE;
    /**
     * Whether to forward results without batching. This is set if a leaving member is waiting for the source to
     * acknowledge its result, or if the last call of {@link #takeDue} left results unsent.
     */
    private boolean skipsBatching;

    /** At the source: the time of the next check for silent members. */
    private long nextSilenceCheckNanos = Long.MIN_VALUE;

    /** At the source: whether it is still reading the content from a pipe or an origin server. */
    private boolean isReadingContent;

    /** At the source: the recently joined members that it still waits for; null if none, and on other nodes. */
    private @Nullable ExpectedMembers expected;

    private boolean leaving;
    private boolean leaveSent;

    ResultReports(NodeId self, TransferHeader header, CoordinatorSettings settings, Runnable onOutcomeChanged) {
        this.self = self;
        this.header = header;
        this.isSource = header.source().equals(self);
        this.takesPart = header.involves(self);
        this.isReadingContent = isSource && !header.kind().isCompleteAtStart();
        this.hasUnreportedState = takesPart;
        this.settings = settings;
        this.onOutcomeChanged = onOutcomeChanged;
        this.sum = new ProgressSum(settings.progressInterval(), settings.resultInterval());
        this.results = new MemberResults(
                header.source(),
                settings.membersMax(),
                settings.returnedKeep().toNanos(),
                isSource ? settings.lostPatience().toNanos() : 0);
    }

    /** Makes this node a recipient after the transfer has begun. */
    void becomeRecipient() {
        takesPart = true;
        hasUnreportedState = true;
        fileLost = false;
        ownState = new MemberState.Receiving(0);
    }

    /** Stops reporting, because this node has evicted the content from its cache, or has failed to store it. */
    void stopReporting() {
        takesPart = false;
        hasUnreportedState = false;
        fileLost = true;
    }

    void setOwnState(MemberState state) {
        ownState = state;
        hasUnreportedState = takesPart || header.isOpen();
        if (takesPart && !isSource && state instanceof MemberState.Receiving receiving) {
            sum.setOwnBytes(receiving.verifiedBytes());
        } else if (takesPart
                && !isSource
                && state instanceof MemberState.Verified
                && header.kind().announcesLength()) {
            sum.setOwnBytes(header.fileBytes());
        }
        if (isSource && state instanceof MemberState.Failed failed) {
            sourceFailure = Optional.of(failed.reason());
            onOutcomeChanged.run();
        }
    }

    /**
     * Enables progress sums, and lengthens the interval between reports, if the transfer has at least twice {@link
     * #REPORTS_PER_INTERVAL} members.
     */
    void enableSumsIfLarge(int members) {
        int intervals = Math.min(INTERVALS_PER_REPORT_MAX, members / REPORTS_PER_INTERVAL);
        long newDelayNanos = (intervals - 1) * settings.progressInterval().toNanos();
        if (newDelayNanos > extraReportDelayNanos) {
            results.extendReportTtl(newDelayNanos - extraReportDelayNanos);
            extraReportDelayNanos = newDelayNanos;
        }
    }

    /**
     * Records the sum of verified bytes from a neighbour. The sum covers that neighbour and all members whose path to
     * the source leads through it.
     */
    void sumReceived(NodeId from, long verifiedBytes) {
        sum.received(from, verifiedBytes);
        notifySourceIfChanged(!isComplete());
    }

    void sendDueSum(Optional<NodeId> towardsSource, long nowNanos, ObjLongConsumer<NodeId> send) {
        if (extraReportDelayNanos > 0) {
            sum.sendIfDue(towardsSource, nowNanos, send);
        }
    }

    /** At the source: records that it now has the whole content. */
    void contentComplete(long nowNanos) {
        if (isReadingContent) {
            isReadingContent = false;
            results.resumeWaitingForGone(nowNanos);
            onOutcomeChanged.run();
        }
    }

    /** Whether this node is still receiving or, as the source, is still waiting for content or results. */
    boolean isUnderWay() {
        return isSource ? !isComplete() : takesPart && !ownState.isFinal();
    }

    List<NodeId> unsettled() {
        return results.unsettled();
    }

    boolean hasUnsettled() {
        return results.hasUnsettled();
    }

    SortedMap<NodeId, Long> verifiedBytesByMember() {
        return results.verifiedBytesByMember(header.fileBytes());
    }

    long extraReportDelayNanos() {
        return extraReportDelayNanos;
    }

    /**
     * At the source: whether the transfer is complete. That is the case if the source has failed. Otherwise the source
     * must have the whole file and a settled result of every member, and must no longer wait for {@link #expected}
     * members.
     */
    boolean isComplete() {
        return sourceFailure.isPresent() || (!isReadingContent && expected == null && results.isComplete());
    }

    /** At the source: whether this node has the whole file and is waiting only for results. */
    boolean awaitsOnlyMembers() {
        return !isReadingContent && !isComplete();
    }

    /** Whether the member is a recipient that has reported no final state. */
    boolean isUnfinishedRecipient(NodeId member) {
        return results.knows(member) && !results.hasFinalReport(member);
    }

    /** Sets whether this node reports that it cannot connect to a member that would send it chunks. */
    void setCutOff(boolean isCutOff) {
        hasUnreportedState |= takesPart && cutOff != isCutOff && !ownState.isFinal();
        cutOff = isCutOff;
    }

    boolean hasSourceFailed() {
        return sourceFailure.isPresent();
    }

    /** Whether this node has failed to store or read the file. */
    boolean hasFailedLocally() {
        return ownState instanceof MemberState.Failed;
    }

    /** Whether this node has the whole file; always true at the source, even while it is still reading the content. */
    boolean hasFile() {
        return isSource || (ownState instanceof MemberState.Verified && !fileLost);
    }

    /** Records that this node can no longer serve the file. Its reported result stays valid. */
    void markFileLost() {
        fileLost = true;
    }

    void merge(ResultEntry entry, long nowNanos) {
        notifySourceIfChanged(results.merge(entry, nowNanos));
    }

    /**
     * Merges results from a neighbour. A LEFT entry ({@link MemberState.Left}) among them is either a leaving member's
     * request that the source acknowledge its result, or the source's acknowledgement; see {@link
     * LeaveAcknowledgements}.
     *
     * @param towardsSource whether the sending neighbour is on the path to the source; only such a neighbour sends
     *     acknowledgements
     */
    void received(NodeId from, boolean towardsSource, List<ResultEntry> entries, long nowNanos) {
        for (int i = 0; i < entries.size(); i++) {
            ResultEntry entry = entries.get(i);
            merge(entry, nowNanos);
            // A request directly follows the member's result in the message, while an acknowledgement comes without the
            // result. The direction alone cannot distinguish a request from an acknowledgement: while the tree changes,
            // two nodes may each route results to the other.
            boolean isRequest = i > 0 && entries.get(i - 1).node().equals(entry.node());
            boolean isLeaveEntry = entry.state() instanceof MemberState.Left && results.hasFinalReport(entry.node());
            if (isLeaveEntry && towardsSource && !isRequest) {
                leaves.recordSourceAcknowledgement(entry.node());
            } else if (isLeaveEntry) {
                leaves.addWaiter(entry.node(), from);
                skipsBatching = true;
            }
        }
    }

    void removeNeighbour(NodeId peer) {
        leaves.neighbourLost(peer);
        sum.removeNeighbour(peer);
    }

    /** Begins a leave: stops batching results, and has the source acknowledge this node's result once it is final. */
    void leave() {
        leaving = true;
    }

    /** Whether this node is leaving, and the source has not acknowledged its result yet. */
    boolean awaitsLeaveAcknowledgement() {
        return leaves.awaitsAcknowledgement(self);
    }

    /**
     * Removes and returns the source's acknowledgements of leaving members' results, grouped by the neighbour to which
     * they must be sent. Call repeatedly until the returned map is empty.
     *
     * @param sourceGone whether this node is the root and considers the source gone; this node then acknowledges the
     *     results in place of the source
     */
    SortedMap<NodeId, List<ResultEntry>> takeLeaveAcknowledgements(boolean sourceGone) {
        SortedMap<NodeId, List<ResultEntry>> acknowledgements =
                leaves.takeAcknowledgements(isSource || sourceGone, settings.resultsPerMessage());
        acknowledgements.remove(self);
        return acknowledgements;
    }

    void markRosterCovered() {
        notifySourceIfChanged(results.markRosterCovered());
    }

    /**
     * At the source: keeps the transfer incomplete until these recently joined members appear in the results or depart,
     * or until their deadline passes.
     */
    void expect(ExpectedMembers members) {
        expected = members;
    }

    /**
     * Treats as gone the members that are not in the roster and have stopped reporting. Also checks whether the wait
     * that {@link #expect} has begun is over.
     */
    void expire(long nowNanos) {
        if (expected != null && expected.tryFinishWaiting(results, nowNanos)) {
            expected = null;
            notifySourceIfChanged(isComplete());
        }
        notifySourceIfChanged(results.expire(nowNanos));
    }

    /**
     * At the source: returns members without a settled result that have been silent for at least {@link
     * CoordinatorSettings#lostPatience}. The length of the list is limited, so later calls may return more.
     */
    List<NodeId> takeSilent(long nowNanos) {
        if (!isSource || isComplete() || nowNanos < nextSilenceCheckNanos) {
            return List.of();
        }
        long timeoutNanos = Math.max(SILENCE_NANOS_MIN, settings.lostPatience().toNanos()) + extraReportDelayNanos;
        List<NodeId> silent = results.takeSilent(nowNanos, timeoutNanos, settings.resultsPerMessage());
        boolean mayBeMore = silent.size() == settings.resultsPerMessage();
        nextSilenceCheckNanos =
                nowNanos + (mayBeMore ? settings.resultInterval().toNanos() : SILENCE_NANOS_MIN);
        return silent;
    }

    int memberCount() {
        return results.size();
    }

    boolean knows(NodeId member) {
        return results.knows(member);
    }

    private void notifySourceIfChanged(boolean hasChanged) {
        if (hasChanged && isSource) {
            onOutcomeChanged.run();
        }
    }

    /**
     * Returns the result messages that are due, and marks their entries as sent. The number of messages is limited, so
     * more may be due in the next turn of the event loop.
     *
     * @param towardsSource the neighbour that receives the messages; if it has changed, all results are sent again
     */
    List<TransferMessage.Results> takeDue(Optional<NodeId> towardsSource, long nowNanos) {
        reportOwnStateIfDue(nowNanos);
        if (!towardsSource.equals(lastSentTo)) {
            lastSentTo = towardsSource;
            results.markAllUnsent();
        }
        if (lastSentTo.isEmpty() || !results.hasUnsent() || nowNanos < sendDueNanos(nowNanos)) {
            return List.of();
        }
        sentNanos = nowNanos;
        List<TransferMessage.Results> messages = new ArrayList<>();
        while (results.hasUnsent() && messages.size() < MESSAGES_PER_TURN) {
            messages.add(results.takeUnsent(header.id(), settings.resultsPerMessage()));
        }
        skipsBatching = results.hasUnsent();
        return List.copyOf(messages);
    }

    private void reportOwnStateIfDue(long nowNanos) {
        if (nowNanos >= ownReportDueNanos(nowNanos)) {
            hasUnreportedState = false;
            lastOwnReportNanos = nowNanos;
            ownReportVersion++;
            MemberState state = cutOff && ownState instanceof MemberState.Receiving receiving
                    ? new MemberState.Receiving(receiving.verifiedBytes(), Optional.of(true))
                    : ownState;
            results.merge(new ResultEntry(self, ownReportVersion, state), nowNanos);
        }
        if (leaving && !leaveSent && results.hasFinalReport(self)) {
            leaveSent = true;
            results.merge(LeaveAcknowledgements.leftEntryOf(self), nowNanos);
            leaves.addWaiter(self, self);
        }
    }

    /**
     * Returns when this node's next report is due: immediately for the first report and for a final state, and
     * periodically for progress. Returns {@link TreeProtocol#NEVER} at the source, or if there is nothing new to
     * report.
     */
    private long ownReportDueNanos(long nowNanos) {
        if (isSource || !hasUnreportedState) {
            return TreeProtocol.NEVER;
        }
        boolean atOnce = ownState.isFinal() || lastOwnReportNanos == Long.MIN_VALUE;
        return atOnce
                ? nowNanos
                : lastOwnReportNanos + settings.progressInterval().toNanos() + extraReportDelayNanos;
    }

    private long sendDueNanos(long nowNanos) {
        if (leaving || skipsBatching || sentNanos == Long.MIN_VALUE) {
            return nowNanos;
        }
        long pauseNanos = results.hasDecisiveUnsent() ? results.size() * SETTLED_NANOS_PER_MEMBER : Long.MAX_VALUE;
        return sentNanos + Math.min(pauseNanos, settings.resultInterval().toNanos());
    }

    /**
     * Returns when {@link #expire}, {@link #takeDue}, {@link #takeSilent} or {@link #sendDueSum} next has something to
     * do, or {@link TreeProtocol#NEVER}.
     */
    long nextWakeNanos(Optional<NodeId> towardsSource, long nowNanos) {
        long wake = Math.min(results.nextExpiryNanos(), ownReportDueNanos(nowNanos));
        wake = expected == null ? wake : Math.min(wake, expected.deadlineNanos);
        wake = isSource && !isComplete() ? Math.min(wake, nextSilenceCheckNanos) : wake;
        wake = extraReportDelayNanos > 0 ? Math.min(wake, Math.max(nowNanos, sum.nextWakeNanos(towardsSource))) : wake;
        boolean waiting = towardsSource.isPresent() && results.hasUnsent();
        return waiting ? Math.min(wake, sendDueNanos(nowNanos)) : wake;
    }

    TransferOutcome outcome() {
        return results.outcome(
                header.id(), header.recipients(), isComplete(), sourceFailure, sum.bytes(Optional.empty()));
    }

    boolean takeOverflowWarning() {
        return results.takeOverflowWarning();
    }
}
