package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.tree.protocol.TreeProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The active transfers that a node knows, and the most recently ended ones. Ended transfers are remembered so that a
 * delayed announcement does not restart them.
 */
final class KnownTransfers {
    /** Counts every announced download, because a node tracks it even if it does not receive the content. */
    private static final Quota DOWNLOAD_QUOTA = new Quota(256, "the limit for downloads");

    /**
     * The minimum time before {@link #takeChangedResults} returns the same unfinished transfer again, per {@link #MEMBERS_PER_PAUSE} members of
     * the transfer.
     */
    private static final Duration OUTCOME_PAUSE = Duration.ofMillis(10);

    private static final int MEMBERS_PER_PAUSE = 200;

    /** The size of {@link #offeredKeys}: 128 KiB, with 10 % false positives after 100,000 keys. */
    private static final int OFFERED_KEYS_BITS = 1 << 20;

    private static final int NAME_HASH_BUCKETS = 4096;

    /**
     * A timestamp above this value, about 1,000 years after 1970, can only come from a faulty clock. It is not recorded
     * in {@link #newestForgottenMillis}, because it could make this node refuse all later piped input with a name in the same
     * hash bucket.
     */
    private static final long TIMESTAMP_MILLIS_MAX = 365_000L * 24 * 60 * 60 * 1000;

    /**
     * A limit on concurrent transfers, with its name for messages. Downloads have a separate quota, so that they cannot crowd
     * out sends.
     */
    record Quota(int max, String name) {}

    private final Quota sendQuota;

    private final Neighbourhood neighbourhood;
    private final CoordinatorSettings settings;
    private final TreeMap<TransferId, TransferRecord> active = new TreeMap<>();
    /** The active downloads, oldest first. */
    private final LinkedHashMap<TransferId, TransferRecord> downloads = new LinkedHashMap<>();

    private final TreeMap<String, List<TransferRecord>> downloadsByKey = new TreeMap<>();
    private final LinkedHashMap<TransferId, EndedTransfer> ended = new LinkedHashMap<>();
    private final TreeSet<TransferId> withChangedResults = new TreeSet<>();

    /** A Bloom filter, with one hash function, of the keys of all downloads that were ever announced here. */
    private final BitSet offeredKeys = new BitSet();

    /** The highest timestamp of the files that were evicted from {@link #ended}, by the hash bucket of their name. */
    private final TreeMap<Integer, Long> newestForgottenMillis = new TreeMap<>();

    /** An ended transfer, with its header if it was a single file with a timestamp. */
    private record EndedTransfer(
            TransferMessage.Ended message, Optional<TransferOutcome> outcome, Optional<TransferHeader> file) {}

    KnownTransfers(Neighbourhood neighbourhood, CoordinatorSettings settings) {
        this.neighbourhood = neighbourhood;
        this.settings = settings;
        this.sendQuota = new Quota(settings.transfersMax(), "banyan.bulk.max-transfers");
    }

    /** Returns the record of an active transfer, and marks it dirty; null if the transfer is unknown or has ended. */
    @Nullable
    TransferRecord get(TransferId id) {
        return markedDirty(active.get(id));
    }

    private static @Nullable TransferRecord markedDirty(@Nullable TransferRecord transfer) {
        if (transfer != null) {
            transfer.markDirty();
        }
        return transfer;
    }

    /**
     * Returns all records and marks them dirty, that is, {@linkplain #due due} for an update, because the caller may change them.
     * {@link #get} and {@link #newestDownload} also mark the record that they return.
     */
    Collection<TransferRecord> allForUpdate() {
        markAllDirty();
        return readOnlyView();
    }

    void markAllDirty() {
        active.values().forEach(TransferRecord::markDirty);
    }

    /**
     * Returns the records that are dirty or have reached a deadline. Skipping the others matters because most records
     * may be idle, such as the finished downloads of a container image, which are only kept for later requests.
     */
    List<TransferRecord> due(long nowNanos) {
        List<TransferRecord> due = new ArrayList<>();
        for (TransferRecord transfer : active.values()) {
            if (transfer.dueNanos <= nowNanos) {
                due.add(transfer);
            }
        }
        return due;
    }

    /** Returns all records, for a caller that only reads or ends them. */
    Collection<TransferRecord> readOnlyView() {
        return Collections.unmodifiableCollection(active.values());
    }

