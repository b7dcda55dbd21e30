package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.Savings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The savings of recipients reach the source. The nodes are a chain below "a". */
@Tag("long")
class SavingsNodesTest {
    private static final String TEXT = "some text ".repeat(200_000);
    private static final long BOTH_BYTES = 2L * TEXT.length();

    @TempDir
    static Path directory;

    private static Nodes nodes;

    @BeforeAll
    static void start() {
        nodes = new Nodes(directory)
                .startAll(
                        List.of("a", "b", "c"),
                        s -> s.with("banyan.tree.fan-out", 1).with("banyan.bulk.patch", "always"));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static Savings savings(Transfer transfer) throws Exception {
        Nodes.assertVerified(transfer, "b", "c");
        assertThat(transfer.savings().unreported()).isZero();
        return transfer.savings();
    }

    @Test
    void aFileIsCompressedAtFirstAndThenReused() throws Exception {
        Nodes.Party party = nodes.party("file").receiveEverywhere();
        Path file = Files.writeString(directory.resolve("text"), TEXT);
        Transfer first = party.at("a").send(file);
        long saved = savings(first).compressionBytes();
        party.assertReceived(file, "b", "c");
        assertThat(saved).isBetween(BOTH_BYTES * 9 / 10, BOTH_BYTES);
        assertThat(party.at("c").savings(first.id()).orElseThrow().totalBytes()).isEqualTo(saved / 2);

        assertThat(savings(party.at("a").send(file)).reuseBytes()).isEqualTo(BOTH_BYTES);
    }

    @Test
    void pipedInputIsCompressed() throws Exception {
        Nodes.Party party = nodes.party("pipe").receiveEverywhere();
        Transfer piped = party.at("a")
                .send("piped", Source.single(ByteString.fromString(TEXT)), SendOptions.defaults())
                .toCompletableFuture()
                .join();
        assertThat(savings(piped).compressionBytes()).isBetween(BOTH_BYTES * 9 / 10, BOTH_BYTES);
        assertThat(party.target("c").resolve("piped")).hasContent(TEXT);
    }
}
