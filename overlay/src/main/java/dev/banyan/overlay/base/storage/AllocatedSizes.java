package dev.banyan.overlay.base.storage;

import dev.banyan.overlay.base.platform.Scratch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks the system's {@code du} for the allocated size of files, because Java reports only their lengths, which include holes. Blocking. */
public final class AllocatedSizes {
    /** The length from which {@link #holeBytes} examines a file. Running {@code du} would slow down the transfer of a shorter one. */
    public static final long SPARSE_BYTES_MIN = 128 << 20;

    private static final long PROBE_BYTES = 16 << 20;
    private static final int SAMPLES = 64;
    private static final int SAMPLE_BYTES = 4096;
    private static final Pattern LINE = Pattern.compile("(\\d{1,15})\t(.+)");

    private AllocatedSizes() {}

    /**
     * Estimates the total size of the holes in some files.
     *
     * @param lengths the length of each file, in bytes
     */
    public static long holeBytes(Map<Path, Long> lengths) {
        List<Path> large = lengths.keySet().stream()
                .filter(file -> lengths.getOrDefault(file, 0L) >= SPARSE_BYTES_MIN)
                .toList();
        long total = 0;
        for (Map.Entry<Path, Long> allocated : of(large).entrySet()) {
            long length = lengths.getOrDefault(allocated.getKey(), 0L);
            long holes = length - allocated.getValue();
            // A file system that compresses also allocates less than the length.
            total += holes > 0 && readsAsHoles(allocated.getKey(), length, holes) ? holes : 0;
        }
        return total;
    }

    /** Returns {@code holeBytes} if a directory's file system keeps holes; 0 if it fills them, or cannot be tested. */
    public static long holesKeptIn(Path directory, long holeBytes) {
        if (holeBytes == 0) {
            return 0;
        }
        try {
            Path probe = Scratch.createFile(directory, ".banyan-", ".probe");
            try (FileChannel file = FileChannel.open(probe, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(1), PROBE_BYTES);
                return of(List.of(probe)).getOrDefault(probe, PROBE_BYTES) < PROBE_BYTES / 2 ? holeBytes : 0;
            } finally {
                Files.deleteIfExists(probe);
            }
        } catch (IOException e) {
            return 0;
        }
    }

    /** Whether evenly spaced samples find about as many zeros as {@code holeBytes} predicts. */
    private static boolean readsAsHoles(Path file, long length, long holeBytes) {
        ByteBuffer zeros = ByteBuffer.allocate(SAMPLE_BYTES);
        int zeroSamples = 0;
        try (FileChannel channel = FileChannel.open(file)) {
            for (int sample = 0; sample < SAMPLES; sample++) {
                ByteBuffer read = ByteBuffer.allocate(SAMPLE_BYTES);
                channel.read(read, length / SAMPLES * sample);
                zeroSamples += read.flip().equals(zeros) ? 1 : 0;
            }
        } catch (IOException e) {
            return false;
        }
        return zeroSamples + SAMPLES / 8 >= holeBytes / (length / SAMPLES);
    }

    /** Returns the allocated bytes of each file. Omits the files that {@code du} does not report. */
    static Map<Path, Long> of(Collection<Path> files) {
        Map<String, Path> byText = new HashMap<>();
        files.forEach(file -> byText.put(file.toAbsolutePath().toString(), file));
        Map<Path, Long> sizes = new HashMap<>();
        for (String line :
                SystemCommand.run(List.of("du", "-kH", "--"), List.copyOf(byText.keySet()), Optional.empty())) {
            Matcher fields = LINE.matcher(line);
            if (fields.matches() && byText.containsKey(fields.group(2))) {
                sizes.put(byText.get(fields.group(2)), Long.parseLong(fields.group(1)) * 1024);
            }
        }
        return sizes;
    }
}