    /**
     * Returns an active transfer that supersedes the given one, such as a later send of the same file name by the same
     * source; null if there is none. A later transfer does not count if it omits some recipients of the given transfer
     * and allows the given transfer to continue for those recipients.
     */
    @Nullable
    TransferRecord findSuperseding(TransferHeader header) {
        return active.values().stream()
                .filter(transfer -> transfer.header.supersedes(header))
                .filter(transfer -> !(transfer.sparesEarlier && transfer.header.omitsRecipientsOf(header)))
                .findFirst()
                .orElse(null);
    }

    /** Returns the newest download with this cache key; null if there is none. */
    @Nullable
    TransferRecord newestDownload(String key) {
        TransferRecord newest = null;
        for (TransferRecord transfer : downloadsByKey.getOrDefault(key, List.of())) {
            if (newest == null || transfer.header.supersedes(newest.header)) {
                newest = transfer;
            }
        }
        return markedDirty(newest);
    }

    /** Whether a download with this key may have been announced since this node joined; false positives are possible. */
    boolean mayHaveBeenOffered(String key) {
        return offeredKeys.get(bitOf(key));
    }

    /** Records in {@link #offeredKeys} that some member may have the content and, for a bundle, its parts. */
    void markOffered(String key) {
        offeredKeys.set(bitOf(key));
        Bundle.partKeys(key).forEach(part -> offeredKeys.set(bitOf(part)));
    }

    private static int bitOf(String key) {
        return Math.floorMod(key.hashCode(), OFFERED_KEYS_BITS);
    }

    List<Quota> quotas() {
        return List.of(sendQuota, DOWNLOAD_QUOTA);
    }

    Quota quotaOf(TransferHeader header) {
        return header.isOpen() ? DOWNLOAD_QUOTA : sendQuota;
    }

    int count(Quota quota) {
        return quota.equals(DOWNLOAD_QUOTA) ? downloads.size() : active.size() - downloads.size();
    }

    /**
     * Returns the transfers of a quota in the order in which they are ended to make room: oldest first. Sends are
     * ordered by their timestamps, so that all sources agree on the order. Downloads are ordered by their arrival at
     * this node, so that a new download is not ended before its recipients have joined it.
     */
    List<TransferRecord> oldestFirst(Quota quota) {
        return quota.equals(DOWNLOAD_QUOTA)
                ? List.copyOf(downloads.values())
                : active.values().stream()
                        .filter(transfer -> !transfer.header.isOpen())
                        .sorted(Comparator.comparingLong(
                                transfer -> transfer.header.kind().sentMillis()))
                        .toList();
    }

    /**
     * The reason to reject another transfer; empty if its quota has room. An urgent transfer (see {@link
     * TransferHeader#bandwidthWeight}) is accepted even if the quota is full, as long as urgent transfers use less than
     * a quarter of it. Other transfers therefore cannot lock them out.
     *
     * <p>The sends of other members may use twice the quota. Sources with queued sends take the same free places
     * at the same moment; if they rejected each other's sends, these would fill the quota and never finish.
     */
    Optional<String> quotaRejection(TransferHeader header) {
        Quota quota = quotaOf(header);
        int max = header.isOpen() || header.source().equals(neighbourhood.self) ? quota.max() : 2 * quota.max();
        int activeCount = count(quota);
        Predicate<TransferHeader> isUrgent =
                other -> other.bandwidthWeight() > 1 && quotaOf(other).equals(quota);
        return activeCount < max
                        || (isUrgent.test(header)
                                && active.values().stream()
                                                .filter(other -> isUrgent.test(other.header))
                                                .count()
                                        < max / 4)
                ? Optional.empty()
                : Optional.of("this node already has " + activeCount + " concurrent transfers (" + quota.name() + ")");
    }

    TransferRecord add(TransferHeader header, TransferLimit limit) {
        TransferId id = header.id();
        TransferRecord transfer =
                new TransferRecord(neighbourhood, header, limit, settings, () -> withChangedResults.add(id));
        active.put(id, transfer);
        header.kind().cacheKey().ifPresent(key -> {
            downloads.put(id, transfer);
            markOffered(key);
            downloadsByKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(transfer);
        });
        return transfer;
    }

    /** Returns the message that ended a transfer; null if none is remembered. */
    TransferMessage.@Nullable Ended endMessage(TransferId id) {
        EndedTransfer past = ended.get(id);
        return past == null ? null : past.message();
    }

