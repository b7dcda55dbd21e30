package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.FetchOptions;
import dev.banyan.overlay.FetchedContent;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.files.fetch.origin.WebServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing small waits behind something large, and nothing fast behind something slow. */
@Tag("extended")
class HeadOfLineNodesTest {
    @TempDir
    Path directory;

    private static byte[] content(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return content;
    }

    private void start(Nodes nodes, String name, String limit, long bitsPerSecond) {
        nodes.start(
                name,
                settings -> settings.with("banyan.link." + limit, bitsPerSecond)
                        .with(
                                "banyan.origin.directory",
                                directory.resolve("cache-" + name).toString()));
    }

    private static byte[] fetch(Nodes nodes, Nodes.Party party, String member, WebServer server) throws Exception {
        return party.at(member)
                .fetch(server.uri("/model"), FetchOptions.defaults())
                .thenApply(FetchedContent::content)
                .thenCompose(source -> source.runFold(
                        ByteString.emptyByteString(),
                        ByteString::concat,
                        nodes.node(member).system()))
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS)
                .toArray();
    }

    @Test
    void aFastMemberTakesOverFromASlowUplinkAndRequestsOnlyTheRest() throws Exception {
        byte[] content = content(40_000_000);
        List<String> resumptions = new CopyOnWriteArrayList<>();
        try (WebServer server = new WebServer();
                Nodes nodes = new Nodes(directory)) {
            server.answer("/model", exchange -> {
                String range = String.valueOf(exchange.getRequestHeaders().getFirst("Range"));
                if (range.matches("bytes=[1-9][0-9]*-")) {
                    resumptions.add(exchange.getRequestHeaders().getFirst("If-Range"));
                }
                server.send(exchange, content, "\"1\"");
            });
            start(nodes, "slow", "up-limit", 2_000_000);
            start(nodes, "fast", "up-limit", 0);
            Nodes.Party party = nodes.party("g");
            fetch(nodes, party, "slow", server);

            assertThat(fetch(nodes, party, "fast", server)).isEqualTo(content);

            assertThat(resumptions).containsExactly("\"1\"");
        }
    }

    @Test
    void aSmallFileGetsMostOfAReceiveLimitBesideLargeOnes() throws Exception {
        Path large = Files.write(directory.resolve("large"), content(40_000_000));
        Path small = Files.write(directory.resolve("small"), content(3_000_000));
        try (Nodes nodes = new Nodes(directory)) {
            start(nodes, "a", "down-limit", 0);
            start(nodes, "b", "down-limit", 16_000_000);
            Nodes.Party party = nodes.party("g");
            party.receiveAt("b");
            List<Transfer> running = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                running.add(party.at("a").send(large, "large-" + i, SendOptions.defaults()));
            }
            await().until(() -> receivedOfLarge(party) > 1_000_000);
            long before = receivedOfLarge(party);

            Nodes.assertVerified(party.at("a").send(small), "b");

            assertThat(receivedOfLarge(party) - before)
                    .as("equal shares would give them 18 MB")
                    .isLessThan(12_000_000);
            running.forEach(transfer -> transfer.cancel("no longer needed"));
        }
    }

    private static long receivedOfLarge(Nodes.Party party) {
        return party.at("b").transfers().stream()
                .filter(status -> status.fileName().startsWith("large"))
                .mapToLong(TransferStatus::bytesReceived)
                .sum();
    }
}
