package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Detects, at the source of a transfer, recipients that cannot connect to any member that has the content. Applies to
 * transfers, except downloads, that address only some members. Such a transfer cannot fall back to links between tree
 * neighbours, because those neighbours may not take part. Without this timeout, the source would wait for such
 * recipients forever.
 *
 * <p>The timer runs while the source has no link to an unfinished recipient and no member's result changes. These
 * conditions also hold while recipients unpack content or search their old files for reusable chunks. When the timer
 * expires, recipients are therefore marked as failed only if there is evidence of a failed connection. The timer runs
 * at the source, because a recipient cannot distinguish a source behind a firewall from a paused one.
 */
final class LinkTimeout {
    /** The timeout is long enough for several connection attempts, and for the replacement of a tree root that has failed. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * The most time that one call adds to the timer. A waiting source calls {@link #advance} every second, so a longer
     * gap means that its process was paused and could not accept links.
     */
    private static final Duration GAP_MAX = Duration.ofSeconds(2);

    private static final MemberState FAILED = new MemberState.Failed("no connection to a member with the content for "
            + TIMEOUT.toSeconds()
            + " s; open the link ports, or correct banyan.link.advertised-host");

    private final long fileBytes;
    private final Set<NodeId> linkedPeers = new TreeSet<>();
    private boolean hasEverHadLink;
    private long waitedNanos;
    private long updatedNanos;

    LinkTimeout(long fileBytes) {
        this.fileBytes = fileBytes;
    }

    void linkOpened(NodeId peer) {
        linkedPeers.add(peer);
        hasEverHadLink = true;
    }

    void linkClosed(NodeId peer) {
        linkedPeers.remove(peer);
    }

    void restart() {
        waitedNanos = 0;
    }

    /** Whether {@code before} is a failure that this timeout has recorded, and {@code entry} is a newer report. */
    static boolean supersedesTimeoutFailure(ResultEntry entry, ResultEntry before) {
        return entry.version() > before.version() && before.state().equals(FAILED);
    }

    /**
     * Advances the timer, or restarts it if the source is not waiting or has a link to an unfinished recipient. Returns
     * whether the timeout has expired.
     *
     * @param isWaiting whether the source has the whole file and is waiting for the results of recipients
     * @param isUnfinishedRecipient whether a peer is an unfinished recipient. Links to other peers are ignored, because they can
     *     stay open after a dry run or a failure
     */
    boolean advance(long nowNanos, boolean isWaiting, Predicate<NodeId> isUnfinishedRecipient) {
        long elapsedNanos = Math.clamp(nowNanos - updatedNanos, 0, GAP_MAX.toNanos());
        waitedNanos =
                isWaiting && linkedPeers.stream().noneMatch(isUnfinishedRecipient) ? waitedNanos + elapsedNanos : 0;
        updatedNanos = nowNanos;
        return waitedNanos >= TIMEOUT.toNanos();
    }

    /**
     * Restarts the expired timeout, and returns the failures to record. If there is evidence that one recipient is cut
     * off (cannot connect to a sender), every recipient that is receiving and still lacks bytes is marked as failed,
     * because the cut-off recipient may be its relay. Otherwise the list is empty. A later report from a recipient
     * supersedes its failure.
     *
     * @param wasSentInline whether the transfer's announcement carried the content, so that the source needs no link
     * @param undialable the members that the source has failed to dial
     */
    List<ResultEntry> expire(TransferOutcome outcome, boolean wasSentInline, Set<NodeId> undialable) {
        restart();
        List<ResultEntry> lacking = outcome.unverified().stream()
                .filter(entry -> entry.state() instanceof MemberState.Receiving receiving
                        && receiving.verifiedBytes() < fileBytes)
                .toList();
        // Relays that are not recipients do not report that they are cut off. It therefore also counts as evidence if
        // the transfer has never had a link or any progress, unless its announcement carried the content.
        boolean neverStarted = !hasEverHadLink
                && outcome.verifiedCount() == 0
                && outcome.unverified().stream()
                        .noneMatch(entry -> entry.state() instanceof MemberState.Receiving receiving
                                && receiving.verifiedBytes() > 0);
        boolean isCutOff = lacking.stream()
                .anyMatch(entry -> (entry.state() instanceof MemberState.Receiving receiving
                                && receiving.cutOff().orElse(false))
                        || (!wasSentInline && (neverStarted || undialable.contains(entry.node()))));
        return isCutOff
                ? lacking.stream()
                        .map(entry -> new ResultEntry(entry.node(), entry.version(), FAILED))
                        .toList()
                : List.of();
    }
}
