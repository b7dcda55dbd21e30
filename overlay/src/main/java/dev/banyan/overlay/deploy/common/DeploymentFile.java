package dev.banyan.overlay.deploy.common;

import dev.banyan.overlay.base.json.JsonFile;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.deploy.core.Installed;
import dev.banyan.overlay.deploy.core.Lineage;
import dev.banyan.overlay.deploy.core.Migrator;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.store.VersionLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's state of a deployed name, stored beside its versions. The components, including those of the nested records, are JSON fields on disk.
 *
 * @param group the group in which the name is deployed
 * @param pinned the versions that the deployment needs, and that therefore must not be pruned
 */
public record DeploymentFile(
        int format,
        String group,
        List<Content> pinned,
        Optional<Installed> installed,
        Lineage lineage,
        String environment,
        List<Migrator.Run> migrations) {
    /** The format version. It is not raised for new fields that earlier releases can ignore. */
    private static final int FORMAT = 1;

    private static final Logger LOG = LoggerFactory.getLogger(DeploymentFile.class);

    public DeploymentFile {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(lineage, "lineage");
        pinned = List.copyOf(pinned);
        // Absent in the files of earlier releases.
        environment = Objects.requireNonNullElse(environment, "");
        migrations = List.copyOf(Objects.requireNonNullElse(migrations, List.of()));
    }

    public static DeploymentFile of(String group, List<Content> pinned, Follower.Stored state) {
        return new DeploymentFile(
                FORMAT, group, pinned, state.installed(), state.lineage(), state.environment(), state.migrations());
    }

    public Follower.Stored state() {
        return new Follower.Stored(installed, lineage, environment, migrations);
    }

    /** Whether the deployment still claims the name. After a removal, the file remains for its lineage. */
    public boolean isInUse() {
        return installed.isPresent() || !pinned.isEmpty();
    }

    /**
     * Reads the IDs of the versions that the deployment of a name needs; empty if the name is not deployed.
     *
     * @throws IOException if the file is unreadable, so that nothing is pruned until the file has been restored
     */
    public static List<VersionId> pinnedIds(VersionLayout layout) throws IOException {
        if (isUnreadable(layout)) {
            throw new IOException(
                    "cannot read " + layout.deploymentFile() + "; delete it if the name is no longer deployed");
        }
        return read(layout).map(DeploymentFile::pinned).orElse(List.of()).stream()
                .map(DeployedVersions::idOf)
                .toList();
    }

    /** Whether the file exists, but cannot be read or is damaged. */
    static boolean isUnreadable(VersionLayout layout) throws IOException {
        return Files.exists(layout.deploymentFile()) && read(layout).isEmpty();
    }

    /**
     * Reads the file. Returns empty if it is missing, unreadable or damaged; the state is then rebuilt from the
     * deployment's records.
     */
    static Optional<DeploymentFile> read(VersionLayout layout) throws IOException {
        Path file = layout.deploymentFile();
        try {
            return Optional.of(JsonFile.read(file, DeploymentFile.class, FORMAT));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            LOG.warn("ignoring {}: {}", file, e.toString());
            return Optional.empty();
        }
    }
}
