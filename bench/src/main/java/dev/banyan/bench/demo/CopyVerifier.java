package dev.banyan.bench.demo;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.overlay.base.digest.Sha256;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Verifies the copies on disk by their SHA-256, independently of the results that the nodes report. */
final class CopyVerifier {
    private static final int HASH_THREADS = 2;

    private CopyVerifier() {}

    /** The SHA-256 of a file, in hex. */
    static String sha256(Path file) throws IOException {
        return Sha256.hex(Files.newInputStream(file));
    }

    /**
     * Hashes the copies in parallel.
     *
     * @param copies the expected path of each copy, by node name
     * @return a description of each missing or corrupt copy, by node name
     * @throws BenchException if the thread is interrupted
     */
    static Map<String, String> findDefects(Map<String, Path> copies, String sha256) {
        ExecutorService hashers =
                Executors.newFixedThreadPool(HASH_THREADS, new DefaultThreadFactory("demo-hash", true));
        try {
            Map<String, CompletableFuture<String>> checks = new LinkedHashMap<>();
            copies.forEach((node, copy) ->
                    checks.put(node, CompletableFuture.supplyAsync(() -> defectOf(copy, sha256), hashers)));
            Map<String, String> defects = new TreeMap<>();
            checks.forEach((node, check) -> {
                String defect = check.join();
                if (!defect.isEmpty()) {
                    defects.put(node, defect);
                }
            });
            if (Thread.currentThread().isInterrupted()) {
                // An interrupted demo deletes its copies, so a missing copy does not mean that its node failed.
                throw new BenchException("the demo was interrupted");
            }
            return defects;
        } finally {
            hashers.shutdownNow();
        }
    }

    private static String defectOf(Path copy, String expected) {
        try {
            String actual = sha256(copy);
            return actual.equals(expected) ? "" : "has a corrupt copy: SHA-256 " + actual + " instead of " + expected;
        } catch (NoSuchFileException e) {
            return "did not receive the file";
        } catch (IOException e) {
            return "has an unreadable copy (" + e + ")";
        }
    }
}
