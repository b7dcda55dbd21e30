package dev.banyan.overlay.bulk.coordinator;

import dev.banyan.overlay.bulk.transfer.MemberState;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The results of one transfer on their way through this node: what it says of itself and what its neighbours have told is gathered for a
 * while and goes on to the neighbour towards the source.
 */
final class ResultReports {
    /** About a millisecond's work: a large group at once would hold up the event loop. */
    private static final int MESSAGES_PER_TURN = 2;

    /** The shortest silence about which the source asks the root, and the interval at which it looks for silent members. */
    private static final long SILENCE_NANOS_MIN = 1_000_000_000;

    /** In a transfer whose progress is summed, the source receives about this many members' own reports per progress interval. */
    private static final int REPORTS_PER_INTERVAL = 200;

    private static final int INTERVALS_PER_REPORT_MAX = 30;

    private final NodeId self;
    private final ProgressSum sum;

    /** How much longer than the progress interval a member waits between two reports of its own; positive once progress is summed. */
    private long extraNanos;

    private final TransferHeader header;
    private final boolean isSource;
    /** Whether this node is to have the file. */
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
    /** Somebody leaves and waits for what is on its way. */
    private boolean hurries;

    /** At the source: when it looks next for members that are silent. */
    private long silenceDueNanos = Long.MIN_VALUE;

    /** At the source: it still gets the file itself. */
    private boolean grows;

    /** Null unless this node is the source and waits for them. */
    private @Nullable ExpectedMembers expected;

    private boolean leaving;
    private boolean farewellSaid;

    /** @param changed called at the source when it knows more */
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

    /** This node is to have the file after all. */
    void take() {
        takes = true;
        ownUnreported = true;
        fileLost = false;
        own = new MemberState.Receiving(0);
    }

    /** This node does not keep the file any more. */
    void release() {
        takes = false;
        ownUnreported = false;
        fileLost = true;
    }

    /** How far this node itself is. */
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

    /** The transfer has so many members, and all of them can sum progress. */
    void sumProgress(int members) {
        int intervals = Math.min(INTERVALS_PER_REPORT_MAX, members / REPORTS_PER_INTERVAL);
        long wanted = (intervals - 1) * settings.progressInterval().toNanos();
        if (wanted > extraNanos) {
            results.extendKeep(wanted - extraNanos);
            extraNanos = wanted;
        }
    }

    /** A neighbour tells the sum of the progress behind it. */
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

    /** At the source: all of the file is here. */
    void grown(long nowNanos) {
        if (grows) {
            grows = false;
            results.awaitReturned(nowNanos);
            changed.run();
        }
    }

    /** Whether this node lacks some of the file or, as its source, does not know what became of it at all others. */
    boolean isUnderWay() {
        return isSource ? !isComplete() : takes && !own.isFinal();
    }

    /** Members of which it is not known here what will become of them. */
    List<NodeId> open() {
        return results.open();
    }

    /** Whether {@link #open} has any member. */
    boolean hasOpen() {
        return results.hasOpen();
    }

    /** See {@link MemberResults#heldBytes}. */
    SortedMap<NodeId, Long> heldBytes() {
        return results.heldBytes(header.fileBytes());
    }

    /** How much longer than the progress interval members wait between two reports. */
    long reportDelayNanos() {
        return extraNanos;
    }

    /** At the source: whether it has all of the file and knows what became of all members, or has failed itself. */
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

    /** Sets {@link MemberState.Receiving#cutOff} in this node's reports. */
    void cutOff(boolean isCutOff) {
        ownUnreported |= takes && cutOff != isCutOff && !own.isFinal();
        cutOff = isCutOff;
    }

    /** At the source: whether that cannot go on. */
    boolean hasFailed() {
        return sourceFailure.isPresent();
    }

    /** Whether this node has failed to store or read the file. */
    boolean hasFailedHere() {
        return own instanceof MemberState.Failed;
    }

    /** Whether this node has the whole file. */
    boolean hasFile() {
        return isSource || (own instanceof MemberState.Verified && !fileLost);
    }

    /** This node cannot give the file any more; what it has reported stays true. */
    void loseFile() {
        fileLost = true;
    }

    void merge(ResultEntry entry, long nowNanos) {
        noteAtSource(results.merge(entry, nowNanos));
    }

