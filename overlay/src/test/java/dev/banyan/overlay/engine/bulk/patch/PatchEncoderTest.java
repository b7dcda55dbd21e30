package dev.banyan.overlay.engine.bulk.patch;

import static dev.banyan.overlay.engine.bulk.patch.Contents.anyGzip;
import static dev.banyan.overlay.engine.bulk.patch.Contents.concat;
import static dev.banyan.overlay.engine.bulk.patch.Contents.edited;
import static dev.banyan.overlay.engine.bulk.patch.Contents.fixture;
import static dev.banyan.overlay.engine.bulk.patch.Contents.gzip;
import static dev.banyan.overlay.engine.bulk.patch.Contents.mixed;
import static dev.banyan.overlay.engine.bulk.patch.Contents.noise;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.tree.Cases;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PatchEncoderTest {
    private final Random random = new Random(1);
    private final CheckedCodec codec;

    PatchEncoderTest(@TempDir Path directory) {
        codec = new CheckedCodec(directory);
    }

    static LongStream seeds() {
        return Cases.seedStream(160);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void restoresAnyMembersAtAnyOffsetWithTrailingBytes(long seed) throws IOException {
        random.setSeed(seed * Words.HASH_MULTIPLIER);
        byte[] base = {};
        byte[] target = {};
        for (int i = random.nextInt(5); i >= 0; i--) {
            byte[] plain = mixed(random, random.nextInt(8 << random.nextInt(17)));
            byte[] next = random.nextInt(4) == 0 ? plain : edited(random, plain);
            long style = random.nextLong();
            byte[] member =
                    concat(anyGzip(new Random(style + random.nextInt(4) / 3), next), noise(random, random.nextInt(3)));
            base = concat(base, noise(random, random.nextInt(3)), anyGzip(new Random(style), plain));
            target = random.nextBoolean() ? concat(target, member) : concat(member, target);
        }
        codec.roundTrip(base, target);
        codec.roundTrip(gzip(base), gzip(target));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("long")
    void restoresDamagedMembersExactly(long seed) throws IOException {
        random.setSeed(seed * Words.HASH_MULTIPLIER);
        byte[] member = anyGzip(random, mixed(random, 4000));
        for (int i = 0; i < 25; i++) {
            codec.roundTrip(member, Contents.damaged(random, member));
            codec.roundTrip(Contents.damaged(random, member), member);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "pigz", "go"})
    void patchesTheTokensOfOtherCompressors(String tool) throws IOException {
        byte[] target = fixture(tool + "-2.gz");
        assertThat(codec.roundTrip(fixture(tool + "-1.gz"), target).length).isLessThan(target.length / 5);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 4, 8, 16, 31})
    void findsTheBlocksAfterOptionalHeaders(int flags) throws IOException {
        byte[] plain = mixed(random, 50_000);
        assertThat(codec.roundTrip(gzip(plain, flags), gzip(edited(random, plain), flags)).length)
                .isLessThan(5000);
    }

    @Test
    void restoresEmptyAndTinyContents() throws IOException {
        for (int baseBytes : new int[] {0, 1, 6, 24, 257}) {
            for (int targetBytes : new int[] {0, 1, 6, 24, 257}) {
                codec.roundTrip(new byte[baseBytes], new byte[targetBytes]);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void restoresABlockWhoseTokensCrossWindows(int literalCount) throws IOException {
        assertThat(codec.roundTrip(longestMatches(9, true), longestMatches(literalCount, true)).length)
                .isLessThan(500);
        assertThat(codec.scratchBytes()).isGreaterThan(PatchFormat.WINDOW_BYTES);
    }

    @Test
    void treatsANonCanonicalLengthAsRawBytes() throws IOException {
        codec.roundTrip(longestMatches(1, true), longestMatches(1, false));
        assertThat(codec.scratchBytes()).isZero();
    }

    @Test
    void copiesUnchangedMembersWithoutTokens() throws IOException {
        byte[] first = gzip(mixed(random, 400_000));
        byte[] second = gzip(mixed(random, 400_000));
        ByteArrayOutputStream patch = new ByteArrayOutputStream();
        assertThat(codec.encode(concat(first, second), concat(second, noise(random, 50), first), patch, 1000))
                .isTrue();
        assertThat(codec.scratchBytes()).isZero();
    }

    @Test
    void patchesAMemberThatDiffersOnlyNearItsEnd() throws IOException {
        byte[] start = mixed(random, 1_000_000);
        byte[] end = mixed(random, 100_000);
        byte[] base = gzip(concat(start, end));
        assertThat(codec.roundTrip(base, gzip(concat(start, edited(random, end)))).length)
                .isLessThan(8000);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600_000})
    @Tag("long")
    void findsTheOldLayerAmongThoseThatTheTargetRetains(int removedBytes) throws IOException {
        byte[] system = gzip(noise(random, 1_000_000));
        byte[] plain = mixed(random, 1_500_000);
        byte[] old = gzip(concat(noise(random, removedBytes), plain));
        byte[] rebuilt = gzip(concat(noise(random, 5), edited(random, plain)));
        assertThat(codec.roundTrip(concat(system, old), concat(system, rebuilt, old)).length)
                .isLessThan(rebuilt.length / 20);
    }

    @Test
    void declinesUnrelatedContentsBeforeWriting() throws IOException {
        byte[] base = mixed(random, 500_000);
        byte[] target = noise(random, 500_000);
        ByteArrayOutputStream patch = new ByteArrayOutputStream();
        assertThat(codec.encode(base, target, patch, 250_000)).isFalse();
        assertThat(codec.encode(gzip(base), gzip(target), patch, 250_000)).isFalse();
        assertThat(patch.size()).isZero();
    }

    @Test
    @Tag("long")
    void patchesUnchangedContentAfterMuchNewContentIfThePatchFits() throws IOException {
        byte[] kept = noise(random, 800_000);
        byte[] base = concat(noise(random, 600_001), kept);
        byte[] target = concat(noise(random, 700_000), kept);
        int size = codec.roundTrip(base, target).length;
        assertThat(size).isLessThan(701_000);
        assertThat(codec.encode(base, target, new ByteArrayOutputStream(), size))
                .isTrue();
        assertThat(codec.encode(base, target, new ByteArrayOutputStream(), size - 1L))
                .isFalse();
    }

    @Test
    void restoresScatteredCopiesFromATemporaryCopyOfTheBase() throws IOException {
        byte[] base = noise(random, 8 << 20);
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        for (int i = 0; i < 5000; i++) {
            target.write(base, random.nextInt(base.length - 200), 200);
        }
        assertThat(codec.roundTrip(base, target.toByteArray()).length).isLessThan(50_000);
        assertThat(codec.scratchBytes()).isEqualTo(base.length);
    }

    @Test
    @Tag("long")
    void keepsItsLimitsForDegenerateContents() throws IOException {
        for (byte[] unit : List.of(
                new byte[1],
                new byte[] {0x1F, (byte) 0x8B, 8, 8},
                new byte[] {0, 0, 0, -1, -1},
                Contents.gzipHeader(0),
                gzip(new byte[1]),
                gzip(noise(random, 300)),
                Contents.deflate(new byte[1 << 20], 6, Deflater.DEFAULT_STRATEGY, false))) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            while (body.size() < 1 << 20) {
                body.writeBytes(unit);
            }
            byte[] base = concat(Contents.gzipHeader(0), body.toByteArray());
            byte[] target = concat(Contents.gzipHeader(1), edited(random, body.toByteArray()));
            assertThat(codec.roundTrip(base, target).length).isLessThan(20_000);
        }
    }

    @Test
    void propagatesAFailureOfAnyTemporaryFileAndClosesTheOthers() throws IOException {
        byte[] plain = mixed(random, 400_000);
        PatchInput base = new ArrayInput(gzip(plain));
        PatchInput target = new ArrayInput(gzip(edited(random, plain), 1));
        IOException cancelled = new IOException("cancelled");
        for (int granted = 0; granted < 3; granted++) {
            int[] left = {granted};
            ScratchSpace scratch = () -> {
                if (left[0]-- == 0) {
                    throw cancelled;
                }
                return codec.open();
            };
            assertThatThrownBy(
                            () -> PatchEncoder.encode(base, target, OutputStream.nullOutputStream(), 100_000, scratch))
                    .isSameAs(cancelled);
            codec.release(Long.MAX_VALUE);
        }
    }

    /** Returns a member of one block with the fixed codes: literals, then matches of length 258 in either spelling. */
    private static byte[] longestMatches(int literalCount, boolean canonical) {
        String match = (canonical ? "11000101" : "1100010011111") + "00000";
        String bits = "110" + "00110001".repeat(literalCount) + match.repeat(140_000) + "0000000";
        BitSet block = new BitSet();
        for (int i = 0; i < bits.length(); i++) {
            block.set(i, bits.charAt(i) == '1');
        }
        return concat(Contents.gzipHeader(0), Arrays.copyOf(block.toByteArray(), (bits.length() + 7) / 8 + 8));
    }
}
