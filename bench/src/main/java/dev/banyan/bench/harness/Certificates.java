package dev.banyan.bench.harness;

import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.server.identity.ca.CaDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A certificate authority for the nodes of one run. Failures throw a {@link BenchException}. */
public final class Certificates {
    private static final Duration LIFETIME = Duration.ofDays(90);

    private final Path directory;
    private final CaDirectory authority;

    /** Creates the authority in a directory, which also receives the certificates. */
    public Certificates(Path directory) {
        this.directory = directory;
        authority = new CaDirectory(directory.resolve("ca"));
        try {
            authority.create("banyan", LIFETIME, Instant.now());
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Issues a node's certificate, and returns the settings that use it. */
    public Map<String, Object> issue(String node) {
        try {
            CaDirectory.Request request =
                    new CaDirectory.Request(node, LIFETIME, directory.resolve(node), List.of(), false);
            SecuritySettings.Files files =
                    authority.issue(request, Instant.now()).files();
            return Map.of(
                    "banyan.security.certificate",
                    files.certificate().toString(),
                    "banyan.security.key",
                    files.key().toString(),
                    "banyan.security.trusted",
                    files.trusted().toString());
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static BenchException failure(IOException e) {
        return new BenchException("cannot create the certificates of the nodes: " + e.getMessage(), e);
    }
}
