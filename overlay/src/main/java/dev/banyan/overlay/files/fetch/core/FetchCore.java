package dev.banyan.overlay.files.fetch.core;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorEffect;
import dev.banyan.overlay.engine.bulk.coordinator.TransferCoordinator;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.protocol.Effects;
import dev.banyan.tree.protocol.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The pure state machine of one node's shared downloads. It tracks, by cache key, the content that is arriving at the node, or is
 * complete and still offered to the group. Each input method returns its effects, in order. Times are monotonic.
 */
public final class FetchCore {
    /** The maximum number of incomplete files that clients wait for. */
    private static final int INCOMPLETE_MAX = 256;
    /** How long to wait for a member to offer content that this node must not download from the origin. */
    private static final Duration GROUP_ONLY_TIMEOUT = Duration.ofSeconds(2);

    /** How long a file's segments are rejected after a failed digest check. Long, since a client might retry late. */
    private static final Duration WRONG_SEGMENTS_REJECTION_TTL = Duration.ofHours(1);

    /** This node's role in a transfer of downloaded content. */
    public enum Role {
        /** It downloads the content from the origin. */
        DOWNLOAD,
        /** It receives the content from the group. */
        RECEIVE,
        /** It stores nothing: it sends its cached copy, or only relays. */
        PASS_ON
    }

    /** Why a request cannot use the group now, and what its client does instead. */
    public record Rejection(String reason, Fallback fallback) {}

    /** The state of one cache key. It can exist before, and without, the key's entry in the cache. */
    private static final class Entry {
        final long bytes;
        /** The URL that this node would download from; null while no client allows a download. */
        @Nullable
        String originUrl;
        /** Whether a client has requested it. Only requested content counts towards {@link #INCOMPLETE_MAX}. */
        boolean requested;
        /** Whether a preload waits for this node's download. */
        boolean preloadWaiting;
        /** The lease epoch of this node's download; 0 if none runs. */
        long leaseEpoch;
        /** The transfer that writes the content here. */
        @Nullable
        TransferId transfer;
        /** The transfers that have started and not closed, and so might still rename their copy into the cache. */
        final List<TransferId> openTransfers = new ArrayList<>();
        /** Whether all of the content is here and verified. */
        boolean complete;
        /** Whether it has also been renamed into the cache. */
        boolean cached;
        /** Whether the answer to the root's cache lookup waits for that rename. */
        boolean lookupPending;
        /** When and why the request fails unless a transfer starts. Set only while {@link #originUrl} is null. */
        @Nullable
        Deadline deadline;

        Entry(long bytes) {
            this.bytes = bytes;
        }
    }

    private record Deadline(long atNanos, String reason) {}

    private final NodeId self;
    private final TreeMap<String, Entry> entries = new TreeMap<>();
    private final Rejections rejections = new Rejections();
    private final Effects<FetchEffect> effects = new Effects<>();

    public FetchCore(NodeId self) {
        this.self = self;
    }

    // ---- clients

    /** Whether the content has entered the cache. If so, a client that did not find it there must look again. */
    public boolean isCached(String key) {
        Entry entry = entries.get(key);
        return entry != null && entry.cached;
    }

    /** Returns why the request must not be passed to {@link #request}; empty if it is acceptable. */
    public Optional<Rejection> findRejection(long nowNanos, FetchRequest request) {
        Entry entry = entries.get(request.key());
        if (entry != null && entry.bytes != request.bytes()) {
            return Optional.of(new Rejection(lengthMismatchMessage(request.bytes(), entry.bytes), Fallback.BYPASS));
        }
        if (entry == null
                && entries.values().stream()
                                .filter(known -> known.requested && !known.complete)
                                .count()
                        >= INCOMPLETE_MAX) {
            return Optional.of(
                    new Rejection("this node is already downloading " + INCOMPLETE_MAX + " files", Fallback.BYPASS));
        }
        return rejections.find(request, nowNanos);
    }

    private static String lengthMismatchMessage(long expected, long found) {
        return "the origin reports " + expected + " bytes, and the group's copy has " + found;
    }

