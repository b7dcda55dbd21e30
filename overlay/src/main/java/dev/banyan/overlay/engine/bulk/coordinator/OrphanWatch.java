package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.Comparator;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Monitors, on the root, the recipients of a transfer whose source is no longer in the group. The transfer continues
 * while the recipients make progress by relaying chunks to each other. They may stall because the source was their only
 * connection to each other. The root then makes a plan in which a recipient, the stand-in, acts as the source. This is
 * normally the recipient with the most bytes.
 *
 * <p>A supply (a requested transfer of a stored directory version) is ended if it stays stalled, so that another member that
 * stores the version can start a new supply.
 */
final class OrphanWatch {
    /**
     * Time without progress is measured in <em>stall periods</em>. Each lasts this many progress intervals, plus
     * {@link ResultReports#extraReportDelayNanos}.
     */
    private static final int STALL_INTERVALS = 2;

    /**
     * The number of stall periods after which a supply is abandoned even if it has a stand-in. A supply is never
     * abandoned if a recipient has a complete copy.
     */
    private static final int STAND_IN_STALLS = 3;

    private final TransferHeader header;
    private final ResultReports results;
    private final long intervalNanos;
    private final long orphanKeepNanos;

    /**
     * The recipients whose progress keeps the transfer alive: those that reported within {@code orphan-keep} after the
     * loss of the source. Recipients that join later only copy the same incomplete content, so counting their progress
     * could prolong the transfer forever. Once any recipient has the whole file, all recipients count. In a supply,
     * this set is never used.
     */
    private final Set<NodeId> countedRecipients = new TreeSet<>();

    private final long countsNewRecipientsUntilNanos;

    private Optional<NodeId> standIn = Optional.empty();
    private long nextCheckNanos;
    private long progressBytes = -1;
    private long lastProgressNanos;
    private boolean abandoned;

    OrphanWatch(TransferHeader header, ResultReports results, CoordinatorSettings settings, long nowNanos) {
        this.header = header;
        this.results = results;
        this.intervalNanos = settings.progressInterval().toNanos();
        this.orphanKeepNanos = settings.orphanKeep().toNanos();
        this.countsNewRecipientsUntilNanos = nowNanos + orphanKeepNanos;
        this.nextCheckNanos = nowNanos;
        this.lastProgressNanos = nowNanos;
    }

    /**
     * Evaluates the recipients' progress reports if a check is due. The cost is proportional to the number of
     * recipients.
     *
     * @param sourceGone false while the source may still be attaching to a new root
     * @param canRelay whether a member is in the group and may upload
     */
    void check(long nowNanos, boolean sourceGone, Predicate<NodeId> canRelay) {
        if (nowNanos < nextWakeNanos()) {
            return;
        }
        nextCheckNanos = nowNanos + intervalNanos;
        SortedMap<NodeId, Long> bytesByMember = results.verifiedBytesByMember();
        LongSummaryStatistics bytes =
                bytesByMember.values().stream().mapToLong(Long::longValue).summaryStatistics();
        // For a supply of which no recipient has a complete copy, only the recipient with the most bytes counts. If
        // that recipient is stuck, waiting for slower ones would only delay the switch to another holder.
        boolean isIncompleteSupply = header.kind().isSupply() && bytes.getMax() < header.fileBytes();
        if (nowNanos < countsNewRecipientsUntilNanos) {
            countedRecipients.addAll(bytesByMember.keySet());
        }
        long progress = isIncompleteSupply
                ? bytes.getMax()
                : countedRecipients.stream()
                        .mapToLong(member -> bytesByMember.getOrDefault(member, 0L))
                        .sum();
        progress = bytes.getMax() == header.fileBytes() ? bytes.getSum() : progress;
        if (progress > progressBytes) {
            lastProgressNanos = nowNanos;
        }
        progressBytes = progress;
        long stallPeriods =
                (nowNanos - lastProgressNanos) / (STALL_INTERVALS * intervalNanos + results.extraReportDelayNanos());
        if (!sourceGone || stallPeriods == 0) {
            return;
        }
        Optional<NodeId> nextStandIn =
                bytesByMember.size() > 1 ? chooseStandIn(bytesByMember, canRelay) : Optional.empty();
        if (nextStandIn.isPresent() && !nextStandIn.equals(standIn)) {
            standIn = nextStandIn;
            lastProgressNanos = nowNanos;
        } else {
            abandoned = isIncompleteSupply && (nextStandIn.isEmpty() || stallPeriods >= STAND_IN_STALLS);
        }
    }

    /**
     * Chooses the stand-in: a member with the whole file, else the current stand-in, else the member with the most
     * bytes. The current stand-in is kept where possible, because a change loses the chunks in flight. A member with
     * the whole file takes precedence because it opens no connections itself, so the other members connect to it only if the plan
     * makes it the source.
     */
    private Optional<NodeId> chooseStandIn(SortedMap<NodeId, Long> bytesByMember, Predicate<NodeId> canRelay) {
        Predicate<NodeId> isComplete = member -> bytesByMember.getOrDefault(member, 0L) == header.fileBytes();
        return bytesByMember.keySet().stream()
                .filter(canRelay)
                .max(Comparator.comparing(isComplete::test)
                        .thenComparing(member -> standIn.equals(Optional.of(member)))
                        .thenComparing(member -> bytesByMember.getOrDefault(member, 0L)));
    }

    /** The recipient that takes the place of the source in plans; empty before the first stall. */
    Optional<NodeId> standIn() {
        return standIn;
    }

    /** Whether this is a supply that must end, so that its recipients turn to another holder. */
    boolean isAbandoned() {
        return abandoned;
    }

    /**
     * The time until which unfinished recipients keep the transfer alive; {@link Long#MIN_VALUE} if there are none, or
     * no recipient has any content.
     */
    long activeUntilNanos() {
        return results.hasUnsettled() && progressBytes > 0 ? lastProgressNanos + orphanKeepNanos : Long.MIN_VALUE;
    }

    long nextWakeNanos() {
        return results.hasUnsettled() ? nextCheckNanos : TreeProtocol.NEVER;
    }
}
