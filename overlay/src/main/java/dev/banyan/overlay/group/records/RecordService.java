package dev.banyan.overlay.group.records;

import dev.banyan.overlay.base.threads.LibraryThreads;
import dev.banyan.overlay.base.threads.ThreadPools;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordCore;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordMessage;
import dev.banyan.overlay.group.records.core.RecordStamp;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.SideChannel;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.tree.protocol.TreeProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates a node's durable records (small signed values) by running a {@link RecordCore} over all its links. Stores the records, and
 * applies revocations to the node's TLS. The core has its own thread, because verifying and storing block. Thread-safe.
 */
public final class RecordService implements SideChannel {
    /** Receives the service's events on its thread; must not block. */
    public interface Listener {
        /** A new record has been applied. If its write to disk has failed, the write is still being retried. */
        void stored(DurableRecord record);

        /**
         * Follows {@link #stored} for a new revocation. Not called for a known revocation that another CA has signed
         * again.
         *
         * @param cutsTree whether it revokes a child of this node, whose subtree then cannot receive the revocation through the tree
         */
        void revoked(DurableRecord record, Revocation revocation, boolean cutsTree);

        /** Records whose write had failed are on disk now, so this node can confirm them. */
        void savedAfterFailure();

        /** A peer, authenticated by its link, has stored and applied the records that match {@code isHeld}. */
        void peerHolds(String peer, Predicate<RecordStamp> isHeld);
    }

    private static final Logger LOG = LoggerFactory.getLogger(RecordService.class);

    /** Pending messages per link. An honest peer has at most one batch of records and a few other messages pending. */
    private static final int BACKLOG_MAX = 4 * RecordMessage.OFFER_MAX;