    /** A client starts to wait for content. */
    public List<FetchEffect> request(long nowNanos, FetchRequest request) {
        String key = request.key();
        Entry entry = entries.computeIfAbsent(key, _ -> new Entry(request.bytes()));
        entry.requested = true;
        if (entry.complete) {
            return effects.take();
        }
        if (request.mode() == FetchRequest.Mode.GROUP_ONLY) {
            tellCoordinator((coordinator, now) -> coordinator.want(now, key, false));
            setTransferDeadline(
                    entry,
                    "no member has it in its cache, and the request does not allow a download from the origin",
                    nowNanos);
            return effects.take();
        }
        entry.originUrl = entry.originUrl == null ? request.origin() : entry.originUrl;
        entry.deadline = null;
        entry.preloadWaiting |= request.mode() == FetchRequest.Mode.PRELOAD;
        boolean preloadWaiting = entry.preloadWaiting;
        tellCoordinator((coordinator, now) ->
                preloadWaiting ? coordinator.preload(now, key) : coordinator.want(now, key, true));
        return effects.take();
    }

    private void setTransferDeadline(Entry entry, String timeoutReason, long nowNanos) {
        if (entry.originUrl == null && entry.transfer == null && entry.deadline == null) {
            entry.deadline = new Deadline(nowNanos + GROUP_ONLY_TIMEOUT.toNanos(), timeoutReason);
            effects.add(new FetchEffect.Wake(GROUP_ONLY_TIMEOUT.toNanos()));
        }
    }

    /** The delay of a {@link FetchEffect.Wake} has passed. */
    public List<FetchEffect> tick(long nowNanos) {
        new TreeMap<>(entries).forEach((key, entry) -> {
            Deadline deadline = entry.deadline;
            if (deadline != null && nowNanos - deadline.atNanos() >= 0) {
                failAndUnwant(key, deadline.reason(), Fallback.NONE);
            }
        });
        return effects.take();
    }

    /** An operator ends this node's download. For a short time, clients that retry are rejected with the reason. */
    public List<FetchEffect> cancel(long nowNanos, TransferHeader header, String reason) {
        if (entryOfOwnDownload(header) != null) {
            rejections.add(keyOf(header), Optional.empty(), new Rejection(reason, Fallback.NONE), nowNanos);
            tellCoordinator((coordinator, now) -> coordinator.end(now, header.id(), reason));
        }
        return effects.take();
    }

    /** This node has left the group. */
    public List<FetchEffect> close(String reason) {
        List.copyOf(entries.keySet()).forEach(key -> failAndForget(key, reason, Fallback.NONE));
        return effects.take();
    }

    // ---- the cache

    /** Answers the root's cache lookup. If the content is about to be renamed into the cache, the answer waits. */
    public List<FetchEffect> onCacheLookup(String key, boolean found) {
        Entry entry = entries.get(key);
        if (entry == null || !entry.complete || entry.bytes == 0) {
            // A failed download of unsized content is recorded with length 0, so rely on the result from the cache.
            answerLookup(key, found && (entry == null || entry.complete));
        } else if (found || entry.cached) {
            answerLookup(key, true);
        } else {
            entry.lookupPending = true;
        }
        return effects.take();
    }

    private void answerPendingLookup(String key, Entry entry, boolean found) {
        if (entry.lookupPending) {
            entry.lookupPending = false;
            answerLookup(key, found);
        }
    }

    private void answerLookup(String key, boolean found) {
        tellCoordinator((coordinator, now) -> coordinator.cacheSearched(now, key, found));
    }

    /** Complete content was evicted, so members must not take it from here. */
    public List<FetchEffect> onEvicted(String key) {
        Entry entry = entries.get(key);
        return entry == null || entry.complete ? onDamaged(key) : effects.take();
    }

    /** The node's copy, complete or not, is damaged, removed or withdrawn. Its readers request the content again. */
    public List<FetchEffect> onDamaged(String key) {
        failAndUnwant(key, "the cached copy is damaged or was removed", Fallback.REJOIN);
        tellCoordinator((coordinator, now) -> coordinator.contentEvicted(now, key));
        return effects.take();
    }

    // ---- the group

    /** The group has chosen this node to supply the content. */
    public List<FetchEffect> onLeaseGranted(String key, long leaseEpoch) {
        Entry entry = entries.get(key);
        if (entry == null || !mayDownload(key)) {
            effects.add(new FetchEffect.ServeCached(key, leaseEpoch));
        } else {
            stopDownload(key, entry);
            entry.leaseEpoch = leaseEpoch;
            effects.add(new FetchEffect.StartDownload(key, leaseEpoch, entry.preloadWaiting));
            entry.preloadWaiting = false;
        }
        return effects.take();
    }

    /** Whether the content is incomplete, and a client has allowed this node to request it from the origin. */
    public boolean mayDownload(String key) {
        Entry entry = entries.get(key);
        return entry != null && entry.originUrl != null && !entry.complete;
    }

    public boolean isOwnDownload(TransferHeader header) {
        return entryOfOwnDownload(header) != null;
    }

