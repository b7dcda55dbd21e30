package dev.banyan.server.identity.issuer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.overlay.group.enrol.Declaration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IssuerDirectoryTest {
    @TempDir
    Path root;

    private IssuerDirectory directory;
    private TokenEntry token;

    @BeforeEach
    void useAToken() throws IOException {
        directory = IssuerDirectory.in(root);
        directory.create("c", Instant.now());
        directory.createToken(
                new TokenEntry.Terms(1, false, List.of(), false, List.of()),
                Duration.ofHours(1),
                List.of("127.0.0.1:7360"),
                Instant.now());
        token = directory.tokens().get(0);
        directory.countUse(token);
    }

    private Path file(String kind, String name) {
        return directory.path().resolve(kind).resolve(name + ".json");
    }

    @Test
    @Tag("long")
    void aFlippedBitNeverChangesAValue() throws Exception {
        directory.write(new EnrolledNode(
                "web", "k", true, 1, token.id(), true, new Declaration("", List.of()), new EnrolledNode.First("k", 1)));

        assertSameOrUnreadable(file("uses", token.id()), () -> directory.uses(token));
        assertSameOrUnreadable(file("tokens", token.id()), () -> directory.token(token.id()));
        assertSameOrUnreadable(file("nodes", "web"), () -> directory.node("web"));
    }

    private static void assertSameOrUnreadable(Path file, Callable<Object> read) throws Exception {
        Object written = read.call();
        byte[] intact = Files.readAllBytes(file);
        for (int bit = 0; bit < intact.length * 8; bit++) {
            byte[] damaged = intact.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            Files.write(file, damaged);
            try {
                assertThat(read.call()).as("bit %d of %s", bit, file).isEqualTo(written);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining(file.toString());
            }
        }
    }

    @Test
    void filesAreCompatibleWithReleasesWithoutChecksums() throws IOException {
        Path file = file("uses", token.id());
        String earlier = "{\"format\":1,\"count\":1}";
        assertThat(new ObjectMapper().readTree(Files.readAllBytes(file))).hasToString(earlier);

        Files.writeString(file, earlier + "\n");

        assertThat(directory.uses(token)).isEqualTo(1);
    }
}
