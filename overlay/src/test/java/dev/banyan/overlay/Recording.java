package dev.banyan.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/** Facts about a released interface, one per line. Lines are added at a release. */
public record Recording(Path file) {
    /** The recording of this name in the test resources. */
    public static Recording of(String name) {
        return new Recording(Path.of("src/test/resources/released", name + ".txt"));
    }

    /** The recorded facts. */
    public List<String> lines() throws IOException {
        return Files.readAllLines(file);
    }

    /** Proposes the facts of the present build, and fails if they lack a recorded one. */
    public void verify(Collection<String> facts) throws IOException {
        propose(facts);
        assertThat(lines().stream().filter(line -> !facts.contains(line)))
                .as("lines of %s that no longer hold", file)
                .isEmpty();
    }

    /** Writes the facts of the present build to {@code target/released}, from where a release copies the new ones. */
    public void propose(Collection<String> facts) throws IOException {
        Files.write(Files.createDirectories(Path.of("target/released")).resolve(file.getFileName()), facts);
    }
}
