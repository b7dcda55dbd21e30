package dev.banyan.server.admin.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.NoSpaceException;
import dev.banyan.server.admin.upload.UploadLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagingAreaTest {
    private static final StagingArea.Owner CI = new StagingArea.Owner("ci", "shop");
    private static final byte[] PART = {1, 2, 3};
    private static final String DIGEST = Sha256.prefixedHex(PART);

    @TempDir
    Path state;

    private Path directory;
    private StagingArea staging;
    private long nowNanos;

    @BeforeEach
    void open() {
        directory = state.resolve("uploads");
        staging = new StagingArea(
                directory, new UploadLimits(Long.MAX_VALUE), DiskBudget.withoutLimits(), () -> nowNanos);
    }

    /** Sends one part after each step. */
    private static RequestBody body(OptionalLong length, Runnable... steps) {
        Queue<Runnable> left = new ArrayDeque<>(List.of(steps));
        return new RequestBody() {
            @Override
            public OptionalLong length() {
                return length;
            }

            @Override
            public Optional<byte[]> next() {
                return Optional.ofNullable(left.poll()).map(step -> {
                    step.run();
                    return PART;
                });
            }
        };
    }

    private void append(BlobUpload upload, Runnable... steps) throws IOException {
        staging.append(upload, OptionalLong.empty(), body(OptionalLong.empty(), steps));
    }

    private void uploadBlob() throws IOException {
        BlobUpload upload = staging.startUpload(CI);
        append(upload, () -> {});
        staging.complete(upload, DIGEST);
    }

    private void pass(Duration time) {
        nowNanos += time.toNanos();
        staging.deleteExpired();
    }

    private static void assertRefused(int status, ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        RegistryException.class, e -> assertThat(e.status()).isEqualTo(status));
    }

    @Test
    void anAbandonedUploadIsDeleted() throws IOException {
        BlobUpload upload = staging.startUpload(CI);
        append(upload, () -> {});
        pass(UploadLimits.IDLE_TIMEOUT);
        assertThat(staging.requireUpload(CI, upload.id()).bytes()).isEqualTo(3);

        pass(Duration.ofNanos(1));
        assertRefused(404, () -> staging.requireUpload(CI, upload.id()));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void anUploadThatMakesProgressNeverExpiresNorDoTheBlobsBeforeIt() throws IOException {
        uploadBlob();
        BlobUpload upload = staging.startUpload(CI);
        Runnable[] steps = new Runnable[24 * 12];
        Arrays.fill(steps, (Runnable) () -> pass(Duration.ofMinutes(5)));

        append(upload, steps);
        assertThat(upload.bytes()).isEqualTo(3L * steps.length);
        staging.complete(upload, Sha256.prefixedHex(Files.readAllBytes(upload.file())));
        pass(StagingArea.BLOB_TIMEOUT);

        assertThat(staging.find(CI, DIGEST)).isPresent();
    }

    @Test
    void completedPushesDoNotKeepTheBlobOfAnAbandonedOne() throws IOException {
        uploadBlob();
        pass(StagingArea.BLOB_TIMEOUT);
        String empty = Sha256.prefixedHex(new byte[0]);
        staging.complete(staging.startUpload(CI), empty);
        staging.releaseBlobs(CI, List.of(empty));
        staging.startUpload(new StagingArea.Owner("ci", "bank"));

        pass(Duration.ofNanos(1));
        assertThat(staging.find(CI, DIGEST)).isEmpty();
    }

    @Test
    void anInterruptedRequestCanBeResumedButNotJoined() throws IOException {
        BlobUpload upload = staging.startUpload(CI);
        assertRefused(
                408,
                () -> append(upload, () -> assertRefused(416, () -> append(upload)), () -> {
                    throw new RegistryException(408, RegistryException.Code.BLOB_UPLOAD_INVALID, "stalled");
                }));

        staging.append(upload, OptionalLong.of(3), body(OptionalLong.of(3), () -> {}));
        staging.complete(upload, Sha256.prefixedHex(new byte[] {1, 2, 3, 1, 2, 3}));
        assertThat(upload.file()).hasSize(6);
    }

    @Test
    void aBlobWithoutAManifestIsDeletedAfterItsLastUse() throws IOException {
        uploadBlob();
        uploadBlob();
        pass(StagingArea.BLOB_TIMEOUT);
        assertThat(staging.findShared("other", any -> true, DIGEST)).isEmpty();
        assertThat(staging.findShared("ci", "bank"::equals, DIGEST)).isEmpty();
        Path file = staging.findShared("ci", "shop"::equals, DIGEST).orElseThrow();

        pass(StagingArea.BLOB_TIMEOUT);
        assertThat(file).hasBinaryContent(PART);
        pass(Duration.ofNanos(1));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aBlobOfAStoredImageIsDeletedSooner() throws IOException {
        uploadBlob();
        staging.releaseBlobs(CI, List.of(DIGEST));
        pass(StagingArea.RELEASE_DELAY.plusNanos(1));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void anUploadBeyondTheDiskIsRefusedBeforeItsFirstByte() throws IOException {
        BlobUpload upload = staging.startUpload(CI);
        assertThatThrownBy(() -> staging.append(upload, OptionalLong.empty(), body(OptionalLong.of(1L << 60))))
                .isInstanceOf(NoSpaceException.class);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aGrantAtItsLimitWaitsForAnIdleUploadAndDoesNotBlockOthers() throws IOException {
        for (int count = 0; count < StagingArea.UPLOADS_MAX; count++) {
            staging.startUpload(CI);
        }
        assertRefused(429, () -> staging.startUpload(CI));
        assertThat(staging.startUpload(new StagingArea.Owner("other", "shop")).file())
                .exists();

        pass(UploadLimits.REPLACEABLE_AFTER);
        assertThat(staging.startUpload(CI).file()).exists();
    }

    @Test
    void aRestartDeletesEverything() throws IOException {
        uploadBlob();
        staging.startUpload(CI);
        open();
        assertThat(directory).doesNotExist();
    }
}