    /** Records the end of a transfer, even an unknown one. Returns its record; null if it was not active. */
    @Nullable
    TransferRecord end(TransferMessage.Ended message) {
        Optional<TransferOutcome> outcome = outcome(message.id());
        Optional<TransferHeader> file = Optional.ofNullable(active.get(message.id()))
                .map(transfer -> transfer.header)
                .filter(header -> header.stamp().isKnown() && !header.kind().isDirectory())
                .or(() -> Optional.ofNullable(ended.get(message.id())).flatMap(EndedTransfer::file));
        ended.put(message.id(), new EndedTransfer(message, outcome, file));
        if (ended.size() > settings.endedMax()) {
            EndedTransfer oldest = ended.values().iterator().next();
            ended.remove(oldest.message().id());
            oldest.file()
                    .filter(header -> header.kind().sentMillis() <= TIMESTAMP_MILLIS_MAX)
                    .ifPresent(header -> newestForgottenMillis.merge(
                            bucketOf(header), header.kind().sentMillis(), Math::max));
        }
        TransferRecord download = downloads.remove(message.id());
        if (download != null) {
            downloadsByKey.computeIfPresent(download.header.kind().cacheKey().orElseThrow(), (_, known) -> {
                known.remove(download);
                return known.isEmpty() ? null : known;
            });
        }
        return active.remove(message.id());
    }

    /**
     * Returns an ended transfer that has the same file name as {@code own}, a recipient in common with it, and a later
     * timestamp. Members compare a new transfer only with active transfers, so without this check they would let {@code
     * own} overwrite that later file.
     */
    Optional<TransferHeader> endedLaterThan(TransferHeader own) {
        return ended.values().stream()
                .flatMap(past -> past.file().stream())
                .filter(other -> other.competesWith(own) && other.wasSentAfter(own))
                .findFirst();
    }

    /** Whether {@link #endedLaterThan} might overlook a transfer that was forgotten; false positives are possible. */
    boolean mayHaveForgottenLaterThan(TransferHeader own) {
        return own.stamp().isKnown()
                && newestForgottenMillis.getOrDefault(bucketOf(own), 0L)
                        >= own.kind().sentMillis();
    }

    private static int bucketOf(TransferHeader header) {
        return Math.floorMod(header.fileName().hashCode(), NAME_HASH_BUCKETS);
    }

    void forgetEnd(TransferId id) {
        ended.remove(id);
    }

    /** Returns the outcome so far of a transfer whose source is this node; empty for other and unknown transfers. */
    Optional<TransferOutcome> outcome(TransferId id) {
        TransferRecord transfer = active.get(id);
        if (transfer != null) {
            return transfer.isSource ? Optional.of(transfer.results.outcome()) : Optional.empty();
        }
        EndedTransfer past = ended.get(id);
        return past == null ? Optional.empty() : past.outcome();
    }

    /**
     * Returns the transfers sent by this node, including ended ones, whose results have changed since they were last
     * returned. The caller builds an outcome for each, which takes time in proportion to the number of members. An
     * unfinished transfer with many members is therefore returned less often.
     */
    List<TransferId> takeChangedResults(long nowNanos) {
        if (withChangedResults.isEmpty()) {
            return List.of();
        }
        List<TransferId> ids = new ArrayList<>();
        for (TransferId id : withChangedResults) {
            TransferRecord transfer = active.get(id);
            if (transfer == null || transfer.results.isComplete()) {
                ids.add(id);
            } else if (nowNanos >= transfer.outcomeDueNanos) {
                ids.add(id);
                transfer.outcomeDueNanos =
                        nowNanos + transfer.results.memberCount() / MEMBERS_PER_PAUSE * OUTCOME_PAUSE.toNanos();
            }
        }
        ids.forEach(withChangedResults::remove);
        return List.copyOf(ids);
    }

    /** When {@link #takeChangedResults} will return a transfer that it has held back, or {@link TreeProtocol#NEVER}. */
    long nextResultsDueNanos() {
        long next = TreeProtocol.NEVER;
        for (TransferId id : withChangedResults) {
            TransferRecord transfer = active.get(id);
            next = transfer == null ? next : Math.min(next, transfer.outcomeDueNanos);
        }
        return next;
    }
}