    private static final Duration THREAD_IDLE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration WRITE_RETRY_DELAY = Duration.ofSeconds(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    /** How long a node waits for peers to replace its damaged records. Bounded, because perhaps no peer has a copy. */
    private static final Duration REPAIR_TIMEOUT = Duration.ofMinutes(2);

    private record LinkState(int number, Link link, AtomicInteger backlog) {}

    private final String self;
    private final Optional<NodeTls> tls;
    private final Optional<RecordFiles> files;
    private final LinkService links;
    private final ThreadPoolExecutor thread;
    private final AtomicInteger lastLinkNumber = new AtomicInteger();
    private final Map<Link, LinkState> linkStates = new ConcurrentHashMap<>();

    private final CompletableFuture<Boolean> damageRepaired = new CompletableFuture<>();
    private final CompletableFuture<Boolean> firstReconciliation = new CompletableFuture<>();

    // Confined to the service's thread.
    private final Set<Path> damagedFiles = new HashSet<>();
    private final RecordCore core;
    private final Map<Integer, Link> linksByNumber = new HashMap<>();
    private final Queue<String> authorsToRecheck = new ArrayDeque<>();
    private final Optional<RecordWriter> writer;
    private boolean tickScheduled;
    private boolean retryScheduled;

    private volatile @Nullable Listener listener;
    private volatile boolean stopped;
    private volatile BiConsumer<RecordId, Optional<DurableRecord>> watcher = (_, _) -> {};

    /** Creates the service with the result of {@link #load}. Without {@code files}, it keeps records in memory only. */
    public RecordService(
            String self,
            Optional<NodeTls> tls,
            Optional<RecordFiles> files,
            List<DurableRecord> stored,
            LinkService links) {
        this.self = CertificateNames.normalized(self);
        this.tls = tls;
        this.files = files;
        this.writer = files.map(RecordWriter::new);
        this.links = links;
        this.core = new RecordCore(stored, this::isAcceptable, new CoreActions());
        this.thread = ThreadPools.queueing(
                1,
                THREAD_IDLE_TIMEOUT,
                new LinkedBlockingQueue<>(),
                LibraryThreads.factory("banyan-" + self + "-records", true));
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        files.ifPresent(disk -> damagedFiles.addAll(disk.findDamaged(stored)));
        if (damagedFiles.isEmpty()) {
            damageRepaired.complete(true);
        } else {
            CompletableFuture.delayedExecutor(REPAIR_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, thread)
                    .execute(this::abandonDamaged);
        }
    }

    /** Sets aside the damaged files that no peer has replaced, so that later starts do not wait for them again. */
    private void abandonDamaged() {
        damagedFiles.forEach(RecordFiles::setAside);
        damagedFiles.clear();
        damageRepaired.complete(false);
    }

    /**
     * Completes with true when the records that were damaged at startup have been replaced, or with false after two minutes. Until
     * then, the remaining records may be out of date.
     */
    public CompletionStage<Boolean> damageRepaired() {
        return damageRepaired;
    }

    /** Reads the stored records and applies the revocations among them. Call it before any port opens. Blocks. */
    public static List<DurableRecord> load(RecordFiles files, Optional<NodeTls> tls) throws IOException {
        List<DurableRecord> stored = new ArrayList<>(files.load());
        tls.map(NodeTls::trust).ifPresent(trust -> {
            // Drop the unsigned records, which date from before this node had a certificate.
            stored.removeIf(record -> record.proof().length == 0);
            stored.forEach(record -> RecordSignatures.revocationIn(record).ifPresent(trust::revoke));
            stored.removeIf(record -> RecordSignatures.isVoid(record, trust));
        });
        return stored;
    }

    /** Starts to replicate over the links that open from now on. */
    public void start(Listener events) {
        listener = events;
        links.attach(this);
    }

    /** Completes when this node first finishes reconciling its records with a peer. May never complete on a node without certificates. */
    public CompletableFuture<?> received() {
        return firstReconciliation;
    }

    /**
     * Adds a receiver of all later changes, which gets an empty Optional for a deletion. It is called on the service's
     * thread and must not block.
     */
    public synchronized void watch(BiConsumer<RecordId, Optional<DurableRecord>> changes) {
        watcher = watcher.andThen(changes);
    }

    /** Whether the record verifies under the currently trusted CAs, ignoring {@link Endorsements}. Takes about 1 ms. */
    public boolean isValid(DurableRecord record) {
        return tls.map(own -> RecordSignatures.isValid(record, own.trust()))
                .orElse(!record.id().isAuthoredByCa());
    }

    /** Whether the record is endorsed, or is valid and its certificate did not expire before a CA's cutoff. */
    private boolean isAcceptable(DurableRecord record) {
        return tls.map(NodeTls::trust)
                .map(trust -> (isValid(record)
                                && !Endorsements.expiredBeforeCutoff(record, core.table(), trust, Instant.now()))
                        || Endorsements.isEndorsed(record, core.table(), trust))
                .orElseGet(() -> isValid(record));
    }

    /** The trusted CAs have changed, so records that were rejected may be valid now. */
    public void trustChanged() {
        runOnThread(core::forgetRejections);
    }

    /**
     * Verifies and adds the CA-signed records that a CLI command has written to the node's directory. Blocks to read
     * the files, but does not wait for the records to be added.
     */
    public void importFiles() throws IOException {
        if (files.isPresent()) {
            List<DurableRecord> found = files.get().load();
            runOnThread(() -> found.stream()
                    .filter(record -> record.id().isAuthoredByCa())
                    .forEach(core::write));
        }
    }

    /** Adds a record that was signed elsewhere. Completes with whether it is valid and applied. A failed write is retried in the background. */
    public CompletableFuture<Boolean> submit(DurableRecord record) {
        return callOnThread(() -> core.write(record));
    }

    /** Completes with whether the last write of a record to disk has failed, and is still being retried. */
    public CompletableFuture<Boolean> isUnsaved(RecordId id) {
        return callOnThread(() -> writer.isPresent() && writer.get().unsaved().contains(id));
    }

    /**
     * Signs and adds a record of this node, with a higher sequence than any authorised author has for the key.
     *
     * @param body empty for a tombstone
     * @return a future that fails if the record is too large, or this node has exhausted its quota, has been revoked or
     *     has an expired certificate
     */
    public CompletableFuture<DurableRecord> write(String key, byte[] body, Predicate<String> authorised) {
        return callOnThread(() -> {
            Instant expiry = tls.map(
                            own -> own.signer().certificate().getNotAfter().toInstant())
                    .orElse(Instant.MAX);
            if (expiry.isBefore(Instant.now())) {
                throw new IllegalStateException("the certificate of " + self + " expired at " + expiry
                        + ", so it signs nothing; 'banyan doctor' shows why it was not renewed");
            }
            RecordId id = new RecordId(self, key);
            long sequence = core.table().nextSequence(id, authorised);
            DurableRecord record = tls.map(own -> RecordSignatures.sign(own.signer(), id, sequence, body))
                    .orElseGet(() -> new DurableRecord(id, sequence, body, new byte[0]));
            if (!core.write(record)) {
                throw new IllegalStateException(
                        "the record " + record + " was not accepted; check whether this node has been revoked");
            }
            return record;
        });
    }

    /** Runs a query on the service's thread. The table must not escape from it. */
    public <T> CompletableFuture<T> query(Function<RecordTable, T> query) {
        return callOnThread(() -> query.apply(core.table()));
    }

    private <T> CompletableFuture<T> callOnThread(Supplier<T> work) {
        return stopped
                ? CompletableFuture.failedFuture(new IllegalStateException("node " + self + " has stopped"))
                : CompletableFuture.supplyAsync(work, this::runOnThread);
    }

    @Override
    public void opened(Link link) {
        LinkState linkState = new LinkState(lastLinkNumber.incrementAndGet(), link, new AtomicInteger());
        linkStates.put(link, linkState);
        runOnThread(() -> {
            linksByNumber.put(linkState.number(), link);
            core.linkOpened(
                    linkState.number(),
                    RecordVisits.isVisit(link) || (tls.isPresent() && !firstReconciliation.isDone()));
        });
    }

    @Override
    public void received(Link link, byte[] payload) {
        LinkState linkState = linkStates.get(link);
        if (linkState == null) {
            return;
        }
        if (linkState.backlog().incrementAndGet() > BACKLOG_MAX) {
            link.closeWithError(
                    LinkReason.PROTOCOL_ERROR, "more than " + BACKLOG_MAX + " messages about records are pending");
            return;
        }
        runOnThread(() -> {
            linkState.backlog().decrementAndGet();
            decode(link, payload).ifPresent(message -> core.received(System.nanoTime(), linkState.number(), message));
        });
    }

    private static Optional<RecordMessage> decode(Link link, byte[] payload) {
        try {
            Optional<RecordMessage> message = RecordCodec.decode(payload);
            if (message.isEmpty()) {
                link.countIgnoredMessage();
            }
            return message;
        } catch (IllegalArgumentException e) {
            link.closeWithError(LinkReason.MALFORMED_FRAME, "malformed message about records");
            return Optional.empty();
        }
    }

    @Override
    public void closed(Link link) {
        LinkState linkState = linkStates.remove(link);
        if (linkState != null) {
            runOnThread(() -> {
                linksByNumber.remove(linkState.number());
                core.linkClosed(linkState.number());
            });
        }
    }

    /**
     * Runs an input on the service's thread, then rechecks the authors that it revoked or endorsed, and sets the
     * timers. The thread's queue is bounded by the number of links and their backlogs.
     */
    private void runOnThread(Runnable input) {
        thread.execute(() -> {
            input.run();
            for (String next = authorsToRecheck.poll(); next != null; next = authorsToRecheck.poll()) {
                core.forgetRejections();
                core.recheckAuthor(
                        next,
                        record -> RecordSignatures.isVoid(
                                record, tls.orElseThrow().trust()));
            }
            scheduleTick();
            writer.filter(RecordWriter::hasUnsaved).ifPresent(this::scheduleRetry);
        });
    }

    private void scheduleRetry(RecordWriter disk) {
        if (!retryScheduled) {
            retryScheduled = true;
            CompletableFuture.delayedExecutor(WRITE_RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS, this::runOnThread)
                    .execute(() -> {
                        retryScheduled = false;
                        disk.flush();
                        if (!disk.hasUnsaved()) {
                            Optional.ofNullable(listener).ifPresent(Listener::savedAfterFailure);
                        }
                    });
        }
    }

    private void scheduleTick() {
        long wakeNanos = core.nextWakeNanos();
        if (wakeNanos != TreeProtocol.NEVER && !tickScheduled) {
            tickScheduled = true;
            CompletableFuture.delayedExecutor(wakeNanos - System.nanoTime(), TimeUnit.NANOSECONDS, this::runOnThread)
                    .execute(() -> {
                        tickScheduled = false;
                        core.tick(System.nanoTime());
                    });
        }
    }

    /** Stops the service. Waits up to 5 s for pending writes, so that the state directory can be released. */
    public void stop() {
        stopped = true;
        thread.execute(() -> writer.ifPresent(RecordWriter::flush));
        thread.shutdown();
        if (ThreadPools.outlasts(thread, STOP_TIMEOUT)) {
            thread.shutdownNow();
        }
    }

    private final class CoreActions implements RecordCore.Actions {
        @Override
        public void send(int number, RecordMessage message) {
            Link link = linksByNumber.get(number);
            byte[] payload = RecordCodec.encode(message);
            if (payload.length > links.controlFrameLimit()) {
                LOG.error(
                        "cannot replicate a record: its {} bytes exceed banyan.link.control-frame-limit; raise it on all nodes",
                        payload.length);
            } else if (link != null) {
                ByteBuf buffer = Unpooled.wrappedBuffer(payload);
                link.send(FrameTypes.SIDE, buffer);
                buffer.release();
            }
        }

        @Override
        public void store(DurableRecord record) {
            Optional<Revocation> revocation = RecordSignatures.revocationIn(record)
                    .filter(one ->
                            !tls.orElseThrow().trust().revocationsOf(one.name()).contains(one));
            boolean cutsTree = revocation.filter(one -> hasChild(one.name())).isPresent();
            // Apply the revocation before the write, so that a slow disk does not delay it.
            revocation.ifPresent(this::applyRevocation);
            Endorsements.endorsedNodeOf(record).ifPresent(authorsToRecheck::add);
            writer.ifPresent(disk -> disk.change(record.id(), Optional.of(record)));
            watcher.accept(record.id(), Optional.of(record));
            if (!damagedFiles.isEmpty()
                    && damagedFiles.remove(files.orElseThrow().file(record.id()))
                    && damagedFiles.isEmpty()) {
                damageRepaired.complete(true);
            }
            Optional.ofNullable(listener).ifPresent(events -> {
                events.stored(record);
                revocation.ifPresent(one -> events.revoked(record, one, cutsTree));
            });
        }

        @Override
        public Set<RecordId> unsaved() {
            return writer.map(RecordWriter::unsaved).orElse(Set.of());
        }

        private boolean hasChild(String name) {
            return linksByNumber.values().stream()
                    .anyMatch(link -> link.kind() instanceof LinkKind.Tree
                            && !link.dialled()
                            && link.peer().name().equalsIgnoreCase(name));
        }

        private void applyRevocation(Revocation revocation) {
            LOG.info("node {}: the certificates of {} were revoked at {}", self, revocation.name(), revocation.at());
            tls.orElseThrow().trust().revoke(revocation);
            authorsToRecheck.add(revocation.name());
        }

        @Override
        public void delete(RecordId id) {
            watcher.accept(id, Optional.empty());
            writer.ifPresent(disk -> disk.change(id, Optional.empty()));
        }

        @Override
        public void peerHolds(int number, Predicate<RecordStamp> isHeld) {
            Link link = linksByNumber.get(number);
            Listener events = listener;
            if (link != null && events != null) {
                events.peerHolds(link.peer().name(), isHeld);
            }
        }

        @Override
        public void reconciled(int number) {
            firstReconciliation.complete(true);
            Link link = linksByNumber.get(number);
            if (link != null && link.dialled() && RecordVisits.isVisit(link)) {
                link.close("the records are reconciled");
            }
        }
    }
}
