package dev.banyan.overlay.files.release.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.transfer.RollbackTarget;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.SampleTree;
import dev.banyan.overlay.files.release.core.ReleaseClock;
import dev.banyan.overlay.files.release.core.VersionHistory;
import dev.banyan.overlay.files.release.core.VersionId;
import dev.banyan.overlay.files.release.store.ContentId;
import dev.banyan.overlay.files.release.store.Integrity;
import dev.banyan.overlay.files.release.store.Pins;
import dev.banyan.overlay.files.release.store.StoredVersion;
import dev.banyan.overlay.files.release.store.VersionMetadata;
import dev.banyan.overlay.files.release.store.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Releases and rollbacks on one member's disk. All files have one fixed time, and every step uses a fresh receiver, as after a restart. */
@Tag("long")
class VersionActivatorTest {
    private static final FileTime FIXED = FileTime.fromMillis(315_532_800_000L);

    @TempDir
    private Path temp;

    private Path in;
    private Path app;
    private Versions versions;
    private final List<Activation> activations = new ArrayList<>();

    @BeforeEach
    void makeDirectories() throws IOException {
        in = Files.createDirectory(temp.resolve("in"));
        app = Files.createDirectory(temp.resolve("app"));
        versions = new Versions(in.resolve("app"), FileOpener.SYSTEM);
    }

    private Passage build(String text, long sentMillis) throws IOException {
        Files.setLastModifiedTime(Files.writeString(app.resolve("file"), text), FIXED);
        Files.setLastModifiedTime(app, FIXED);
        return Passage.of(app).sentAt(sentMillis);
    }

    private VersionId release(String text, long sentMillis) throws IOException {
        build(text, sentMillis).complete(in);
        return history().current().orElseThrow().id();
    }

    private ReceivedDirectories receiver() {
        return Passage.receiver(FileOpener.SYSTEM).withActivationListener(activations::add);
    }

    private Activation rollBack(VersionId id, long sentMillis) throws IOException {
        RollbackTarget target = new RollbackTarget(id.content(), List.of(), false, List.of());
        receiver().rollBack(in, Passage.header("app", 0, TransferKind.Rollback.to(id.manifest(), target, sentMillis)));
        return activations.get(activations.size() - 1);
    }

    private VersionHistory history() throws IOException {
        return versions.history();
    }

    private Path current() {
        return in.resolve("app/file");
    }

    private List<String> afterPruning() throws IOException {
        versions.prune(Instant.now().plus(Duration.ofMinutes(11)), Pins.NONE, List.of());
        List<String> kept = new ArrayList<>();
        for (StoredVersion version : versions.all()) {
            kept.add(Files.readString(version.files().resolve("file")));
        }
        return kept;
    }

    @Test
    void versionsThatDifferOnlyInTheirContentsHaveIdsOfTheirOwn() throws IOException {
        VersionId first = release("1.4.1", 1);
        VersionId second = release("1.4.2", 2);

        assertThat(second.manifest()).isEqualTo(first.manifest());
        assertThat(second.text()).isNotEqualTo(first.text());
        assertThat(history().predecessor()).contains(first);
        assertThat(rollBack(first, 3).version()).isEqualTo(first.text());
        assertThat(current()).hasContent("1.4.1");
    }

