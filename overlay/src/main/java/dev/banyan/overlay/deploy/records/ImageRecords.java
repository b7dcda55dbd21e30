package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.deploy.core.ImageCatalog;
import dev.banyan.overlay.files.release.store.StoredImages;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordId;
import dev.banyan.overlay.group.records.core.RecordTable;
import dev.banyan.overlay.net.security.CertificateNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pushed images in a node's durable records, for all its groups. Thread-safe; no method blocks. */
public final class ImageRecords {
    static final String PREFIX = RecordTable.IMAGE_KEY_PREFIX;

    private static final Logger LOG = LoggerFactory.getLogger(ImageRecords.class);

    /**
     * The images of a group.
     *
     * @param pages the decoded image records, each of which is called a page
     * @param followed the images of the authors in {@code banyan.deploy.from}, which this member may serve
     * @param trusted the followed images and this node's own; this node's image commands start from these
     * @param repositories the name of each repository, by the {@link StoredImages#name} under which members store it
     */
    public record View(
            ImagePages pages, ImageCatalog followed, ImageCatalog trusted, Map<String, String> repositories) {}

    private final DeploySettings settings;
    private final Map<RecordId, ImagePage> pages = new TreeMap<>();
    private final Map<RecordId, Long> sequences = new TreeMap<>();
    private final Map<String, View> views = new HashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    ImageRecords(DeploySettings settings) {
        this.settings = settings;
    }

    /**
     * Applies the change or deletion of a record.
     *
     * @param isTrusted whether the author is this node or a followed one; other records affect only {@link #revision}
     */
    void onRecordChanged(RecordId id, Optional<DurableRecord> record, boolean isTrusted) {
        synchronized (this) {
            sequences.remove(id);
            record.ifPresent(stored -> sequences.put(id, stored.stamp().sequence()));
            if (!isTrusted) {
                return;
            }
            views.clear();
            pages.remove(id);
            record.ifPresent(this::add);
        }
        listeners.forEach(Runnable::run);
    }

    private void add(DurableRecord record) {
        try {
            pages.put(record.id(), ImagePage.decode(record.id().author(), record.body()));
        } catch (IllegalArgumentException e) {
            LOG.warn("ignoring the image record {}: {}", record, e.getMessage());
        }
    }

    /** Adds a listener that runs after each change of a trusted image record. The listener must not block. */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    public void unlisten(Runnable listener) {
        listeners.remove(listener);
    }

    /** Returns a random key, so that a node that has lost its state cannot overwrite a record that it has not seen. */
    static String newKey(String group) {
        return PREFIX + group + "/" + UUID.randomUUID();
    }

    private static boolean belongsToGroup(String group, RecordId id) {
        return id.key().startsWith(PREFIX + group + "/");
    }

    public synchronized View view(String group) {
        return views.computeIfAbsent(group, _ -> {
            Map<RecordId, ImagePage> groupPages = new TreeMap<>(pages);
            groupPages.keySet().removeIf(id -> !belongsToGroup(group, id));
            ImagePages all = new ImagePages(groupPages);
            ImageCatalog followed = all.catalog(settings::follows);
            ImageCatalog trusted = all.catalog(_ -> true);
            return new View(
                    all,
                    followed,
                    trusted,
                    Stream.concat(followed.repositories().stream(), trusted.repositories().stream())
                            .distinct()
                            .collect(Collectors.toMap(
                                    repository -> StoredImages.name(group, repository), repository -> repository)));
        });
    }

    /** The number of an author's writes to the group's image records, as far as this node has received them. */
    public long revision(String group, String author) {
        return revisions(group).getOrDefault(CertificateNames.normalized(author), 0L);
    }

    /** The {@link #revision}s of all authors. */
    public synchronized Map<String, Long> revisions(String group) {
        return sequences.entrySet().stream()
                .filter(one -> belongsToGroup(group, one.getKey()))
                .collect(Collectors.toMap(one -> one.getKey().author(), Map.Entry::getValue, Long::sum));
    }
}
