package dev.banyan.overlay;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Damages a small file as a disk or a power failure can. */
public final class FileDamage {
    /** Runs while the file is damaged. */
    @FunctionalInterface
    public interface Check {
        void run() throws IOException;
    }

    private FileDamage() {}

    /** Runs the check with the file empty, filled with zeros, and with each single bit flipped. Then restores the file. */
    public static void forEach(Path file, Check check) throws IOException {
        byte[] intact = Files.readAllBytes(file);
        List<byte[]> variants = new ArrayList<>(List.of(new byte[0], new byte[intact.length]));
        for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
            byte[] flipped = intact.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            variants.add(flipped);
        }
        // Thousands of warnings would hide the rest of the test log.
        Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        Level level = log.getLevel();
        log.setLevel(Level.OFF);
        try {
            run(file, variants, check);
        } finally {
            log.setLevel(level);
        }
        Files.write(file, intact);
    }

    private static void run(Path file, List<byte[]> variants, Check check) throws IOException {
        for (int index = 0; index < variants.size(); index++) {
            // Some file systems flush a file that is truncated and rewritten.
            Files.deleteIfExists(file);
            Files.write(file, variants.get(index));
            try {
                check.run();
            } catch (AssertionError | IOException | RuntimeException e) {
                String damage = index < 2 ? variants.get(index).length + " zeros" : "flipped bit " + (index - 2);
                throw new AssertionError(file.getFileName() + " with " + damage + ": " + e, e);
            }
        }
    }

    /** The only file in a directory. */
    public static Path onlyFile(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.reduce((one, other) -> {
                        throw new AssertionError("found both " + one + " and " + other);
                    })
                    .orElseThrow();
        }
    }
}
