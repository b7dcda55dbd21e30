package dev.banyan.server.admin.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.banyan.overlay.base.platform.ProcFiles;
import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageSettings;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.server.admin.upload.UploadException.Reason;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadStoreTest {
    private static final int CHUNK = 16 * 1024;
    private static final int LIMIT = 4 << 20;
    private static final Upload.Owner CI = new Upload.Owner("ci", "ci");

    private final AtomicLong nanos = new AtomicLong();
    private final List<SourceContent> opened = new ArrayList<>();

    @TempDir
    Path sources;

    @TempDir
    Path state;

    private UploadStore store;

    @BeforeEach
    void open() {
        store = new UploadStore(state, new UploadLimits(LIMIT), DiskBudget.withoutLimits(), nanos::get);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
        for (SourceContent content : opened) {
            content.close();
        }
    }

    private static byte[] random(int seed, int bytes) {
        byte[] data = new byte[bytes];
        new Random(seed).nextBytes(data);
        return data;
    }

    private SourceContent content(byte[] data) throws IOException {
        SourceContent content =
                SourceFile.open(Files.write(sources.resolve("f" + opened.size()), data), FileOpener.SYSTEM);
        opened.add(content);
        return content;
    }

    private static UploadDescription description(String name, ChunkIndex index) {
        return new UploadDescription(
                UploadDescription.Purpose.SEND, List.of(name), index, 0, false, FileMetadata.UNKNOWN, List.of());
    }

    private Upload begin(Upload.Owner owner, String name, byte[] data, byte[]... bases) throws IOException {
        return store.begin(
                owner,
                description(name, ChunkIndex.of(content(data))),
                Stream.of(bases)
                        .<UploadStore.Base>map(base -> () -> Optional.of(content(base)))
                        .toList());
    }

    private void send(Upload upload, byte[] data, List<Integer> chunks) throws IOException {
        upload.append(new ByteArrayInputStream(
                ChunkBatch.encode(content(data), upload.description().index(), chunks)));
    }

    private byte[] complete(Upload upload, byte[] data) throws IOException {
        int count = ChunkBatch.chunksPerBatch(upload.description().index(), store.nextBatchBytes());
        while (!upload.missingChunks().isEmpty()) {
            send(
                    upload,
                    data,
                    upload.missingChunks().stream().limit(count).boxed().toList());
        }
        Upload.Content content = upload.open();
        try {
            return content.readAll();
        } finally {
            content.close();
        }
    }

    @Test
    void holesAreNotUploaded() throws IOException {
        byte[] data = new byte[40 * CHUNK + 7];
        System.arraycopy(random(1, 5000), 0, data, 3 * CHUNK + 6000, 5000);

        Upload upload = begin(CI, "disk.img", data);

        assertThat(upload.missingChunks().stream()).containsExactly(3);
        assertThat(ChunkBatch.encode(content(data), upload.description().index(), List.of(3)))
                .hasSizeLessThan(5500);
        assertThat(complete(upload, data)).isEqualTo(data);
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
        store.removeExpired();
    }

    private static void assertRefused(Reason reason, String text, ThrowingCallable action) {
        assertThatThrownBy(action)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        UploadException.class, e -> assertThat(e.uploadReason()).isEqualTo(reason));
    }

    /** The files of uploads have no names, so only the process's descriptors show whether they occupy the disk. */
    private long filesHeld() throws IOException {
        assertThat(state).isEmptyDirectory();
        Optional<Path> open = ProcFiles.path("self/fd");
        assumeTrue(open.isPresent(), "only Linux lists the open files");
        try (Stream<Path> descriptors = Files.list(open.get())) {
            return descriptors.filter(this::isInState).count();
        }
    }

    private boolean isInState(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).startsWith(state.toRealPath());
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    @Test
    void contentOfAnySizeArrivesIntact() throws IOException {
        for (int bytes : new int[] {0, 1, CHUNK, CHUNK + 1, (2 << 20) + 7}) {
            byte[] data = random(bytes, bytes);
            assertThat(complete(begin(CI, "app", data), data)).isEqualTo(data);
        }
    }

    @Test
    void anInsertionCostsOnlyTheChunksThatItTouches() throws IOException {
        byte[] old = random(1, 50 * CHUNK + 100);
        int at = 20 * CHUNK + 5;
        byte[] next = ByteBuffer.allocate(old.length + 3)
                .put(old, 0, at)
                .put(new byte[3])
                .put(old, at, old.length - at)
                .array();
        Upload upload = begin(CI, "app", next, old);

        assertThat(upload.missingChunks().stream()).containsExactly(20);
        assertThat(complete(upload, next)).isEqualTo(next);
    }

    @Test
    void repeatedChunksAreAllCopiedFromOneOccurrence() throws IOException {
        byte[] data = new byte[9 * CHUNK];
        Arrays.fill(data, (byte) 1);

        assertThat(begin(CI, "app", data, Arrays.copyOf(data, CHUNK)).missingChunks().stream())
                .isEmpty();
    }

    @Test
    void theSameContentResumes() throws IOException {
        byte[] data = random(1, 3 * CHUNK);
        Upload first = begin(CI, "app", data);
        send(first, data, List.of(0, 2));

        Upload again = begin(CI, "app", data);

        assertThat(again.id()).isEqualTo(first.id());
        assertThat(again.missingChunks().stream()).containsExactly(1);
        assertRefused(Reason.INCOMPLETE, "lacks 1 of 3 chunks", again::open);
    }

    @Test
    void anUnfinishedUploadServesOnlyItsOwnerAndItsName() throws IOException {
        byte[] data = random(1, 3 * CHUNK);
        Upload first = begin(CI, "app", data);
        send(first, data, List.of(0, 1));
        byte[] changed = data.clone();
        changed[0]++;
        Upload.Owner colleague = new Upload.Owner("ci", "ci:other-repository");

        assertThat(begin(CI, "app", changed).missingChunks().stream()).containsExactly(0, 2);
        assertThat(begin(CI, "other", data).missingChunks().stream()).containsExactly(0, 1, 2);
        assertThat(begin(colleague, "app", data).missingChunks().stream()).containsExactly(0, 1, 2);
        assertRefused(Reason.UNKNOWN, "unknown", () -> store.get(colleague, first.id()));
    }

    @Test
    void aChunkWithAnotherDigestIsRefused() throws IOException {
        Upload upload = begin(CI, "app", random(1, CHUNK));

        assertRefused(Reason.INVALID, "chunk 0 of app", () -> send(upload, random(2, CHUNK), List.of(0)));
        assertThat(upload.missingChunks().stream()).containsExactly(0);
    }

    @Test
    void matchingChecksumsDoNotReplaceTheDigest() throws IOException {
        byte[] base = new byte[64 * CHUNK];
        byte[] entry = Base64.getDecoder()
                .decode(ChunkIndex.of(content(new byte[CHUNK])).encoded());
        entry[0]++;
        ChunkIndex index = ChunkIndex.decode(CHUNK, Base64.getEncoder().encodeToString(entry));

        Upload upload = store.begin(CI, description("app", index), List.of(() -> Optional.of(content(base))));

        assertThat(upload.missingChunks().stream()).containsExactly(0);
    }

    @Test
    void aBatchMayHaveGapsAndChunksThatTheNodeHas() throws IOException {
        byte[] data = random(1, 6 * CHUNK + 5);
        Upload upload = begin(CI, "app", data);

        send(upload, data, List.of(1));
        send(upload, data, List.of(0, 1, 2, 6, 4, 4));

        assertThat(upload.missingChunks().stream()).containsExactly(3, 5);
        assertThat(complete(upload, data)).isEqualTo(data);
    }

    @Test
    void onlyASoleUploadIsOfferedLargeBatches() throws IOException {
        begin(CI, "app", random(1, CHUNK));
        assertThat(store.nextBatchBytes()).isEqualTo(4 << 20);

        begin(CI, "other", random(2, CHUNK));
        assertThat(store.nextBatchBytes()).isEqualTo(1 << 20);
    }

    @Test
    void malformedBatchesAreRefused() throws IOException {
        Upload upload = begin(CI, "app", random(1, CHUNK));

        assertRefused(Reason.INVALID, "gzip", () -> upload.append(new ByteArrayInputStream(new byte[] {1, 2, 3})));
        assertRefused(Reason.INVALID, "truncated", () -> upload.append(new ByteArrayInputStream(gzip(new byte[100]))));
        assertRefused(
                Reason.INVALID,
                "outside 0 to 0",
                () -> upload.append(new ByteArrayInputStream(gzip(new byte[] {0, 0, 0, 1}))));
        assertRefused(Reason.INVALID, "expands", () -> send(upload, random(1, CHUNK), Collections.nCopies(257, 0)));
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    @Test
    void anOversizedUploadIsRefusedBeforeItsFirstByte() throws IOException {
        assertRefused(Reason.TOO_LARGE, UploadLimits.SETTING, () -> begin(CI, "app", random(1, LIMIT + 1)));
        assertThat(filesHeld()).isZero();
    }

    @Test
    void holesDoNotCountTowardTheSizeLimit() throws IOException {
        byte[] sparse = new byte[2 * LIMIT];
        sparse[LIMIT] = 1;

        assertThat(begin(CI, "app", sparse).missingChunks().cardinality()).isOne();
        store = new UploadStore(state, new UploadLimits(LIMIT / 16), DiskBudget.withoutLimits(), nanos::get);
        assertRefused(Reason.TOO_LARGE, "with its holes", () -> begin(CI, "app", new byte[2 * LIMIT]));
    }

    @Test
    void uploadsShareTheDiskBudgetAndReturnTheirSpace() throws IOException {
        DiskBudget budget = new DiskBudget(new StorageSettings(OptionalLong.of(0), 3 << 20, List.of()));
        store = new UploadStore(state, new UploadLimits(LIMIT), budget, nanos::get);
        begin(CI, "first", random(1, 2 << 20));

        assertRefused(Reason.NO_SPACE, "second", () -> begin(CI, "second", random(1, 2 << 20)));
        advance(UploadLimits.IDLE_TIMEOUT);
        assertThat(begin(CI, "second", random(1, 2 << 20)).missingChunks().isEmpty())
                .isFalse();
    }

    @Test
    void aStalledUploadIsDeletedEvenIfItRepeatsOldChunks() throws IOException {
        byte[] data = random(1, 2 * CHUNK);
        Upload upload = begin(CI, "app", data);
        send(upload, data, List.of(0));
        advance(UploadLimits.IDLE_TIMEOUT.minusSeconds(1));
        send(store.get(CI, upload.id()), data, List.of(0));
        assertThat(filesHeld()).isOne();

        advance(Duration.ofSeconds(1));

        assertThat(filesHeld()).isZero();
        assertRefused(Reason.UNKNOWN, "expired", () -> store.get(CI, upload.id()));
        assertRefused(Reason.UNKNOWN, "expired", () -> send(upload, data, List.of(1)));
    }

    @Test
    void anUploadThatMakesProgressDoesNotExpire() throws IOException {
        Duration step = UploadLimits.IDLE_TIMEOUT.dividedBy(2);
        int steps = (int) Duration.ofHours(7).dividedBy(step);
        byte[] data = random(1, (steps + 1) * CHUNK);
        Upload upload = begin(CI, "app", data);
        for (int chunk = 0; chunk < steps; chunk++) {
            send(store.get(CI, upload.id()), data, List.of(chunk));
            advance(step);
        }

        assertThat(store.get(CI, upload.id()).missingChunks().stream()).containsExactly(steps);
    }

    @Test
    void aGrantHasALimitedNumberOfUploadsAndReplacesAnIdleOne() throws IOException {
        for (int i = 0; i < UploadLimits.PER_GRANT_MAX; i++) {
            begin(CI, "app-" + i, new byte[1]);
        }
        assertRefused(
                Reason.TOO_MANY,
                "the grant ci has 16 uploads, which is the limit; retry when one has finished, or has been idle for 3",
                () -> begin(CI, "more", new byte[1]));
        begin(new Upload.Owner("other", "other"), "app", new byte[1]);

        advance(UploadLimits.REPLACEABLE_AFTER);
        begin(CI, "more", new byte[1]);

        assertThat(filesHeld()).isEqualTo(UploadLimits.PER_GRANT_MAX + 1);
    }

    @Test
    void allGrantsTogetherHaveALimitedNumberOfUploads() throws IOException {
        for (int i = 0; i < UploadLimits.TOTAL_MAX; i++) {
            begin(new Upload.Owner("grant-" + i, ""), "app", new byte[1]);
        }
        assertRefused(Reason.TOO_MANY, "the node has 64", () -> begin(CI, "app", new byte[1]));
    }

    @Test
    void aTransferKeepsItsContentUntilItClosesIt() throws IOException {
        byte[] data = random(1, CHUNK);
        Upload upload = begin(CI, "app", data, data);
        Upload.Content content = upload.open();

        store.remove(upload);
        assertThat(content.readAll()).isEqualTo(data);
        content.close();

        assertThat(filesHeld()).isZero();
    }
}
