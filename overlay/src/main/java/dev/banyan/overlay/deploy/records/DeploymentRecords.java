package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.PushedImage;
import dev.banyan.overlay.group.records.RecordService;
import dev.banyan.overlay.group.records.RecordSignatures;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.overlay.net.security.Revocation;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the ledgers and pushed images in a node's durable records, for all its groups. Thread-safe; only the writes and
 * {@link #renewSignatures} block. */
public final class DeploymentRecords {
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentRecords.class);

    private final String self;
    private final DeploySettings settings;
    private final RecordService service;
    private final ImageRecords images;

    private final Map<RecordId, DurableRecord> ledgerRecords = new ConcurrentSkipListMap<>();

    /** The keys of this node's records. */
    private final Set<String> ownKeys = ConcurrentHashMap.newKeySet();

    /** The last revocation of each node name. */
    private final Map<String, Revocation> revocations = new ConcurrentHashMap<>();

    /** The trusted ledger records: those of this node and of the authors that it follows. */
    private final LedgerIndex trustedIndex = new LedgerIndex();

    private final ForeignLedgers foreign = new ForeignLedgers();

    /** Pairs of a group and a listener. */
    private final Set<Map.Entry<String, Consumer<String>>> listeners = ConcurrentHashMap.newKeySet();

    /** @param stored the service's current records */
    DeploymentRecords(String self, DeploySettings settings, RecordService service, List<DurableRecord> stored) {
        this.self = CertificateNames.normalized(self);
        this.settings = settings;
        this.service = service;
        this.images = new ImageRecords(settings);
        stored.forEach(record -> onRecordChanged(record.id(), Optional.of(record)));
    }

    public ImageRecords images() {
        return images;
    }

    public DeploySettings settings() {
        return settings;
    }

    synchronized void onRecordChanged(RecordId id, Optional<DurableRecord> record) {
        record.flatMap(RecordSignatures::revocationIn)
                .ifPresent(revocation -> revocations.merge(
                        revocation.name(), revocation, (one, other) -> one.at().isAfter(other.at()) ? one : other));
        if (id.author().equals(self)) {
            record.ifPresentOrElse(_ -> ownKeys.add(id.key()), () -> ownKeys.remove(id.key()));
        }
        if (id.key().startsWith(ImageRecords.PREFIX)) {
            images.onRecordChanged(id, record, isTrusted(id.author()));
        }
        if (!id.key().startsWith(LedgerIndex.PREFIX)) {
            return;
        }
        record.ifPresentOrElse(stored -> ledgerRecords.put(id, stored), () -> ledgerRecords.remove(id));
        if (isTrusted(id.author())) {
            trustedIndex
                    .put(id, record.flatMap(DeploymentRecords::decode))
                    .forEach(name -> listeners.stream()
                            .filter(listener -> listener.getKey().equals(name.group()))
                            .forEach(listener -> listener.getValue().accept(name.name())));
        } else {
            foreign.onRecordChanged(id, record);
        }
    }

    /** When a member was last revoked; empty if it never was, or a new machine has replaced it. */
    public Optional<Instant> revokedAt(String member) {
        return Optional.ofNullable(revocations.get(CertificateNames.normalized(member)))
                .filter(revocation -> !revocation.replaced())
                .map(Revocation::at);
    }

    /** Whether this node lists itself in {@code banyan.deploy.from}, or has recorded a deployment. */
    public boolean isDeployer() {
        return settings.follows(self) || ownKeys.stream().anyMatch(key -> key.startsWith(LedgerIndex.PREFIX));
    }

    private boolean isTrusted(String author) {
        return author.equals(self) || settings.follows(author);
    }

    private static Optional<LedgerCodec.Entry> decode(DurableRecord record) {
        try {
            return Optional.of(LedgerCodec.decode(record.body()));
        } catch (IllegalArgumentException e) {
            LOG.warn("ignoring the deployment record {}: {}", record, e.getMessage());
            return Optional.empty();
        }
    }

    /** Adds a listener, which must not block. It gets the name of each deployment whose trusted ledger changes. */
    public void listen(String group, Consumer<String> listener) {
        listeners.add(Map.entry(group, listener));
    }

    public void unlisten(String group, Consumer<String> listener) {
        listeners.remove(Map.entry(group, listener));
    }

    /** The ledgers that this member follows, by environment. */
    public SortedMap<String, Ledger> followedLedgers(String group, String name) {
        return trustedIndex.ledgers(group, name, id -> settings.follows(id.author()));
    }

    /** The ledgers merged from the records of this node and of the authors that it follows, by environment. */
    public SortedMap<String, Ledger> trustedLedgers(String group, String name) {
        return trustedIndex.ledgers(group, name, _ -> true);
    }

    /** The last generation of each author that this member follows. */
    public List<Generation> lastGenerationsOfAuthors(String group, DeploymentKey key) {
        return trustedIndex.heads(group, key, id -> settings.follows(id.author()));
    }

    /** The ledgers to display: for each environment the trusted ledger or, if there is none, the ledger of the other authors. */
    public SortedMap<String, Ledger> displayedLedgers(String group, String name) {
        SortedMap<String, Ledger> all = foreign.index().ledgers(group, name, _ -> true);
        all.putAll(trustedLedgers(group, name));
        return all;
    }

    /** The names with a trusted ledger or tombstone. */
    public List<String> trustedNames(String group) {
        return trustedIndex.names(group);
    }

    /** The deployments that have a trusted record, excluding those of which only a tombstone remains. */
    public List<DeploymentKey> trustedKeys(String group) {
        return trustedIndex.keys(group);
    }

    /** The deployments with a record to display, sorted. */
    public List<DeploymentKey> displayedKeys(String group) {
        return Stream.concat(trustedIndex.keys(group).stream(), foreign.index().keys(group).stream())
                .distinct()
                .sorted()
                .toList();
    }

    private LedgerIndex.Slot chooseSlot(String group, DeploymentKey key) {
        return trustedIndex
                .chooseSlot(
                        self,
                        group,
                        key,
                        ownKeys.stream()
                                        .filter(own -> !own.startsWith(ImageRecords.PREFIX))
                                        .count()
                                < RecordTable.NODE_QUOTA,
                        foreign::index)
                .orElseThrow(
                        () -> new OverlayException(
                                "cannot record " + key + ": " + self + " has reached its limit of "
                                        + RecordTable.NODE_QUOTA
                                        + " deployments at a time; remove one of them with 'banyan deployment remove', or use another deployer"));
    }

    /** Throws if this node has used up its quota of records, and so cannot record the deployment. */
    public void requireRoomFor(String group, DeploymentKey key) {
        chooseSlot(group, key);
    }

    /** Signs and stores this node's ledger of a deployment. */
    public void write(String group, DeploymentKey key, Ledger ledger) {
        // The lock keeps concurrent writes for two groups from choosing the same record.
        synchronized (ownKeys) {
            LedgerIndex.Slot slot = chooseSlot(group, key);
            byte[] body = LedgerCodec.encode(new LedgerCodec.Entry(group, key, ledger, slot.tombstones()));
            // Check that the body can be decoded, because an unreadable record would end the deployment.
            LedgerCodec.decode(body);
            write(slot.recordKey(), body, "the deployment of " + key);
        }
    }

    /** Signs and stores a change to the pushed images. Records with additions are written first, so that a crash leaves extra tags but loses none. */
    public void writeImages(String group, List<PushedImage> added, List<PushedImage> removed, boolean isPush) {
        synchronized (ownKeys) {
            long freeCount = RecordTable.IMAGE_QUOTA
                    - ownKeys.stream()
                            .filter(own -> own.startsWith(ImageRecords.PREFIX))
                            .count();
            Iterator<String> freeKeys = Stream.generate(() -> ImageRecords.newKey(group))
                    .limit(Math.max(0, freeCount))
                    .iterator();
            Map<String, ImagePage> changedPages =
                    images.view(group).pages().pagesToWrite(self, added, removed, freeKeys);
            // Check that the pages can be decoded, because an unreadable record would remove all its tags.
            changedPages.values().forEach(page -> ImagePage.decode(self, page.encode()));
            changedPages.entrySet().stream()
                    .sorted(Comparator.comparing(
                            page -> Collections.disjoint(page.getValue().images(), added)))
                    .forEachOrdered(page -> write(page.getKey(), page.getValue().encode(), "the images"));
            // Only a push must have reached the disk before it is acknowledged. A removal must succeed even if the disk
            // is full.
            if (isPush
                    && changedPages.keySet().stream()
                            .anyMatch(key -> service.isUnsaved(new RecordId(self, key))
                                    .orTimeout(1, TimeUnit.MINUTES)
                                    .join())) {
                throw new OverlayException("cannot write the record of the push to the disk of " + self
                        + ", so a restart may lose it; see the node's log, and push again");
            }
        }
    }

    private void write(String key, byte[] body, String subject) {
        try {
            service.write(key, body, self::equals)
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join();
        } catch (CompletionException e) {
            throw new OverlayException(
                    "cannot record " + subject + ": "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        }
    }

    /**
     * On a deployer, writes the ledger again under this node's signature if no record with its head verifies any more,
     * because the signer's CA is no longer trusted. New members would otherwise reject that head.
     */
    public void renewSignatures(String group, DeploymentKey key) {
        if (settings.follows(self)
                || !trustedIndex
                        .heads(group, key, id -> id.author().equals(self))
                        .isEmpty()) {
            Ledger ledger = trustedLedgers(group, key.name()).getOrDefault(key.environment(), Ledger.EMPTY);
            Ledger validlySigned = new Ledger(trustedIndex.heads(
                    group,
                    key,
                    id -> Optional.ofNullable(ledgerRecords.get(id))
                            .filter(service::isValid)
                            .isPresent()));
            if (!validlySigned
                    .head()
                    .map(Generation::token)
                    .equals(ledger.head().map(Generation::token))) {
                write(group, key, ledger);
            }
        }
    }

    /** See {@link RecordService#damageRepaired}. */
    public CompletionStage<Boolean> damageRepaired() {
        return service.damageRepaired();
    }
}