    @Test
    void theContentIdDoesNotDependOnTheOrderOfChunks() throws IOException {
        Passage passage = Passage.of(SampleTree.make(temp.resolve("large"), 60, 1));
        List<String> ids = new ArrayList<>();
        for (int seed = 0; seed < 3; seed++) {
            Path member = Files.createDirectory(temp.resolve("member" + seed));
            IncomingFile store = passage.open(member, FileOpener.SYSTEM);
            for (int chunk : seed == 0 ? passage.chunks(0).stream().sorted().toList() : passage.chunks(seed)) {
                passage.bring(chunk, store);
            }
            store.finish(passage.header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
            store.close();
            StoredVersion version = new Versions(member.resolve("app"), FileOpener.SYSTEM).get(1);
            assertThat(Integrity.findDamage(version, FileOpener.SYSTEM)).isEmpty();
            ids.add(version.metadata().content());
            ids.add(ContentId.of(version, FileOpener.SYSTEM));
        }
        assertThat(ids).containsOnly(ids.get(0));
    }

    @Test
    void aRollbackWithoutAContentIdIsRefusedIfItIsAmbiguous() throws IOException {
        VersionId first = release("1.4.1", 1);
        release("1.4.2", 2);

        assertThatThrownBy(() -> rollBack(new VersionId(first.manifest(), ""), 3))
                .hasMessageContaining("differ only in their contents");
        assertThat(current()).hasContent("1.4.2");
    }

    @Test
    void aReleaseThatFinishesAfterALaterOneIsRejected() throws IOException {
        Path slow = Files.createDirectory(temp.resolve("slow"));
        Files.writeString(slow.resolve("file"), "earlier");
        Passage earlier = Passage.of(slow).sentAt(1);
        IncomingFile store = earlier.open(in, FileOpener.SYSTEM);
        release("later", 2);

        assertThatThrownBy(() -> earlier.complete(store)).hasMessageContaining("superseded by a later release");
        store.discard();
        assertThat(current()).hasContent("later");
        assertThat(versions.all()).hasSize(1);
    }

    @Test
    void anImpossibleClockReadingBlocksNoLaterRelease() throws IOException {
        ReleaseClock clock = new ReleaseClock();
        clock.observe(Long.MAX_VALUE, 1000);

        assertThatThrownBy(() -> release("poison", Long.MAX_VALUE)).hasMessageContaining("is implausible");
        release("good", clock.next(1000));

        assertThat(history().applied().millis()).isEqualTo(1000);
    }

    @Test
    void releasesAndRollbacksAreOrderedAcrossRestarts() throws IOException {
        VersionId good = release("good", 1);
        release("bad", 2);
        rollBack(good, 10);

        assertThatThrownBy(() -> release("in flight", 9)).hasMessageContaining("superseded");
        assertThat(current()).hasContent("good");
        release("fixed", 11);
        assertThatThrownBy(() -> rollBack(good, 10)).hasMessageContaining("superseded");
        assertThat(current()).hasContent("fixed");
    }

    @Test
    void aFinishedReleaseThatIsAnnouncedAgainKeepsWhatTheApplicationChanged() throws IOException {
        Passage passage = build("good", 1);
        passage.complete(in);
        Files.writeString(in.resolve("app/app.log"), "order 17");

        IncomingFile again = Destination.of(in, passage.header, receiver(), FileOpener.SYSTEM)
                .open(true);
        assertThat(again.existing()).isPresent();
        again.discard();
        Files.writeString(current(), "edited");
        assertThatThrownBy(() -> Destination.of(in, passage.header, receiver(), FileOpener.SYSTEM)
                        .open(true))
                .hasMessageContaining("was received earlier");

        assertThat(activations).extracting(Activation::change).containsExactly(Activation.Change.REPEAT);
        assertThat(current()).hasContent("edited");
        assertThat(in.resolve("app/app.log")).exists();
    }

    @Test
    void sendingAModifiedVersionAgainNeitherHidesNorPrunesItsPredecessor() throws IOException {
        VersionId good = release("good", 1);
        release("bad", 2);
        Files.createDirectory(in.resolve("app/__pycache__"));
        release("bad", 3);

        assertThat(history().predecessor()).contains(good);
        assertThat(afterPruning()).containsExactly("good", "bad");
    }

    @Test
    void theVersionThatWasInUseLastIsKeptWheneverItCame() throws IOException {
        VersionId first = release("first", 1);
        release("second", 2);
        rollBack(first, 3);
        release("third", 4);

        assertThat(afterPruning()).containsExactly("first", "third");
    }

    @Test
    void theLastVersionWhoseHookSucceededIsNeverPruned() throws IOException {
        receiver().recordHookSuccess(in.resolve("app"), release("good", 1).text());
        release("broken 1", 2);
        release("broken 2", 3);
        release("broken 3", 4);
        assertThat(afterPruning()).containsExactly("good", "broken 2", "broken 3");

        receiver().recordHookSuccess(in.resolve("app"), release("fixed", 5).text());
        assertThat(afterPruning()).containsExactly("good", "broken 3", "fixed");
        receiver().recordHookSuccess(in.resolve("app"), release("better", 6).text());
        assertThat(afterPruning()).containsExactly("fixed", "better");
    }

    @Test
    void thePredecessorIsKeptWhateverTheTimesOfTheVersionsSay() throws IOException {
        release("first", 1);
        release("second", 2);
        release("third", 3);
        Files.setLastModifiedTime(in.resolve("app.versions/2/about"), FIXED);

        assertThat(afterPruning()).containsExactly("second", "third");
    }

    @Test
    void aVersionThatAnOperatorLinkedByHandIsTheCurrentOne() throws IOException {
        VersionId good = release("good", 1);
        Path files = in.resolve("app").toRealPath();
        release("bad", 2);
        Files.delete(in.resolve("app"));
        Files.createSymbolicLink(in.resolve("app"), files);

        assertThat(afterPruning()).contains("good");
        release("fixed", 3);
        assertThat(history().predecessor()).contains(good);
    }

    @ParameterizedTest
    @CsvSource({
        "delete,file is missing",
        "append,file was modified",
        "edit,file was modified",
        "edit and restore the time,the contents differ from the version ID",
        "relink,link was modified",
        "chmod -x,program was modified",
        "touch,",
        "add,"
    })
    void aRollbackSwitchesToAModifiedCopyAndReportsTheModification(String action, String damage) throws IOException {
        Files.createSymbolicLink(app.resolve("link"), Path.of("file"));
        Files.setAttribute(Files.writeString(app.resolve("program"), "x"), "unix:mode", 0755);
        VersionId good = release("good", 1);
        Path files = in.resolve("app").toRealPath();
        Path file = files.resolve("file");
        release("bad", 2);
        switch (action) {
            case "delete" -> Files.delete(file);
            case "append" -> Files.writeString(file, "good enough");
            case "edit" -> Files.writeString(file, "evil");
            case "edit and restore the time" -> Files.setLastModifiedTime(Files.writeString(file, "evil"), FIXED);
            case "relink" -> {
                Files.delete(files.resolve("link"));
                Files.createSymbolicLink(files.resolve("link"), Path.of("program"));
            }
            case "chmod -x" -> Files.setAttribute(files.resolve("program"), "unix:mode", 0644);
            case "touch" -> Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
            default -> Files.createDirectory(files.resolve("__pycache__"));
        }

        assertThat(rollBack(good, 3).damage()).isEqualTo(Optional.ofNullable(damage));
        assertThat(in.resolve("app").toRealPath()).isEqualTo(files);
    }

    /** Rewrites the receive directory to the layout and the metadata of nodes without content IDs. */
    private void storeAsAnOlderNode() throws IOException {
        List<StoredVersion> all = versions.all();
        int current = history().currentNumber();
        for (StoredVersion version : all) {
            VersionMetadata about = version.metadata();
            Files.writeString(version.directory().resolve("about"), """
                    {"format":1,"version":"%s","transfer":"%s","source":"source","contentBytes":%d,"entries":2,\
                    "keepVersions":1,"withOwners":false,"before":"%s"}""".formatted(
                            about.version(), about.transfer(), about.contentBytes(), about.before()));
        }
        Files.delete(in.resolve("app.versions/banyan-state"));
        Files.move(in.resolve("app.versions"), in.resolve(".app.versions"));
        Files.delete(in.resolve("app"));
        Files.createSymbolicLink(in.resolve("app"), Path.of(".app.versions/" + current + "/files"));
    }

    @Test
    void versionsOfAnOlderNodeKeepTheirPlaceAndTheirIds() throws IOException {
        VersionId first = new VersionId(release("first", 1).manifest(), "");
        release("second!", 2);
        storeAsAnOlderNode();
        receiver().pruneAndIdentifyAll(in);

        assertThat(history().predecessor()).contains(first);
        assertThat(rollBack(first, 3).damage()).isEmpty();
        assertThat(Files.readSymbolicLink(in.resolve("app"))).isEqualTo(Path.of(".app.versions/1/files"));
        release("the third", 4);
        assertThat(Files.readSymbolicLink(in.resolve("app"))).isEqualTo(Path.of("app.versions/3/files"));
        assertThat(history().predecessor()).contains(first);
        assertThat(afterPruning()).containsExactly("first", "the third");
    }

    @Test
    void versionsThatAnOlderNodeStoredUnderOneIdAreToldApartAtTheStart() throws IOException {
        VersionId first = release("1.4.1", 1);
        VersionId second = release("1.4.2", 2);
        storeAsAnOlderNode();

        receiver().pruneAndIdentifyAll(in);

        assertThat(history().current().orElseThrow().id()).isEqualTo(second);
        assertThat(history().predecessor()).contains(first);
    }

    @Test
    void aVersionOfAnOlderNodeIsToldApartFromANewOneWithTheSameManifest() throws IOException {
        VersionId first = release("1.4.1", 1);
        storeAsAnOlderNode();

        release("1.4.2", 2);

        assertThat(history().predecessor()).contains(first);
    }
}