    /**
     * A neighbour tells results.
     *
     * @param towardsSource whether it is the one that is told them here: what it says of who leaves is an answer
     */
    void heard(NodeId from, boolean towardsSource, List<ResultEntry> entries, long nowNanos) {
        for (int i = 0; i < entries.size(); i++) {
            ResultEntry entry = entries.get(i);
            merge(entry, nowNanos);
            // A farewell on its way stands behind the member's result, an answer alone. While the tree changes, two may
            // take each other for the
            // way to the source.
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

    /** The peer is no neighbour any more. */
    void lose(NodeId peer) {
        farewells.lose(peer);
        sum.lose(peer);
    }

    /** This node leaves the group: nothing is gathered any more. */
    void leave() {
        leaving = true;
    }

    /** Whether this node leaves and the source may not know yet how the transfer ended here. */
    boolean awaitsAnswer() {
        return farewells.isUnanswered(self);
    }

    /**
     * Takes out what is to be said back to those who wait for it to leave; there may be more until there is nothing.
     *
     * @param sourceGone whether there is no source any more, by the word of the root, which this node is
     */
    SortedMap<NodeId, List<ResultEntry>> takeAnswers(boolean sourceGone) {
        SortedMap<NodeId, List<ResultEntry>> answers =
                farewells.takeAnswers(isSource || sourceGone, settings.resultsPerMessage());
        answers.remove(self);
        return answers;
    }

    /** The root's whole roster is among the results. */
    void coverRoster() {
        noteAtSource(results.coverRoster());
    }

    /** At the source: keeps the transfer incomplete until the wait for these members is over. */
    void expect(ExpectedMembers members) {
        expected = members;
    }

    /** Members that are not in the roster and whose reports ceased are gone. Also ends the wait that {@link #expect} has begun. */
    void expire(long nowNanos) {
        if (expected != null && expected.settle(results, nowNanos)) {
            expected = null;
            noteAtSource(isComplete());
        }
        noteAtSource(results.expire(nowNanos));
    }

    /** At the source: members of which nothing was heard for long, though the transfer is not over for them; there may be more. */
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

    /** Whether the member is one of the transfer's. */
    boolean knows(NodeId member) {
        return results.knows(member);
    }

    private void noteAtSource(boolean news) {
        if (news && isSource) {
            changed.run();
        }
    }

    /**
     * Takes out what is due to be told; there may be more in the next turn.
     *
     * @param towardsSource the neighbour whom it is for; another one than before is told everything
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

    /** A final state at once, mere progress now and then. */
    private long ownDueNanos(long nowNanos) {
        if (isSource || !ownUnreported) {
            return TreeProtocol.NEVER;
        }
        boolean atOnce = own.isFinal() || reportedNanos == Long.MIN_VALUE;
        return atOnce ? nowNanos : reportedNanos + settings.progressInterval().toNanos() + extraNanos;
    }

    private long toldDueNanos(long nowNanos) {
        return leaving || hurries || toldNanos == Long.MIN_VALUE
                ? nowNanos
                : toldNanos + settings.resultInterval().toNanos();
    }

    /** When {@link #expire} or {@link #takeDue} has something to do, or {@link TreeProtocol#NEVER}. */
    long nextWakeNanos(Optional<NodeId> towardsSource, long nowNanos) {
        long wake = Math.min(results.nextExpiryNanos(), ownDueNanos(nowNanos));
        wake = expected == null ? wake : Math.min(wake, expected.untilNanos);
        wake = isSource && !isComplete() ? Math.min(wake, silenceDueNanos) : wake;
        wake = extraNanos > 0 ? Math.min(wake, Math.max(nowNanos, sum.nextWakeNanos(towardsSource))) : wake;
        boolean waiting = towardsSource.isPresent() && results.hasNews();
        return waiting ? Math.min(wake, toldDueNanos(nowNanos)) : wake;
    }

    /** What is known here of all members. */
    TransferOutcome outcome() {
        return results.outcome(
                header.id(), header.recipients(), isComplete(), sourceFailure, sum.bytes(Optional.empty()));
    }

    /** Whether a member has found no room among the results; tells it once. */
    boolean takeRefusal() {
        return results.takeRefusal();
    }
}
