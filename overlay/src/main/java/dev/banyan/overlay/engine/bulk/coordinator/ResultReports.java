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
 * Collects, on this node, the members' results in one file transfer. A member's <em>result</em> is its latest known
 * state: its progress, or a final state such as success or failure. The node batches its own reports and those from its
 * tree neighbours, and forwards them to the neighbour on the path to the transfer's source. In a transfer with many
 * members (see {@link #sumProgress}), each member reports less often, and the numbers of bytes that the members have
 * received and verified are also summed along that path ({@link ProgressSum}).
 *
 * <p>A result is <em>settled</em> when it is final and the member's hook, a command that runs after the file has
 * arrived, is no longer running. The <em>roster</em> is the list of all members, which the tree's root keeps.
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
     * many per progress interval.
     */
    private static final int REPORTS_PER_INTERVAL = 200;

    private static final int INTERVALS_PER_REPORT_MAX = 30;

    /**
     * Settled results are batched for this long per member whose results pass through this node, and for at most the
     * result interval. The sender waits for the last of them, and few members cause few messages.
     */
    private static final long SETTLED_NANOS_PER_MEMBER = 1_000_000;

    private final NodeId self;
    private final ProgressSum sum;

    /**
     * The time that members add to the progress interval between their own reports; positive once progress is summed.
     */
    private long extraNanos;

    private final TransferHeader header;
    private final boolean isSource;
    /** Whether this node takes part in the transfer, as opposed to only forwarding the results of other members. */
    private boolean takes;

    private final CoordinatorSettings settings;
    private final Runnable changed;
    private final MemberResults results;
    private final LeaveAcknowledgements farewells = new LeaveAcknowledgements();

    private MemberState own = new MemberState.Receiving(0);
    private boolean cutOff;
    private boolean fileLost;
    private boolean ownUnreported;
    private long version;
    private long reportedNanos = Long.MIN_VALUE;
    private Optional<String> sourceFailure = Optional.empty();

    private Optional<NodeId> toldTo = Optional.empty();
    private long toldNanos = Long.MIN_VALUE;
    /**
     * Whether to forward results without batching. This is set if a leaving member is waiting for the source to
     * acknowledge its result, or if the last call of {@link #takeDue} left results unsent.
     */
    private boolean hurries;

    /** At the source: the time of the next check for silent members. */
    private long silenceDueNanos = Long.MIN_VALUE;

    /** At the source: whether it is still reading the content from a pipe or an origin server. */
    private boolean grows;

    /**
     * At the source: the members that joined just before the transfer began, and that the source waits for because they
     * are not among the results yet. Null if the source does not wait for any, and on other nodes.
     */
    private @Nullable ExpectedMembers expected;

    private boolean leaving;
    private boolean farewellSaid;

    /**
     * Creates the results of a new transfer.
     *
     * @param changed called at the source when the outcome changes
     */
    ResultReports(NodeId self, TransferHeader header, CoordinatorSettings settings, Runnable changed) {
        this.self = self;
        this.header = header;
        this.isSource = header.source().equals(self);
        this.takes = header.involves(self);
        this.grows = isSource && !header.kind().isCompleteAtStart();
        this.ownUnreported = takes;
        this.settings = settings;
        this.changed = changed;
        this.sum = new ProgressSum(settings.progressInterval(), settings.resultInterval());
        this.results = new MemberResults(
                header.source(),
                settings.membersMax(),
                settings.returnedKeep().toNanos(),
                isSource ? settings.lostPatience().toNanos() : 0);
    }

    /** Makes this node a recipient after the transfer has begun. */
    void take() {
        takes = true;
        ownUnreported = true;
        fileLost = false;
        own = new MemberState.Receiving(0);
    }

    /** Stops reporting, because this node has evicted the content from its cache. */
    void release() {
        takes = false;
        ownUnreported = false;
        fileLost = true;
    }

    /** Sets this node's own state. */
    void own(MemberState state) {
        own = state;
        ownUnreported = takes || header.isOpen();
        if (takes && !isSource && state instanceof MemberState.Receiving receiving) {
            sum.own(receiving.verifiedBytes());
        } else if (takes
                && !isSource
                && state instanceof MemberState.Verified
                && header.kind().announcesLength()) {
            sum.own(header.fileBytes());
        }
        if (isSource && state instanceof MemberState.Failed failed) {
            sourceFailure = Optional.of(failed.reason());
            changed.run();
        }
    }

    /**
     * Enables progress sums, and lengthens the interval between reports, if the transfer has at least twice {@link
     * #REPORTS_PER_INTERVAL} members. Call only if all members run a release that supports progress sums.
     */
    void sumProgress(int members) {
        int intervals = Math.min(INTERVALS_PER_REPORT_MAX, members / REPORTS_PER_INTERVAL);
        long wanted = (intervals - 1) * settings.progressInterval().toNanos();
        if (wanted > extraNanos) {
            results.extendKeep(wanted - extraNanos);
            extraNanos = wanted;
        }
    }

    /**
     * Records the sum of verified bytes from a neighbour. The sum covers that neighbour and all members whose path to
     * the source leads through it.
     */
    void heardSum(NodeId from, long verifiedBytes) {
        sum.heard(from, verifiedBytes);
        noteAtSource(!isComplete());
    }

    /** Sends the sum of the progress if it is due. */
    void sendDueSum(Optional<NodeId> towardsSource, long nowNanos, ObjLongConsumer<NodeId> send) {
        if (extraNanos > 0) {
            sum.sendDue(towardsSource, nowNanos, send);
        }
    }

    /** At the source: records that it now has the whole content. */
    void grown(long nowNanos) {
        if (grows) {
            grows = false;
            results.awaitReturned(nowNanos);
            changed.run();
        }
    }

    /** Whether this node is still receiving or, as the source, is still waiting for content or results. */
    boolean isUnderWay() {
        return isSource ? !isComplete() : takes && !own.isFinal();
    }

    /** Returns the members without a settled result. */
    List<NodeId> open() {
        return results.open();
    }

    /** Whether {@link #open} has any member. */
    boolean hasOpen() {
        return results.hasOpen();
    }

    /**
     * Returns the verified bytes of each member that is receiving the file or has it. Failed and departed members are
     * omitted.
     */
    SortedMap<NodeId, Long> heldBytes() {
        return results.heldBytes(header.fileBytes());
    }

    /** The time that members add to the progress interval between two reports. */
    long reportDelayNanos() {
        return extraNanos;
    }

    /**
     * At the source: whether the transfer is complete. That is the case if the source has failed. Otherwise the source
     * must have the whole file and a settled result of every member, and must no longer wait for {@link #expected}
     * members.
     */
    boolean isComplete() {
        return sourceFailure.isPresent() || (!grows && expected == null && results.isComplete());
    }

    /** At the source: whether it has all of the file, and results are outstanding. */
    boolean awaitsOnlyMembers() {
        return !grows && !isComplete();
    }

    /** Whether the member is a recipient that has reported no final state. */
    boolean isUnderWayAt(NodeId member) {
        return results.knows(member) && !results.hasEndedAt(member);
    }

    /**
     * Sets whether this node's reports state that it is cut off, that is, cannot connect to a member that would send it
     * chunks.
     */
    void cutOff(boolean isCutOff) {
        ownUnreported |= takes && cutOff != isCutOff && !own.isFinal();
        cutOff = isCutOff;
    }

    /** At the source: whether the source itself has failed. */
    boolean hasFailed() {
        return sourceFailure.isPresent();
    }

    /** Whether this node has failed to store or read the file. */
    boolean hasFailedHere() {
        return own instanceof MemberState.Failed;
    }

    /** Whether this node has the whole file. Always true at the source, even while it is still reading the content. */
    boolean hasFile() {
        return isSource || (own instanceof MemberState.Verified && !fileLost);
    }

    /** Records that this node can no longer serve the file. Its reported result stays valid. */
    void loseFile() {
        fileLost = true;
    }

    void merge(ResultEntry entry, long nowNanos) {
        noteAtSource(results.merge(entry, nowNanos));
    }

    /**
     * Merges results from a neighbour. A LEFT entry ({@link MemberState.Left}) among them is either a leaving member's
     * request that the source acknowledge its result, or the source's acknowledgement; see {@link
     * LeaveAcknowledgements}.
     *
     * @param towardsSource whether that neighbour is on the path to the source; only such a neighbour sends
     *     acknowledgements
     */
    void heard(NodeId from, boolean towardsSource, List<ResultEntry> entries, long nowNanos) {
        for (int i = 0; i < entries.size(); i++) {
            ResultEntry entry = entries.get(i);
            merge(entry, nowNanos);
            // A request directly follows the member's result in the message, while an acknowledgement comes without the
            // result. The direction alone cannot distinguish a request from an acknowledgement: while the tree changes,
            // two nodes may each route results to the other.
            boolean onItsWay = i > 0 && entries.get(i - 1).node().equals(entry.node());
            boolean farewell = entry.state() instanceof MemberState.Left && results.hasEndedAt(entry.node());
            if (farewell && towardsSource && !onItsWay) {
                farewells.arrived(entry.node());
            } else if (farewell) {
                farewells.said(entry.node(), from);
                hurries = true;
            }
        }
    }

    /** Forgets a peer that is no longer a neighbour. */
    void lose(NodeId peer) {
        farewells.lose(peer);
        sum.lose(peer);
    }

    /** Stops batching results, because this node is leaving the group. */
    void leave() {
        leaving = true;
    }

    /** Whether this node is leaving, and the source has not acknowledged its result yet. */
    boolean awaitsAnswer() {
        return farewells.isUnanswered(self);
    }

    /**
     * Removes and returns the source's acknowledgements of leaving members' results, grouped by the neighbour to which
     * they must be sent. Call repeatedly until the returned map is empty.
     *
     * @param sourceGone whether this node is the root and considers the source gone; this node then acknowledges the
     *     results in place of the source
     */
    SortedMap<NodeId, List<ResultEntry>> takeAnswers(boolean sourceGone) {
        SortedMap<NodeId, List<ResultEntry>> answers =
                farewells.takeAnswers(isSource || sourceGone, settings.resultsPerMessage());
        answers.remove(self);
        return answers;
    }

    /** Records that the results now include every recipient in the root's member list. */
    void coverRoster() {
        noteAtSource(results.coverRoster());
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
        if (expected != null && expected.settle(results, nowNanos)) {
            expected = null;
            noteAtSource(isComplete());
        }
        noteAtSource(results.expire(nowNanos));
    }

    /**
     * At the source: returns members without a settled result that have been silent for at least {@link
     * CoordinatorSettings#lostPatience}. The length of the list is limited, so later calls may return more.
     */
    List<NodeId> takeSilent(long nowNanos) {
        if (!isSource || isComplete() || nowNanos < silenceDueNanos) {
            return List.of();
        }
        long patienceNanos = Math.max(SILENCE_NANOS_MIN, settings.lostPatience().toNanos()) + extraNanos;
        List<NodeId> silent = results.takeSilent(nowNanos, patienceNanos, settings.resultsPerMessage());
        boolean mayBeMore = silent.size() == settings.resultsPerMessage();
        silenceDueNanos = nowNanos + (mayBeMore ? settings.resultInterval().toNanos() : SILENCE_NANOS_MIN);
        return silent;
    }

    /** The number of members whose results are known here. */
    int memberCount() {
        return results.size();
    }

    /**
     * Whether the results include a member of this name. Only the name is compared, so restarts of the member do not
     * matter.
     */
    boolean knows(NodeId member) {
        return results.knows(member);
    }

    private void noteAtSource(boolean news) {
        if (news && isSource) {
            changed.run();
        }
    }

    /**
     * Returns the result messages that are due, and marks their entries as sent. The number of messages is limited, so
     * more may be due in the next turn of the event loop.
     *
     * @param towardsSource the neighbour that receives the messages; if it has changed, all results are sent again
     */
    List<TransferMessage.Results> takeDue(Optional<NodeId> towardsSource, long nowNanos) {
        reportOwn(nowNanos);
        if (!towardsSource.equals(toldTo)) {
            toldTo = towardsSource;
            results.tellAnew();
        }
        if (toldTo.isEmpty() || !results.hasNews() || nowNanos < toldDueNanos(nowNanos)) {
            return List.of();
        }
        toldNanos = nowNanos;
        List<TransferMessage.Results> messages = new ArrayList<>();
        while (results.hasNews() && messages.size() < MESSAGES_PER_TURN) {
            messages.add(results.takeNews(header.id(), settings.resultsPerMessage()));
        }
        hurries = results.hasNews();
        return messages;
    }

    private void reportOwn(long nowNanos) {
        if (nowNanos >= ownDueNanos(nowNanos)) {
            ownUnreported = false;
            reportedNanos = nowNanos;
            version++;
            MemberState state = cutOff && own instanceof MemberState.Receiving receiving
                    ? new MemberState.Receiving(receiving.verifiedBytes(), Optional.of(true))
                    : own;
            results.merge(new ResultEntry(self, version, state), nowNanos);
        }
        if (leaving && !farewellSaid && results.hasEndedAt(self)) {
            farewellSaid = true;
            results.merge(LeaveAcknowledgements.of(self), nowNanos);
            farewells.said(self, self);
        }
    }

    /**
     * Returns when this node's next report is due: immediately for the first report and for a final state, and
     * periodically for progress. Returns {@link TreeProtocol#NEVER} at the source, or if there is nothing new to
     * report.
     */
    private long ownDueNanos(long nowNanos) {
        if (isSource || !ownUnreported) {
            return TreeProtocol.NEVER;
        }
        boolean atOnce = own.isFinal() || reportedNanos == Long.MIN_VALUE;
        return atOnce ? nowNanos : reportedNanos + settings.progressInterval().toNanos() + extraNanos;
    }

    private long toldDueNanos(long nowNanos) {
        if (leaving || hurries || toldNanos == Long.MIN_VALUE) {
            return nowNanos;
        }
        long pauseNanos = results.hasDecisiveNews() ? results.size() * SETTLED_NANOS_PER_MEMBER : Long.MAX_VALUE;
        return toldNanos + Math.min(pauseNanos, settings.resultInterval().toNanos());
    }

    /**
     * Returns when {@link #expire}, {@link #takeDue}, {@link #takeSilent} or {@link #sendDueSum} next has something to
     * do, or {@link TreeProtocol#NEVER}.
     */
    long nextWakeNanos(Optional<NodeId> towardsSource, long nowNanos) {
        long wake = Math.min(results.nextExpiryNanos(), ownDueNanos(nowNanos));
        wake = expected == null ? wake : Math.min(wake, expected.untilNanos);
        wake = isSource && !isComplete() ? Math.min(wake, silenceDueNanos) : wake;
        wake = extraNanos > 0 ? Math.min(wake, Math.max(nowNanos, sum.nextWakeNanos(towardsSource))) : wake;
        boolean waiting = towardsSource.isPresent() && results.hasNews();
        return waiting ? Math.min(wake, toldDueNanos(nowNanos)) : wake;
    }

    /** Returns the outcome as far as this node knows it. */
    TransferOutcome outcome() {
        return results.outcome(
                header.id(), header.recipients(), isComplete(), sourceFailure, sum.bytes(Optional.empty()));
    }

    /** Returns true once, after the limit on the number of members has first caused a result to be rejected. */
    boolean takeRefusal() {
        return results.takeRefusal();
    }
}
