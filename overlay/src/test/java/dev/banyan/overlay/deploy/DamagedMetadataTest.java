package dev.banyan.overlay.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.FileDamage;
import dev.banyan.overlay.deploy.common.DeployedVersions;
import dev.banyan.overlay.deploy.common.DeploymentFile;
import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Follower;
import dev.banyan.overlay.deploy.core.Inspection;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.receive.Passage;
import dev.banyan.overlay.files.release.receive.ReceivedDirectories;
import dev.banyan.overlay.files.release.store.Integrity;
import dev.banyan.overlay.files.release.store.Pins;
import dev.banyan.overlay.files.release.store.SharedPaths;
import dev.banyan.overlay.files.release.store.SharedStorage;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.VersionMetadata;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damage to the metadata of a name with two versions, of which the second is current. */
@Tag("long")
class DamagedMetadataTest {
    private static final long SENT_MILLIS = 1_700_000_000_000L;

    @TempDir
    private Path temp;

    private final ReceivedDirectories receiver = Passage.receiver(FileOpener.SYSTEM);
    private Path in;
    private Versions versions;
    private DeployedVersions name;
    private StoredVersion current;
    private Content content;

    @BeforeEach
    void releaseTwice() throws IOException {
        in = Files.createDirectory(temp.resolve("in"));
        versions = receiver.versions(in, "app");
        name = new DeployedVersions(receiver, in, "app");
        release(1);
        release(2);
        current = versions.get(2);
        content = new Content(current.metadata().version(), current.metadata().content(), 0, false, "", List.of());
    }

    private void release(int number) throws IOException {
        Path app = Files.createDirectories(temp.resolve("app"));
        Files.writeString(app.resolve("file"), "v".repeat(number));
        Passage.of(app, "app", 1).sentAt(SENT_MILLIS + number).complete(in);
    }

    private Path about() {
        return current.directory().resolve("about");
    }

    private void sweepAfterTheGracePeriod() throws IOException {
        versions.prune(Instant.now().plus(VersionHistory.PRUNING_GRACE).plusSeconds(60), Pins.NONE, List.of());
    }

    @Test
    void aDamagedStateDoesNotChangeTheClockReadingThatSendersAreTold() throws IOException {
        FileDamage.forEach(
                in.resolve("app.versions/banyan-state"),
                () -> assertThat(receiver.lastAppliedStampMillis(in, "app")).isEqualTo(SENT_MILLIS + 2));
    }

    @Test
    void aVersionIsNeverListedWithAlteredMetadata() throws IOException {
        List<VersionMetadata> intact =
                versions.all().stream().map(StoredVersion::metadata).toList();

        FileDamage.forEach(
                about(),
                () -> assertThat(versions.all()).map(StoredVersion::metadata).isSubsetOf(intact));
    }

    @Test
    void damageDoesNotMoveADeploymentToAnotherGroup() throws IOException {
        DeploymentFile state = DeploymentFile.of("main", List.of(content), Follower.Stored.NONE);
        name.storeState(state);

        FileDamage.forEach(
                versions.layout().deploymentFile(),
                () -> assertThat(name.state()).isIn(Optional.empty(), Optional.of(state)));
    }

    @Test
    @Tag("smoke")
    void damageToTheCurrentVersionKeepsTheOthersForARollback() throws IOException {
        Files.write(about(), new byte[0]);

        sweepAfterTheGracePeriod();

        assertThat(versions.all()).map(StoredVersion::number).containsExactly(1);
        assertThat(in.resolve("app/file")).hasContent("vv");
    }

    @Test
    void aDamagedVersionIsPrunedAGracePeriodAfterItWasReplaced() throws IOException {
        Files.setLastModifiedTime(Files.write(about(), new byte[100]), FileTime.fromMillis(0));
        release(3);

        versions.prune(Instant.now(), Pins.NONE, List.of());
        assertThat(current.files()).exists();
        sweepAfterTheGracePeriod();

        assertThat(current.directory()).doesNotExist();
        assertThat(in.resolve("app/file")).hasContent("vvv");
    }

    @Test
    void aVersionOfALaterFormatIsNotPruned() throws IOException {
        Files.writeString(about(), "{\"format\":2,\"version\":{}}");
        release(3);

        sweepAfterTheGracePeriod();

        assertThat(current.files()).exists();
    }

    @Test
    void aPurgeDeletesADamagedVersion() throws IOException {
        Files.write(about(), new byte[0]);

        name.delete(true);

        assertThat(in).isEmptyDirectory();
    }

    @Test
    void aDamagedManifestFailsTheVerificationButNotTheNextRelease() throws IOException {
        Path manifest = Versions.manifestIn(current.directory());
        FileDamage.forEach(manifest, () -> {
            assertThat(Integrity.findDamage(current, FileOpener.SYSTEM)).isPresent();
            var base = receiver.openCurrentVersion(in.resolve("app"));
            if (base.isPresent()) {
                base.get().close();
            }
        });
        Files.write(manifest, new byte[0]);

        release(2);

        assertThat(versions.history().currentNumber()).isEqualTo(3);
    }

    @Test
    void aDamagedListOfSharedPathsIsDerivedFromTheLinks() throws IOException {
        List<String> shared = List.of("logs", "var/uploads");
        SharedPaths paths = new SharedPaths(current.directory());
        paths.link(new SharedStorage(in.resolve("app"), FileOpener.SYSTEM), shared, Optional.empty());
        Files.createSymbolicLink(current.files().resolve("other"), Path.of("file"));

        FileDamage.forEach(current.directory().resolve("shared"), () -> {
            assertThat(paths.linkedPaths()).isEqualTo(shared);
            assertThat(name.inspect(content.withShared(shared), false, false).presence())
                    .isEqualTo(Inspection.Presence.INTACT);
        });
    }

    @Test
    void aDamagedNameOfASingleFileIsDerivedFromTheManifest() throws IOException {
        current.setLinkTarget("file");

        FileDamage.forEach(
                current.directory().resolve("file"),
                () -> assertThat(current.linkTarget()).isEqualTo(current.files().resolve("file")));
    }

    @Test
    void anEarlierReleaseStaysSupersededIfBothRecordsOfTheOrderAreDamaged() throws IOException {
        Files.write(about(), new byte[100]);
        Files.write(in.resolve("app.versions/banyan-state"), new byte[100]);

        assertThatThrownBy(() -> release(1)).hasMessageContaining("superseded");
        release(3);
        assertThat(in.resolve("app/file")).hasContent("vvv");
    }

    @Test
    void nothingIsPrunedWhileThePinsAreUnreadable() throws IOException {
        release(3);
        Files.write(versions.layout().deploymentFile(), new byte[100]);

        assertThatThrownBy(() -> versions.prune(
                        Instant.now().plus(VersionHistory.PRUNING_GRACE.multipliedBy(2)),
                        DeploymentFile::pinnedIds,
                        List.of()))
                .hasMessageContaining("banyan-deployment");
        assertThat(versions.all()).hasSize(3);
    }
}
