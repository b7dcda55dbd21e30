package dev.banyan.overlay.engine.bulk.coordinator;

import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the one member that downloads some content from its origin server for the group. That member holds the content's
 * <em>lease</em>. Successive leases have increasing epochs, which the code calls {@code grant}.
 *
 * <p>A member that needs content and knows of no download that makes progress sends a claim up the tree. It repeats the
 * claim while it waits. For each key, a member forwards the claims of only the first claimant, so that the root is not
 * flooded. The root grants the lease to a member that has cached the content (a holder; see {@link CacheLookup}), or else to one
 * claimant. The leaseholder announces a transfer of the content (an offer), from which the other members receive it.
 *
 * <p>An incomplete download that reports no progress for {@link #STALL_TIMEOUT} loses its lease. The next claimant gets the
 * lease and resumes from its own partial copy. A member that has lost its parent grants leases for its subtree, when
 * {@link LeaseAuthority} permits it. A leaseholder that is merely slow offers its lease to a recipient ({@link
 * LeaseHandovers}).
 *
 * <p>A lease to download a {@link Bundle} covers its parts, so it is granted only if no member has, claims or downloads any of
 * them. While that lease lasts, claims for a part wait.
 *
 * <p>On busy machines the tree can fall apart for seconds, so that progress reports do not reach the root. Granting
 * another lease would then end a working download and add to the load. A root therefore waits longer for reports while
 * its tree is being repaired. A root that is short of CPU time waits longer too, because the reports may be in its own
 * queues.
 */
final class FetchLeases {
    /**
     * The time without progress after which a download loses its lease. This timeout matters only for a member that
     * hangs, because the root detects a dead member much sooner. It is long because members on a busy machine are
     * silent for seconds, and a second download would add to the load. {@link CacheLookup} also uses it as the timeout
     * for responses.
     */
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(6);
    /**
     * If an offer of the content exists, a member sends a claim only after it has received no data for this long. The
     * claim alone does not end the current lease: see {@link #STALL_TIMEOUT} and {@link #SLOW_OFFER_TIMEOUT}. Also the
     * minimum time between probes of the origin, and the delay before a former leaseholder joins its successor's
     * transfer.
     */
    private static final Duration CLAIM_DELAY = Duration.ofSeconds(2);

    /** The interval at which claims and progress reports are repeated. */
    private static final Duration REPEAT_INTERVAL = Duration.ofMillis(250);
    /**
     * How long a claimant must wait for a lease of its own if an existing offer is likely to deliver the content
     * ({@link #isOfferLikelyToDeliver}). The wait is long because slow links leave members without data for seconds, and the
     * transfer under a new lease ends the existing transfer for all its recipients.
     */
    private static final Duration SLOW_OFFER_TIMEOUT = Duration.ofSeconds(14);
    /**
     * The timeout that replaces {@link #STALL_TIMEOUT} and {@link #SLOW_OFFER_TIMEOUT} while the root is short of CPU time, during a
     * repair of the tree, and for {@link #STALL_TIMEOUT} after a repair. The root must not simply wait until all
     * repairs have ended, because some part of a large tree is always being repaired.
     */
    private static final Duration EXTENDED_TIMEOUT = Duration.ofSeconds(20);

    /** How long a download is remembered after its last progress report. */
    private static final Duration RETENTION = Duration.ofMinutes(1);
    /**
     * The maximum number of keys with a pending claim. Also the number of remembered downloads at which this node stops
     * recording progress reports for further keys.
     */
    private static final int KEYS_MAX = 1000;

    /**
     * The maximum number of consecutive leases granted to cache holders on behalf of one claimant. The claimant then
     * gets the lease itself, so that a holder whose offers always fail cannot keep the claimant from using the origin
     * server. If the holder of the latest lease has not reported the content as complete, the limit is one lease instead.
     */
    static final int HOLDER_LEASES_MAX = 4;

    /** Like {@link #HOLDER_LEASES_MAX}, for all claimants of a key together. */
    private static final int HOLDER_LEASES_PER_KEY_MAX = 256;

    private static final long NEVER_YET = Long.MIN_VALUE / 2;

    /** The demand of this node's clients for one key. */
    private static final class LocalDemand {
        /** When the content last made progress; initially when the first client requested it. */
        long progressNanos;
        /** When this node last sent a claim or a progress report. */
        long sentNanos = NEVER_YET;
        /** The epoch of this node's lease; 0 if it has none. */
        long grant;
        /** The epoch of the last lease that this node gave up because it stalled; 0 if there is none. */
        long stalledGrant;
        /** Whether this node may be chosen to download the content. */
        boolean mayFetch;
        /** Whether this is a preload: this node's download also goes to members that have not requested it. */
        boolean preloads;
        /** When this node was last busy with its own download, a patch, or a probe of the origin. */
        long ownActivityNanos = NEVER_YET;
        /** The earliest time to join another member's transfer. */
        long joinNanos = NEVER_YET;

        /** Present if a client has proved its right to read the content; see {@link TransferCoordinator#authorize}. */
        Optional<Boolean> authorized = Optional.empty();

        LocalDemand(long nowNanos) {
            progressNanos = nowNanos;
        }
    }

    /**
     * A pending claim.
     *
     * @param via the child that forwarded the claim; null if this node is the claimant
     * @param sinceNanos when the member first made the claim that it is repeating
     */
    private record Claim(
            TransferMessage.ClaimFetch message, @Nullable NodeId via, long sinceNanos, long receivedNanos) {
        NodeId member() {
            return message.member();
        }
    }

    /**
     * A leased download.
     *
     * @param complete whether the leaseholder has reported the download as complete, or has returned the lease
     * @param holderLeases one entry for each of the latest consecutive leases that went to cache holders: the claimant
     *     on whose behalf that lease was granted
     */
    private record LeasedDownload(
            NodeId member, long grant, boolean complete, List<NodeId> holderLeases, long receivedNanos) {
        /** Whether so many leases have gone to cache holders that the claimant should get the next one itself. */
        boolean haveHoldersFailed(NodeId claimant) {
            return holderLeases.size() >= (complete ? HOLDER_LEASES_PER_KEY_MAX : 1)
                    || Collections.frequency(holderLeases, claimant) >= HOLDER_LEASES_MAX;
        }
    }

    final CacheLookup cacheLookup;

    private final Neighbourhood neighbourhood;
    private final KnownTransfers transfers;
    private final TransferLifecycle lifecycle;
    private final Planning planning;
    private final MemberTracker roster;
    private final Consumer<CoordinatorEffect> effects;
    private final LeaseAuthority authority;
    private final GroupView group;
    private final LeaseHandovers handovers;

    private final TreeMap<String, LocalDemand> demands = new TreeMap<>();
    private final TreeMap<String, Claim> claims = new TreeMap<>();
    private final TreeMap<String, LeasedDownload> downloads = new TreeMap<>();
    /** Maps the key of each part to the key of its leased bundle, for as long as {@link #downloads} has that bundle. */
    private final TreeMap<String, String> bundleOfPart = new TreeMap<>();

    private long lastExpiryCheckNanos = NEVER_YET;

    FetchLeases(
            Neighbourhood neighbourhood,
            CoordinatorSettings settings,
            KnownTransfers transfers,
            TransferLifecycle lifecycle,
            Planning planning,
            MemberTracker roster,
            GroupView group,
            LeaseHandovers handovers,
            Consumer<CoordinatorEffect> effects) {
        this.group = group;
        this.handovers = handovers;
        this.neighbourhood = neighbourhood;
        this.transfers = transfers;
        this.lifecycle = lifecycle;
        this.planning = planning;
        this.roster = roster;
        this.effects = effects;
        this.cacheLookup = new CacheLookup(neighbourhood, effects);
        this.authority = new LeaseAuthority(neighbourhood, roster, settings.lostPatience());
    }

    // ---- Local demand

    /** Registers local demand for the content. With {@code mayFetch}, this node may be chosen to download it. */
    void want(String key, boolean mayFetch, long nowNanos) {
        registerDemand(key, nowNanos).mayFetch |= mayFetch;
    }

    void authorize(String key, long nowNanos) {
        registerDemand(key, nowNanos).authorized = Optional.of(true);
    }

    /** Returns the key's demand, creating it if necessary. Also retries a transfer that failed on this node. */
    private LocalDemand registerDemand(String key, long nowNanos) {
        TransferRecord offer = transfers.newestDownload(key);
        if (offer != null && !offer.isSource && offer.results.hasFailedLocally()) {
            // This node has failed to store the content and now only relays it. Leave the transfer, so that the next
            // call of update() joins it again and retries.
            lifecycle.leaveDownload(offer);
        }
        return demands.computeIfAbsent(OriginFetch.requireKey(key), _ -> new LocalDemand(nowNanos));
    }

    void preload(String key, long nowNanos) {
        LocalDemand demand = registerDemand(key, nowNanos);
        demand.mayFetch = true;
        demand.preloads = true;
    }

    /** Removes the local demand, because no client waits for the content any longer or the content is complete. */
    void forget(String key) {
        demands.remove(key);
    }

    /** Reports to the root that this node has completed its download and now serves the content to the group. */
    void downloadCompleted(String key, long nowNanos) {
        LocalDemand demand = demands.remove(key);
        TransferRecord offer = transfers.newestDownload(key);
        long grant = Math.max(demand == null ? 0 : demand.grant, offer != null && offer.isSource ? epochOf(offer) : 0);
        if (grant > 0) {
            handovers.recordDownloadPosition(key, grant, 0);
            onProgressReport(new TransferMessage.FetchProgressed(key, neighbourhood.self, grant, true), nowNanos);
        }
    }

    /**
     * Gives back a lease that this node cannot use, unless a local client still wants the content. To return the lease,
     * this node reports the download as complete. The root treats a complete download without an offer as withdrawn,
     * and so can grant another lease without waiting for {@link #STALL_TIMEOUT}.
     */
    void returnLease(String key, long grant, long nowNanos) {
        if (!demands.containsKey(key)) {
            onProgressReport(new TransferMessage.FetchProgressed(key, neighbourhood.self, grant, true), nowNanos);
        }
    }

    /**
     * Records that the content has made progress, which restarts the {@link #STALL_TIMEOUT} and {@link #CLAIM_DELAY} timeouts on this
     * node. Called when this node's state in the content's transfer changes, as when data has arrived from the group.
     */
    void progressSeen(String key, long nowNanos) {
        LocalDemand demand = demands.get(key);
        if (demand != null) {
            demand.progressNanos = nowNanos;
        }
    }

    /**
     * Like {@link #progressSeen}, for this node's own download, even before its first byte, or a patch that it awaits.
     *
     * @param downloadedBytes the position of the download; 0 if there is none or it is unknown
     */
    void ownProgressSeen(String key, long downloadedBytes, long nowNanos) {
        LocalDemand demand = demands.get(key);
        if (demand != null) {
            demand.progressNanos = nowNanos;
            demand.ownActivityNanos = nowNanos;
            if (downloadedBytes > 0 && demand.grant > 0) {
                handovers.recordDownloadPosition(key, demand.grant, downloadedBytes);
            }
        }
    }

    void update(long nowNanos) {
        authority.update(nowNanos);
        cacheLookup.update(nowNanos).forEach(result -> onLookupResult(result, nowNanos));
        demands.forEach((key, demand) -> update(key, demand, nowNanos));
        claims.values().removeIf(claim -> isStale(claim, nowNanos));
        if (nowNanos - lastExpiryCheckNanos >= REPEAT_INTERVAL.toNanos()) {
            lastExpiryCheckNanos = nowNanos;
            downloads.values().removeIf(download -> nowNanos - download.receivedNanos() >= RETENTION.toNanos());
            bundleOfPart.values().removeIf(bundle -> !downloads.containsKey(bundle));
        }
    }

    /** Reports progress while this node holds the lease. Otherwise joins the content's transfer, or claims a lease. */
    private void update(String key, LocalDemand demand, long nowNanos) {
        TransferRecord offer = transfers.newestDownload(key);
        boolean isOwnOffer = offer != null && offer.isSource;
        if (demand.grant > 0 && !isOwnOffer && isStalled(demand, nowNanos)) {
            // Give up a lease that has made no progress and has no offer.
            demand.stalledGrant = demand.grant;
            demand.grant = 0;
        }
        if (demand.grant > 0 && (offer == null || isOwnOffer || epochOf(offer) < demand.grant)) {
            if (!isStalled(demand, nowNanos) && isRepeatDue(demand, nowNanos)) {
                demand.sentNanos = nowNanos;
                onProgressReport(
                        new TransferMessage.FetchProgressed(key, neighbourhood.self, demand.grant, false), nowNanos);
            }
            return;
        }
        if (demand.grant > 0 && handovers.hasOffered(key, demand.grant)) {
            // This node was slow and has handed its lease over. Delay joining the new leaseholder's transfer, because
            // the first recipient to join relays all stripes, and that should not be a slow node.
            demand.progressNanos = nowNanos;
            demand.joinNanos = nowNanos + CLAIM_DELAY.toNanos();
        }
        demand.grant = 0;
        if (offer != null && !offer.takesPart && nowNanos >= demand.joinNanos) {
            demand.progressNanos = nowNanos;
            lifecycle.joinDownload(offer);
            planning.followAfterJoining(offer, nowNanos);
        }
        if (demand.mayFetch && (offer == null || isStalled(demand, nowNanos)) && isRepeatDue(demand, nowNanos)) {
            demand.sentNanos = nowNanos;
            long stalledGrant = Math.max(demand.stalledGrant, offer == null ? 0 : epochOf(offer));
            onClaim(
                    new TransferMessage.ClaimFetch(
                            key, neighbourhood.self, stalledGrant, demand.preloads, demand.authorized),
                    null,
                    nowNanos);
        }
    }

    private static boolean isStalled(LocalDemand demand, long nowNanos) {
        return nowNanos - demand.progressNanos >= (demand.grant > 0 ? STALL_TIMEOUT : CLAIM_DELAY).toNanos();
    }

    private static boolean isRepeatDue(LocalDemand demand, long nowNanos) {
        return nowNanos - demand.sentNanos >= REPEAT_INTERVAL.toNanos();
    }

    private static long epochOf(TransferRecord offer) {
        return offer.header.kind().leaseEpoch();
    }

    /** Returns the highest lease epoch that this node knows for the key; 0 if there is none. */
    long highestEpoch(String key) {
        TransferRecord offer = transfers.newestDownload(key);
        LeasedDownload download = downloads.get(key);
        return Math.max(offer == null ? 0 : epochOf(offer), download == null ? 0 : download.grant());
    }

    long nextWakeNanos(long nowNanos) {
        long next = cacheLookup.nextWakeNanos(nowNanos);
        for (Map.Entry<String, LocalDemand> entry : demands.entrySet()) {
            LocalDemand demand = entry.getValue();
            boolean stalled = isStalled(demand, nowNanos);
            if (!demand.mayFetch) {
                continue;
            }
            if (demand.grant == 0 && !stalled && transfers.newestDownload(entry.getKey()) != null) {
                next = Math.min(next, demand.progressNanos + CLAIM_DELAY.toNanos());
            } else if (demand.grant == 0 || !stalled || !isSourceOfOffer(entry.getKey())) {
                next = Math.min(next, Math.max(nowNanos, demand.sentNanos + REPEAT_INTERVAL.toNanos()));
            }
        }
        return next;
    }

    private boolean isSourceOfOffer(String key) {
        TransferRecord offer = transfers.newestDownload(key);
        return offer != null && offer.isSource;
    }

    // ---- Claims and leases

    /**
     * Forwards a claim to the parent. A node without a parent decides the claim instead, if {@link LeaseAuthority}
     * permits it. The claim is dropped if another member's claim for the key is pending, or if the key is new and
     * {@link #KEYS_MAX} keys already have a pending claim.
     *
     * @param via the child that forwarded the claim; null if this node is the claimant
     */
    void onClaim(TransferMessage.ClaimFetch claim, @Nullable NodeId via, long nowNanos) {
        Claim pending = claims.get(claim.key());
        boolean isRepeated = pending != null && pending.member().equals(claim.member());
        boolean isStale = pending == null || isStale(pending, nowNanos);
        boolean isFull = pending == null && claims.size() >= KEYS_MAX;
        if (isFull || (!isRepeated && !isStale)) {
            return;
        }
        long since = pending == null || isStale || !isRepeated ? nowNanos : pending.sinceNanos();
        claims.put(claim.key(), new Claim(claim, via, since, nowNanos));
        if (neighbourhood.hasParent()) {
            neighbourhood.sendToParent(claim);
        } else if (mayDecide(claim.key(), since, nowNanos)) {
            decide(claim, nowNanos - since, nowNanos);
        }
    }

    private boolean mayDecide(String key, long claimedSinceNanos, long nowNanos) {
        boolean isNewContent = !downloads.containsKey(key) && !transfers.mayHaveBeenOffered(key);
        return authority.mayDecide(isNewContent, claimedSinceNanos, nowNanos);
    }

    /**
     * Whether a timeout has expired. {@link #EXTENDED_TIMEOUT} replaces the usual timeout during and shortly after a repair
     * of the tree, and while this node is short of CPU time.
     */
    private boolean hasTimedOut(long waitedNanos, Duration usualTimeout, long nowNanos) {
        boolean isSettled =
                !neighbourhood.isCpuStarved && nowNanos >= roster.lastRepairNanos() + STALL_TIMEOUT.toNanos();
        return waitedNanos >= (isSettled ? usualTimeout : EXTENDED_TIMEOUT).toNanos();
    }

    private boolean isSilent(LeasedDownload download, long nowNanos) {
        return hasTimedOut(nowNanos - download.receivedNanos(), STALL_TIMEOUT, nowNanos);
    }

    /** Whether the claim has expired; a member that still waits would have repeated it. */
    private static boolean isStale(Claim claim, long nowNanos) {
        return nowNanos - claim.receivedNanos() >= 3 * REPEAT_INTERVAL.toNanos();
    }

    /** Grants a lease, starts a cache lookup, or leaves the claim pending. */
    private void decide(TransferMessage.ClaimFetch claim, long claimAgeNanos, long nowNanos) {
        String key = claim.key();
        LeasedDownload download = downloads.get(key);
        if (cacheLookup.isRunning(key)) {
            return;
        }
        if (download != null
                && !download.complete()
                && download.member().equals(claim.member())
                && download.grant() > claim.stalledGrant()) {
            // The claimant has not received its lease, so send it again.
            grantLease(key, download.member(), download.grant(), List.of(), nowNanos);
            return;
        }
        if (canExpectContent(claim, claimAgeNanos, nowNanos)) {
            return;
        }
        TransferRecord offer = transfers.newestDownload(key);
        boolean hasSource = offer != null && !roster.isEvicted(offer.header.source());
        if (hasSource || (download != null && download.haveHoldersFailed(claim.member()))) {
            grantLease(key, claim.member(), nextEpoch(claim), List.of(), nowNanos);
            return;
        }
        roster.holders.forget(key);
        // A claim that has been pending for the repeat interval or longer suggests that a split tree has just merged. A
        // member of the other part may then have the content although this node knows no offer, because this node
        // learns of new members before it learns of their offers.
        boolean expectsHolder = transfers.mayHaveBeenOffered(key) || claimAgeNanos >= REPEAT_INTERVAL.toNanos();
        cacheLookup.begin(claim, roster.siteOf(claim.member()), expectsHolder, nowNanos);
    }

    /** Whether the claimant can expect the content without a new lease. */
    private boolean canExpectContent(TransferMessage.ClaimFetch claim, long claimAgeNanos, long nowNanos) {
        String key = claim.key();
        LeasedDownload download = downloads.get(key);
        boolean isWithdrawn = download != null && download.complete() && transfers.newestDownload(key) == null;
        boolean isRunning = download != null
                && !isWithdrawn
                && !isSilent(download, nowNanos)
                && !roster.isEvicted(download.member());
        return isRunning
                || isInLeasedBundle(key, nowNanos)
                || (isOfferLikelyToDeliver(key, claim, download, nowNanos)
                        && !hasTimedOut(claimAgeNanos, SLOW_OFFER_TIMEOUT, nowNanos));
    }

    private boolean isInLeasedBundle(String key, long nowNanos) {
        String bundle = bundleOfPart.get(key);
        LeasedDownload download = bundle == null ? null : downloads.get(bundle);
        return download != null
                && !download.complete()
                && !isSilent(download, nowNanos)
                && !roster.isEvicted(download.member());
    }

    /** Grants or denies the lease of a bundle that no member has cached. */
    private void decideBundle(TransferMessage.ClaimFetch claim, boolean lacksAllParts, long nowNanos) {
        String key = claim.key();
        // Check the parts again: a member may have claimed one since that member responded to the cache lookup.
        boolean mayDownload = lacksAllParts
                && Bundle.partKeys(key).stream()
                        .noneMatch(part -> claims.containsKey(part)
                                || downloads.containsKey(part)
                                || bundleOfPart.containsKey(part));
        long grant = nextEpoch(claim);
        if (mayDownload) {
            downloads.put(key, new LeasedDownload(claim.member(), grant, false, List.of(), nowNanos));
            recordLeasedParts(key);
        }
        cacheLookup.ignoreLateHolders(key);
        onLeaseGranted(
                new TransferMessage.FetchGranted(key, claim.member(), grant, Optional.of(mayDownload)), nowNanos);
    }

    private void recordLeasedParts(String bundle) {
        transfers.markOffered(bundle);
        Bundle.partKeys(bundle).forEach(part -> bundleOfPart.put(part, bundle));
    }

    /**
     * Forwards the denial of a bundle's lease to all children, and applies it here. The root sees the claims of only
     * one claimant for a key, so it does not know which other members are waiting.
     */
    private void onBundleDenied(TransferMessage.FetchGranted denial) {
        claims.remove(denial.key());
        neighbourhood.children().forEach(child -> neighbourhood.send(child, denial));
        if (demands.containsKey(denial.key())) {
            effects.accept(
                    new CoordinatorEffect.FetchOrigin(denial.key(), denial.grant(), denial.mayDownloadParts(), 0));
        }
    }

    private long nextEpoch(TransferMessage.ClaimFetch claim) {
        return Math.max(claim.stalledGrant(), highestEpoch(claim.key())) + 1;
    }

    private void onLookupResult(CacheLookup.Result result, long nowNanos) {
        if (neighbourhood.hasParent()) {
            return;
        }
        String key = result.key();
        Claim claim = claims.get(key);
        LeasedDownload download = downloads.get(key);
        Optional<NodeId> holder = result.holder();

        if (claim != null && !canExpectContent(claim.message(), nowNanos - claim.sinceNanos(), nowNanos)) {
            if (holder.isEmpty() && !mayDecide(key, claim.sinceNanos(), nowNanos)) {
                // This node has lost the right to grant leases, because the tree split during the lookup. The claimant
                // will repeat its claim, which starts another lookup.
                return;
            }
            if (holder.isEmpty() && Bundle.isBundleKey(key)) {
                decideBundle(claim.message(), result.lacksAllParts(), nowNanos);
                return;
            }
            List<NodeId> holderLeases = holder.isEmpty() ? List.of() : withHolderLease(download, claim.member());
            if (claim.message().preloads()) {
                // Ignore cache holders that respond to the lookup late, so that none of them takes over the lease. A
                // cache holder would send the content only to members that request it, not to all recipients of the
                // preload.
                cacheLookup.ignoreLateHolders(key);
            }
            grantLease(key, holder.orElse(claim.member()), nextEpoch(claim.message()), holderLeases, nowNanos);
        } else if (holder.isPresent()
                && download != null
                && !download.complete()
                && !download.member().equals(holder.get())) {
            // The holder takes over the running download. Recipients keep the bytes that they have received.
            grantLease(key, holder.get(), download.grant() + 1, withHolderLease(download, download.member()), nowNanos);
        }
    }

    private static List<NodeId> withHolderLease(@Nullable LeasedDownload previous, NodeId claimant) {
        List<NodeId> claimants = new ArrayList<>(previous == null ? List.of() : previous.holderLeases());
        claimants.add(claimant);
        return claimants;
    }

    /**
     * Handles the report that a member has the requested content in its cache.
     *
     * @param via the child that forwarded the report; null if the member is this node
     */
    void onHolderReport(TransferMessage.ContentKept message, @Nullable NodeId via, long nowNanos) {
        Site site = roster.siteOf(message.member());
        if (cacheLookup.recordHolder(message, via, site, nowNanos) && !neighbourhood.hasParent()) {
            roster.holders.add(message.key(), site, message.member());
            Optional.ofNullable(transfers.newestDownload(message.key()))
                    .ifPresent(offer -> offer.schedule.rosterChanged());
        }
    }

    /** Whether an existing offer is likely to deliver the content to the claimant. */
    private boolean isOfferLikelyToDeliver(
            String key, TransferMessage.ClaimFetch claim, @Nullable LeasedDownload download, long nowNanos) {
        TransferRecord offer = transfers.newestDownload(key);
        if (offer == null) {
            return false;
        }
        if (epochOf(offer) > claim.stalledGrant()) {
            return true;
        }
        boolean hasStalled = download != null && !download.complete() && isSilent(download, nowNanos);
        return !hasStalled && !roster.isEvicted(offer.header.source());
    }

    private void grantLease(String key, NodeId member, long grant, List<NodeId> holderLeases, long nowNanos) {
        downloads.put(key, new LeasedDownload(member, grant, false, holderLeases, nowNanos));
        onLeaseGranted(new TransferMessage.FetchGranted(key, member, grant, Optional.empty()), nowNanos);
    }

    /** Accepts a lease, or forwards it toward the new leaseholder. Also handles the denial of a bundle's lease. */
    void onLeaseGranted(TransferMessage.FetchGranted message, long nowNanos) {
        if (!message.mayDownloadParts().orElse(true)) {
            onBundleDenied(message);
            return;
        }
        if (message.member().equals(neighbourhood.self)) {
            LocalDemand demand = demands.get(message.key());
            boolean isNewer = demand != null && demand.grant < message.grant();
            if (demand != null && isNewer) {
                demand.grant = message.grant();
                demand.progressNanos = nowNanos;
            }
            if (isNewer || (demand == null && cacheLookup.isSelfHolder(message.key()))) {
                effects.accept(new CoordinatorEffect.FetchOrigin(
                        message.key(), message.grant(), message.mayDownloadParts(), 0));
            } else if (message.mayDownloadParts().isPresent()) {
                returnLease(message.key(), message.grant(), nowNanos);
            }
            return;
        }
        Claim claim = claims.get(message.key());
        NodeId towardsClaimant = claim != null && claim.member().equals(message.member()) ? claim.via() : null;
        NodeId nextHop =
                towardsClaimant != null ? towardsClaimant : cacheLookup.childTowards(message.key(), message.member());
        if (nextHop != null) {
            neighbourhood.send(nextHop, message);
        }
    }

    /**
     * Forwards the offer of a lease toward its addressee, which measures its download rate from the origin.
     *
     * @param mayAscend false if the message came from the parent, so that the message cannot loop while the tree changes
     */
    void onLeaseOffered(TransferMessage.LeaseOffered leaseOffer, boolean mayAscend, long nowNanos) {
        LocalDemand demand = demands.get(leaseOffer.key());
        Optional<NodeId> child = group.childTowards(leaseOffer.member());
        if (leaseOffer.member().equals(neighbourhood.self)) {
            if (mayAcceptOfferedLease(leaseOffer.key(), leaseOffer.grant())
                    && demand != null
                    && nowNanos - demand.ownActivityNanos >= CLAIM_DELAY.toNanos()
                    && handovers.admitOffer(leaseOffer, nowNanos)) {
                // Rate-limit probes: any member can offer a lease, and each probe uses the client's credentials.
                demand.ownActivityNanos = nowNanos;
                effects.accept(new CoordinatorEffect.FetchOrigin(
                        leaseOffer.key(), leaseOffer.grant(), Optional.empty(), leaseOffer.probeBytes()));
            }
        } else if (child.isPresent()) {
            neighbourhood.send(child.get(), leaseOffer);
        } else if (mayAscend) {
            neighbourhood.sendToParent(leaseOffer);
        }
    }

    /**
     * Accepts an offered lease, unless the download ended or changed hands. The root learns of this from progress
     * reports.
     */
    void acceptOfferedLease(String key, long grant, long nowNanos) {
        if (mayAcceptOfferedLease(key, grant)) {
            onLeaseGranted(
                    new TransferMessage.FetchGranted(key, neighbourhood.self, grant, Optional.empty()), nowNanos);
        }
    }

    private boolean mayAcceptOfferedLease(String key, long grant) {
        LocalDemand demand = demands.get(key);
        return demand != null
                && demand.mayFetch
                && transfers.newestDownload(key) != null
                && highestEpoch(key) == grant - 1;
    }

    /** Records the progress of a download and forwards the report toward the root. */
    void onProgressReport(TransferMessage.FetchProgressed message, long nowNanos) {
        LeasedDownload known = downloads.get(message.key());
        boolean isNewest = known == null || message.grant() >= known.grant();
        if (isNewest && (known != null || downloads.size() < KEYS_MAX)) {
            List<NodeId> holderLeases = known == null ? List.of() : known.holderLeases();
            downloads.put(
                    message.key(),
                    new LeasedDownload(message.member(), message.grant(), message.whole(), holderLeases, nowNanos));
            if (known == null && !message.whole() && Bundle.isBundleKey(message.key())) {
                // This node did not grant the bundle's lease, but may have replaced the root that did. Record the
                // bundle's parts, so that claims for them wait here too.
                recordLeasedParts(message.key());
            }
        }
        neighbourhood.sendToParent(message);
    }
}
