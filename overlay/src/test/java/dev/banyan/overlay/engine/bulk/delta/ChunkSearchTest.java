package dev.banyan.overlay.engine.bulk.delta;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.tree.Cases;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkSearchTest {
    private static final int CHUNK = 4096;

    private final Random random = new Random(1);

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static byte[] join(byte[]... parts) {
        byte[] all = new byte[Arrays.stream(parts).mapToInt(part -> part.length).sum()];
        int at = 0;
        for (byte[] part : parts) {
            System.arraycopy(part, 0, all, at, part.length);
            at += part.length;
        }
        return all;
    }

    /** The whole chunks of the new version that are found in the earlier one. */
    private static BitSet found(byte[] earlier, byte[] now) {
        int count = now.length / CHUNK;
        long[] sums = IntStream.range(0, count)
                .mapToLong(chunk -> ChunkSums.of(Unpooled.wrappedBuffer(now, chunk * CHUNK, CHUNK)))
                .toArray();
        ChunkSearch search = new ChunkSearch(CHUNK, IntStream.range(0, count).toArray(), sums, earlier.length);
        BitSet found = new BitSet();
        boolean more = true;
        while (more) {
            more = search.next(
                    (position, into, from, length) ->
                            System.arraycopy(earlier, Math.toIntExact(position), into, from, length),
                    new ChunkSearch.CandidateVerifier<RuntimeException>() {
                        @Override
                        public boolean verify(int chunk, byte[] bytes, int from, int length) {
                            assertThat(found.get(chunk)).as("found once").isFalse();
                            boolean right = Arrays.equals(
                                    bytes, from, from + length, now, chunk * CHUNK, chunk * CHUNK + length);
                            found.set(chunk, right);
                            return right;
                        }

                        @Override
                        public void duplicate(int right, int other) {
                            assertThat(found.get(other)).as("found once").isFalse();
                            found.set(other);
                        }
                    });
        }
        return found;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 10, CHUNK - 1, CHUNK, 5 * CHUNK + 77})
    void whatWasInsertedBeforeChunksDoesNotHideThem(int inserted) {
        byte[] earlier = bytes(3 * ChunkSearch.PIECE_BYTES + 123);
        byte[] now = join(bytes(inserted), earlier);
        BitSet found = found(earlier, now);
        assertThat(found.nextSetBit(0)).isEqualTo((inserted + CHUNK - 1) / CHUNK);
        assertThat(found.cardinality()).isEqualTo(now.length / CHUNK - (inserted + CHUNK - 1) / CHUNK);
    }

    @Test
    void whatWasRemovedMovedOrChangedCostsOnlyTheChunksAroundIt() {
        byte[] one = bytes(50 * CHUNK + 5);
        byte[] two = bytes(70 * CHUNK + 9);
        byte[] three = bytes(60 * CHUNK);
        byte[] earlier = join(one, bytes(1000), two, three);
        byte[] now = join(three, two, one);
        now[200 * 20] ^= 1;
        assertThat(now.length / CHUNK - found(earlier, now).cardinality()).isBetween(1, 3);
    }

    @Test
    void chunksThatAreAlikeAreAllFoundInOnePlace() {
        byte[] zeros = new byte[30 * CHUNK];
        byte[] earlier = join(bytes(100), new byte[CHUNK], bytes(100));
        assertThat(found(earlier, zeros).cardinality()).isEqualTo(30);
    }

    @Test
    void nothingIsFoundInAnotherFile() {
        assertThat(found(bytes(500 * CHUNK), bytes(500 * CHUNK)).isEmpty()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK - 1, CHUNK, CHUNK + 1})
    void anEarlierVersionMayBeShort(int length) {
        byte[] earlier = bytes(length);
        byte[] now = join(bytes(CHUNK), earlier, bytes(CHUNK));
        assertThat(found(earlier, now).cardinality()).isEqualTo(length >= CHUNK ? 1 : 0);
    }

    /** Compares with a search that tries all offsets. */
    @Test
    @Tag("long")
    void allIsFoundThatASlowSearchFinds() {
        for (int round = 0; round < Cases.count("banyan.seeds", 20); round++) {
            byte[] earlier = bytes(20 * CHUNK + random.nextInt(CHUNK));
            byte[] now = earlier.clone();
            for (int change = 0; change < 6; change++) {
                int from = random.nextInt(now.length);
                int until = Math.min(now.length, from + random.nextInt(2000));
                now = join(
                        Arrays.copyOf(now, from), bytes(random.nextInt(3)), Arrays.copyOfRange(now, until, now.length));
            }
            TreeSet<String> all = new TreeSet<>();
            for (int from = 0; from + CHUNK <= earlier.length; from++) {
                all.add(Long.toHexString(ChunkSums.of(Unpooled.wrappedBuffer(earlier, from, CHUNK))));
            }
            BitSet expected = new BitSet();
            for (int chunk = 0; chunk < now.length / CHUNK; chunk++) {
                expected.set(
                        chunk,
                        all.contains(
                                Long.toHexString(ChunkSums.of(Unpooled.wrappedBuffer(now, chunk * CHUNK, CHUNK)))));
            }
            // After a hit the search goes on behind it: where two hits overlap, one is enough.
            BitSet found = found(earlier, now);
            BitSet missed = (BitSet) expected.clone();
            missed.andNot(found);
            assertThat(missed.cardinality()).isLessThanOrEqualTo(1);
        }
    }
}
