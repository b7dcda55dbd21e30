package dev.banyan.tree.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.banyan.tree.Cases;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Gives a decoder messages with some bytes changed, half of them cut off, as many as {@code banyan.fuzz} says. */
public final class Damage {
    /** Bytes; a JVM may load classes with the first messages. */
    private static final long HEAP_MOST = 16 << 20;

    private static final int MESSAGES = Cases.damagedMessages();

    private Damage() {}

    /** Reads a message, and throws only what is no error of the decoder's. */
    @FunctionalInterface
    public interface Decoder {
        /**
         * Decodes damaged bytes.
         *
         * @param kind of which of the valid messages the bytes were
         */
        void decode(int kind, byte[] bytes);
    }

    /** Fails if one of the messages costs more heap than any that is valid may. */
    public static void to(List<byte[]> valid, Decoder decoder) {
        ThreadMXBean heap = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < MESSAGES; i++) {
            int kind = random.nextInt(valid.size());
            byte[] bytes = valid.get(kind).clone();
            for (int k = random.nextInt(4); k >= 0; k--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            byte[] damaged = random.nextBoolean() ? bytes : Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
            long before = heap.getCurrentThreadAllocatedBytes();
            decoder.decode(kind, damaged);
            assertThat(heap.getCurrentThreadAllocatedBytes() - before)
                    .as("heap for message %d", i)
                    .isLessThan(HEAP_MOST);
        }
    }
}