    private @Nullable Entry entryOfOwnDownload(TransferHeader header) {
        Entry entry = entries.get(keyOf(header));
        boolean isOwn = header.source().equals(self);
        return entry != null && isOwn && entry.leaseEpoch == fetchOf(header).grant() ? entry : null;
    }

    /**
     * A transfer starts at this node; {@link #roleIn} then says what the node does in it.
     *
     * @param mayStore whether the cache accepts content of this length that no client has requested
     */
    public List<FetchEffect> onTransferStarted(TransferHeader header, boolean mayStore) {
        String key = keyOf(header);
        boolean isOwn = header.source().equals(self);
        Entry entry = entries.get(key);
        if (entry == null && mayStore && !isOwn) {
            entry = new Entry(header.fileBytes());
            entries.put(key, entry);
        }
        if (entry != null && entry.bytes != header.fileBytes()) {
            failAndUnwant(key, lengthMismatchMessage(entry.bytes, header.fileBytes()), Fallback.BYPASS);
        } else if (entry != null && (!isOwn || isOwnDownload(header))) {
            entry.transfer = header.id();
            entry.openTransfers.add(header.id());
            entry.deadline = null;
        }
        return effects.take();
    }

    /** Returns this node's role in a transfer that has {@linkplain #onTransferStarted started}. */
    public Role roleIn(TransferHeader header) {
        if (entryWrittenBy(header) == null) {
            return Role.PASS_ON;
        }
        return header.source().equals(self) ? Role.DOWNLOAD : Role.RECEIVE;
    }

    /** The entry that the transfer writes; null if there is none, as after a newer transfer has taken over. */
    private @Nullable Entry entryWrittenBy(TransferHeader header) {
        Entry entry = entries.get(keyOf(header));
        return entry != null && header.id().equals(entry.transfer) ? entry : null;
    }

    /** This node's download has received data up to this offset, or is waiting for an origin that has not failed. */
    public List<FetchEffect> onDownloadHeartbeat(TransferHeader header, long offset) {
        if (isOwnDownload(header)) {
            tellCoordinator((coordinator, now) -> coordinator.downloadProgressed(now, keyOf(header), offset));
        }
        return effects.take();
    }

    /** This node's download has failed for good. Another member that wants the content takes over. */
    public List<FetchEffect> onDownloadFailed(
            long nowNanos, TransferHeader header, DownloadFailure failure, String reason) {
        Entry entry = entryOfOwnDownload(header);
        if (entry == null) {
            return effects.take();
        }
        if (failure == DownloadFailure.WRONG_CONTENT) {
            String advice = "; the origin is not asked again for " + Rejections.DEFAULT_TTL.toSeconds() + "s";
            Rejection rejection = new Rejection(reason + advice, Fallback.NONE);
            rejections.add(keyOf(header), Optional.ofNullable(entry.originUrl), rejection, nowNanos);
        }
        Fallback fallback = switch (failure) {
            case WRONG_CONTENT, WRONG_AFTER_RESUMING -> Fallback.RETRY_ONCE;
            // The download used one client's credentials and this node's disk; the other clients may succeed without
            // either.
            case REJECTED, CACHE -> Fallback.BYPASS;
            case OUTAGE -> Fallback.NONE;
        };
        if (fallback == Fallback.RETRY_ONCE) {
            tellCoordinator((coordinator, now) -> coordinator.markWrongContent(now, header.id()));
        }
        failAndUnwant(keyOf(header), reason, fallback);
        return effects.take();
    }

    /** The coordinator has refused the transfer of this node's download. */
    public List<FetchEffect> onDownloadRefused(TransferHeader header, String reason) {
        Entry entry = entryOfOwnDownload(header);
        if (entry != null && entry.transfer != null) {
            // Another member's transfer has started meanwhile.
            stopDownload(keyOf(header), entry);
        } else if (entry != null) {
            failAndUnwant(keyOf(header), reason, Fallback.REJOIN);
        }
        return effects.take();
    }

    /** The group supplied content that does not match the digest in its key. The group would do so again, so clients go to the origin for a while. */
    public List<FetchEffect> onWrongContent(long nowNanos, String key, String reason) {
        rejections.add(key, Optional.empty(), new Rejection(reason, Fallback.BYPASS), nowNanos);
        failAndUnwant(key, reason, Fallback.BYPASS);
        return effects.take();
    }

