package dev.banyan.server.mirror.setup;

import dev.banyan.overlay.base.storage.ContentIndex;
import dev.banyan.overlay.base.storage.StorageArea;
import dev.banyan.overlay.base.storage.StoredItem;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.server.mirror.config.MirrorSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** containerd's content store, which names each complete blob by its digest. The node only reads it. Blocking; any thread. */
public record ContainerdStore(Path directory) implements StorageArea {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerdStore.class);

    /** Offers any configured store to the group. Lets the mirrored registries authorize reads of all stored blobs. */
    public static void share(MirrorSettings settings, FetchResources resources) {
        resources.trustRegistries(settings::isRegistryUrl);
        settings.contentStore().map(ContainerdStore::new).ifPresent(store -> {
            store.problem().ifPresent(LOG::info);
            resources.addBlobSource(store);
        });
    }

    /** Returns no items: the files are containerd's, so they are neither counted nor evicted. */
    @Override
    public List<StoredItem> items() {
        return List.of();
    }

    @Override
    public List<Path> readOnlyWithDigest(String hex) {
        return List.of(blobs().resolve(hex));
    }

    private Path blobs() {
        return directory.resolve("blobs/sha256");
    }

    /** Returns why this process finds nothing to share; empty if it can read a blob. */
    Optional<String> problem() {
        return ContentIndex.list(blobs(), 1).stream().anyMatch(Files::isReadable)
                ? Optional.empty()
                : Optional.of("found no layers of containerd to share: " + blobs() + " is missing, empty or unreadable;"
                        + " check banyan.mirror.content-store, or containerd.contentStore in the Helm chart");
    }
}
