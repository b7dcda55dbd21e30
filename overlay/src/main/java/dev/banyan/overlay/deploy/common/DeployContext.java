package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.Selector;
import dev.banyan.overlay.deploy.core.Application;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.records.DeploySettings;
import dev.banyan.overlay.deploy.records.DeploymentKey;
import dev.banyan.overlay.deploy.records.DeploymentRecords;
import dev.banyan.overlay.deploy.records.ImageRecords;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.files.release.store.StoredImages;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The services that the deployments of one group share, with shortcuts for reading the group's ledgers and stored versions.
 *
 * @param ownStore where this node keeps the versions that it deploys, if it has no receive directory
 */
public record DeployContext(
        DeployHost host,
        DeploymentRecords records,
        ReceiveStorage storage,
        Optional<Path> ownStore,
        DeployThread thread) {
    public DeployContext withThread(DeployThread other) {
        return new DeployContext(host, records, storage, ownStore, other);
    }

    public String self() {
        return host.self().name();
    }

    public String group() {
        return host.group();
    }

    public long nowNanos() {
        return host.nowNanos();
    }

    /** The name under which the images of a repository are stored as versions. */
    public String storedImageName(String repository) {
        return StoredImages.name(group(), repository);
    }

    public long imageRecordRevision(String author) {
        return records.images().revision(group(), author);
    }

    public DeploySettings settings() {
        return records.settings();
    }

    /** The directory that holds this node's versions. */
    public Optional<Path> directory() {
        return storage.directory().or(() -> ownStore);
    }

    public Optional<DeployedVersions> versionsOf(String name) {
        return directory().map(directory -> new DeployedVersions(storage.directories(), directory, name));
    }

    public ImageRecords.View images() {
        return records.images().view(host.group());
    }

    /** The images that running and retained versions need, each with one of the deployments that need it. */
    public Map<Application.Image, DeploymentKey> neededImages() {
        Map<Application.Image, DeploymentKey> needed = new HashMap<>();
        for (DeploymentKey key : records.trustedKeys(host.group())) {
            trusted(key)
                    .retainedVersions()
                    .forEach(
                            version -> version.application().images().forEach(image -> needed.putIfAbsent(image, key)));
        }
        return needed;
    }

    /**
     * A deployment's ledgers by environment, merged from the records of this node and the deployers that it follows.
     */
    public SortedMap<String, Ledger> trusted(String name) {
        return records.trustedLedgers(host.group(), name);
    }

    public Ledger trusted(DeploymentKey key) {
        return trusted(key.name()).getOrDefault(key.environment(), Ledger.EMPTY);
    }

    public Ledger displayedLedger(DeploymentKey key) {
        Ledger trustedLedger = trusted(key);
        return trustedLedger.head().isPresent()
                ? trustedLedger
                : records.displayedLedgers(host.group(), key.name()).getOrDefault(key.environment(), Ledger.EMPTY);
    }

    /** Whether a member's labels satisfy a selector, given as text. The empty selector matches all members. */
    public static boolean matches(String selector, Map<String, String> labels) {
        return selector.isEmpty() || Selector.parse(selector).matches(labels);
    }
}