    /**
     * A file read in segments did not match its digest. Members may still offer the wrong segment, so clients bypass
     * the group for a while: requests for the first segment are rejected.
     */
    public List<FetchEffect> onWrongSegments(long nowNanos, String firstSegmentKey) {
        rejections.addUntil(
                firstSegmentKey,
                Optional.empty(),
                new Rejection("its segments recently failed the digest check", Fallback.BYPASS),
                nowNanos + WRONG_SEGMENTS_REJECTION_TTL.toNanos());
        return effects.take();
    }

    /** All of the content is here and verified; it is about to be renamed into the cache. */
    public List<FetchEffect> onContentVerified(String key) {
        Entry entry = entries.get(key);
        if (entry != null) {
            entry.complete = true;
            entry.deadline = null;
            if (entry.transfer == null) {
                tellCoordinator((coordinator, now) -> coordinator.unwant(now, key));
                forgetUnlessRenamePending(key, entry);
            }
        }
        return effects.take();
    }

    /** The state of this node in a transfer has changed. */
    public List<FetchEffect> onMemberStateChanged(TransferHeader header, MemberState state) {
        String key = keyOf(header);
        Entry entry = entryWrittenBy(header);
        boolean isOwn = header.source().equals(self);
        if (entry != null && state instanceof MemberState.Verified) {
            entry.complete = true;
            entry.cached = true;
            tellCoordinator((coordinator, now) ->
                    isOwn ? coordinator.downloadCompleted(now, key) : coordinator.unwant(now, key));
            answerPendingLookup(key, entry, true);
        } else if (entry != null && state instanceof MemberState.Failed failed) {
            failAndUnwant(key, failed.reason(), Fallback.BYPASS);
        }
        return effects.take();
    }

    /** A transfer has ended here. If the content is incomplete, another transfer might deliver the rest. */
    public List<FetchEffect> onTransferEnded(long nowNanos, TransferHeader header, CoordinatorEffect.End end) {
        String key = keyOf(header);
        Entry entry = entryWrittenBy(header);
        if (entry == null) {
            return effects.take();
        }
        entry.transfer = null;
        boolean wasDownload = isOwnDownload(header);
        if (wasDownload) {
            stopDownload(key, entry);
        }
        if (entry.complete) {
            tellCoordinator((coordinator, now) -> coordinator.unwant(now, key));
            forgetUnlessRenamePending(key, entry);
        } else if (end.isWrongContent()) {
            failAndUnwant(key, end.reason(), Fallback.RETRY_ONCE);
        } else if (wasDownload && !end.mayReturn()) {
            failAndUnwant(key, end.reason(), Fallback.NONE);
        } else {
            setTransferDeadline(entry, "the member that had cached it stopped sending: " + end.reason(), nowNanos);
        }
        return effects.take();
    }

    /** A transfer that has {@linkplain #onTransferStarted started} has closed its files, so it has either renamed its copy into the cache or never will. */
    public List<FetchEffect> onTransferClosed(TransferHeader header) {
        Entry entry = entries.get(keyOf(header));
        if (entry != null) {
            entry.openTransfers.remove(header.id());
            if (entry.complete && entry.transfer == null) {
                forgetUnlessRenamePending(keyOf(header), entry);
            }
        }
        return effects.take();
    }

    /** Until the rename, clients miss the content in the cache; only the {@link Entry} prevents a second download. */
    private void forgetUnlessRenamePending(String key, Entry entry) {
        if (entry.cached || entry.openTransfers.isEmpty()) {
            answerPendingLookup(key, entry, true);
            forget(key);
        }
    }

    private void failAndUnwant(String key, String reason, Fallback fallback) {
        if (entries.containsKey(key)) {
            failAndForget(key, reason, fallback);
            tellCoordinator((coordinator, now) -> coordinator.unwant(now, key));
        }
    }

    private void failAndForget(String key, String reason, Fallback fallback) {
        effects.add(new FetchEffect.Fail(key, reason, fallback));
        forget(key);
    }

    private void forget(String key) {
        Entry entry = entries.remove(key);
        if (entry != null) {
            stopDownload(key, entry);
            answerPendingLookup(key, entry, false);
            effects.add(new FetchEffect.Forget(key));
        }
    }

    private void stopDownload(String key, Entry entry) {
        if (entry.leaseEpoch > 0) {
            entry.leaseEpoch = 0;
            effects.add(new FetchEffect.StopDownload(key));
        }
    }

    private void tellCoordinator(TransferCoordinator.Call call) {
        effects.add(new FetchEffect.TellCoordinator(call));
    }

    private static OriginFetch fetchOf(TransferHeader header) {
        return TransferKind.Fetched.of(header).fetch();
    }

    public static String keyOf(TransferHeader header) {
        return fetchOf(header).key();
    }
}
