package dev.banyan.overlay.deploy;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.digest.Sha256;
import dev.banyan.overlay.records.RecordService;
import dev.banyan.overlay.records.core.DurableRecord;
import dev.banyan.overlay.records.core.RecordId;
import dev.banyan.overlay.security.CertificateNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The ledgers in a node's durable records, for all its groups. Thread-safe; only {@link #write} and {@link #renewSignatures} block. */
public final class DeploymentRecords {
    private static final Logger LOG = LoggerFactory.getLogger(DeploymentRecords.class);
    private static final String PREFIX = "deploy/";

    /** Records of unauthorised authors that one request decodes. They are only displayed. */
    private static final int FOREIGN_MAX = 256;

    private final String self;
    private final DeploySettings settings;
    private final RecordService service;

    /** By key and author. */
    private final Map<String, Map<String, DurableRecord>> records = new ConcurrentSkipListMap<>();

    /** The decoded records of the authorised authors and of this node. */
    private final Map<RecordId, LedgerCodec.Entry> decoded = new ConcurrentHashMap<>();

    private final Map<String, Consumer<String>> listeners = new ConcurrentHashMap<>();

    /** @param stored the records with which the service has started */
    public DeploymentRecords(String self, DeploySettings settings, RecordService service, List<DurableRecord> stored) {
        this.self = CertificateNames.normalized(self);
        this.settings = settings;
        this.service = service;
        stored.forEach(record -> changed(record.id(), Optional.of(record)));
        service.watch(this::changed);
    }

    DeploySettings settings() {
        return settings;
    }

    private static String key(String group, String name) {
        return PREFIX + group + "/" + Sha256.hex(name);
    }

    private synchronized void changed(RecordId id, Optional<DurableRecord> record) {
        if (!id.key().startsWith(PREFIX)) {
            return;
        }
        Map<String, DurableRecord> byAuthor = records.computeIfAbsent(id.key(), key -> new ConcurrentSkipListMap<>());
        record.ifPresentOrElse(stored -> byAuthor.put(id.author(), stored), () -> byAuthor.remove(id.author()));
        if (byAuthor.isEmpty()) {
            records.remove(id.key());
        }
        if (isTrusted(id.author())) {
            LedgerCodec.Entry next =
                    record.flatMap(stored -> decode(stored, true)).orElse(null);
            LedgerCodec.Entry before = next == null ? decoded.remove(id) : decoded.put(id, next);
            Optional.ofNullable(next == null ? before : next)
                    .ifPresent(entry ->
                            listeners.getOrDefault(entry.group(), name -> {}).accept(entry.name()));
        }
    }

    private boolean isTrusted(String author) {
        return author.equals(self) || settings.follows(author);
    }

    private static Optional<LedgerCodec.Entry> decode(DurableRecord record, boolean warns) {
        try {
            return Optional.of(LedgerCodec.decode(record.body()))
                    .filter(entry ->
                            key(entry.group(), entry.name()).equals(record.id().key()));
        } catch (IllegalArgumentException e) {
            if (warns) {
                LOG.warn("ignoring the deployment record {}: {}", record, e.getMessage());
            }
            return Optional.empty();
        }
    }

    /** Sets the receiver of the names whose ledgers change in a group. It must not block. */
    void listen(String group, Consumer<String> listener) {
        listeners.put(group, listener);
    }

    void unlisten(String group, Consumer<String> listener) {
        listeners.remove(group, listener);
    }

    /** The ledger that this member follows. */
    Ledger followed(String group, String name) {
        return merged(group, name, settings::follows);
    }

    /** The ledger on which this node's commands build: the followed one, and its own. */
    Ledger trusted(String group, String name) {
        return merged(group, name, author -> true);
    }

    /** The last generation of each author that this member follows. */
    List<Generation> heads(String group, String name) {
        return ledgers(group, name, settings::follows)
                .flatMap(ledger -> ledger.head().stream())
                .toList();
    }

    private Ledger merged(String group, String name, Predicate<String> authors) {
        return ledgers(group, name, authors).reduce(Ledger::merge).orElse(Ledger.EMPTY);
    }

    private Stream<Ledger> ledgers(String group, String name, Predicate<String> authors) {
        String key = key(group, name);
        return records.getOrDefault(key, Map.of()).keySet().stream()
                .filter(authors)
                .flatMap(author -> Stream.ofNullable(decoded.get(new RecordId(author, key))))
                .map(LedgerCodec.Entry::ledger);
    }

    /** The ledger to display: the trusted one or, if that is empty, whatever other nodes have written. */
    Ledger displayed(String group, String name) {
        Ledger trusted = trusted(group, name);
        return trusted.head().isPresent()
                ? trusted
                : foreign(Stream.ofNullable(records.get(key(group, name))))
                        .map(LedgerCodec.Entry::ledger)
                        .reduce(Ledger.EMPTY, Ledger::merge);
    }

    private Stream<LedgerCodec.Entry> foreign(Stream<Map<String, DurableRecord>> slots) {
        return slots.flatMap(byAuthor -> byAuthor.values().stream())
                .filter(record -> !isTrusted(record.id().author()))
                .limit(FOREIGN_MAX)
                .flatMap(record -> decode(record, false).stream());
    }

    /** The names with a trusted ledger. */
    Set<String> trustedNames(String group) {
        return names(group, decoded.values().stream());
    }

    /** The names with a ledger to display, sorted. */
    Set<String> displayedNames(String group) {
        return names(group, Stream.concat(decoded.values().stream(), foreign(records.values().stream())));
    }

    private static Set<String> names(String group, Stream<LedgerCodec.Entry> entries) {
        return entries.filter(entry -> entry.group().equals(group))
                .map(LedgerCodec.Entry::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Signs and stores this node's ledger of a name. */
    void write(String group, String name, Ledger ledger) {
        try {
            service.write(
                            key(group, name),
                            LedgerCodec.encode(new LedgerCodec.Entry(group, name, ledger)),
                            self::equals)
                    .orTimeout(1, TimeUnit.MINUTES)
                    .join();
        } catch (CompletionException e) {
            throw new OverlayException(
                    "cannot record the deployment of " + name + ": "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        }
    }

    /** On a deployer, signs a ledger again if new members would refuse part of it, because its CA is no longer trusted. */
    void renewSignatures(String group, String name) {
        String key = key(group, name);
        Map<String, DurableRecord> slots = records.getOrDefault(key, Map.of());
        if (slots.containsKey(self) || settings.follows(self)) {
            Ledger ledger = trusted(group, name);
            Ledger accepted = merged(
                    group,
                    name,
                    author -> isTrusted(author)
                            && Optional.ofNullable(slots.get(author))
                                    .filter(service::isValid)
                                    .isPresent());
            if (!accepted.head().map(Generation::token).equals(ledger.head().map(Generation::token))) {
                write(group, name, ledger);
            }
        }
    }
}
