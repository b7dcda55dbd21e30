package dev.banyan.overlay.node;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferResult;
import dev.banyan.overlay.TransferTraffic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two sites of three nodes, which are named after their site. The label has the name that Kubernetes uses. */
@Tag("long")
class SiteNodesTest {
    private static final String LABEL = "topology.kubernetes.io/zone";
    private static final List<String> NAMES = List.of("a1", "b1", "a2", "b2", "a3", "b3");
    private static final int SIZE = 4 << 20;

    @TempDir
    static Path directory;

    private static Nodes nodes;
    private static Nodes.Party party;

    @BeforeAll
    static void start() throws IOException {
        nodes = new Nodes(directory);
        for (String name : NAMES) {
            nodes.start(
                    name,
                    settings -> settings.with("banyan.site-label", LABEL)
                            .with("banyan.labels.\"" + LABEL + "\"", name.substring(0, 1)));
        }
        party = nodes.party("g").receiveEverywhere();
        await().untilAsserted(() -> {
            assertThat(party.at("a1").sites())
                    .hasSize(NAMES.size())
                    .allSatisfy(
                            (name, site) -> assertThat(name).startsWith(site).isNotEqualTo(site));
            assertThat(party.parents().entrySet())
                    .filteredOn(
                            link -> link.getKey().charAt(0) != link.getValue().charAt(0))
                    .hasSize(1);
        });
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String[] except(String source) {
        return NAMES.stream().filter(name -> !name.equals(source)).toArray(String[]::new);
    }

    private static long sendAndCountCrossings(String source, Path file) throws Exception {
        Transfer transfer = party.at(source).send(file);
        Nodes.assertVerified(transfer, except(source));
        party.assertReceived(file, except(source));
        TransferTraffic traffic =
                party.at("a3").traffic(transfer.id()).toCompletableFuture().join();
        assertThat(traffic.unreported()).isEmpty();
        return traffic.crossSiteBytes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a1", "b2"})
    void aFileCrossesOnceWhicheverSiteHasTheRoot(String source) throws Exception {
        assertThat(sendAndCountCrossings(source, nodes.file("from-" + source, SIZE)))
                .isBetween((long) SIZE, (long) (1.15 * SIZE));
    }

    @Test
    void onlyTheChangedPartOfANewVersionCrosses() throws Exception {
        Path file = nodes.file("versions", SIZE);
        sendAndCountCrossings("a2", file);
        byte[] content = Files.readAllBytes(file);
        Arrays.fill(content, SIZE / 2, SIZE / 2 + SIZE / 8, (byte) 7);
        Files.write(file, content);

        assertThat(sendAndCountCrossings("a2", file)).isBetween(1L, SIZE / 5L);
    }

    @Test
    void theLimitDelaysOnlyTheOtherSiteAndCanBeLiftedDuringATransfer() throws Exception {
        Path file = nodes.file("limited", SIZE);
        NAMES.forEach(name -> nodes.node(name).crossSiteLimit(100_000));
        Transfer transfer = party.at("a1").send(file);

        await().until(() -> Files.exists(party.target("a2").resolve("limited"))
                && Files.exists(party.target("a3").resolve("limited")));
        assertThat(party.target("b1").resolve("limited")).doesNotExist();

        NAMES.forEach(name -> nodes.node(name).crossSiteLimit(0));
        Nodes.assertVerified(transfer, except("a1"));
    }

    @Test
    void concurrentTransfersShareTheLimitOfTheSiteThatTheyEnter() throws Exception {
        long limit = 32_000_000;
        Path first = nodes.file("shared-1", SIZE);
        Path second = nodes.file("shared-2", SIZE);
        List.of("b1", "b2", "b3").forEach(name -> nodes.node(name).crossSiteLimit(limit));
        try {
            long began = System.nanoTime();
            Transfer one = party.at("a1").send(first);
            Transfer other = party.at("a2").send(second);
            Nodes.assertVerified(one, except("a1"));
            Nodes.assertVerified(other, except("a2"));

            assertThat((System.nanoTime() - began) / 1e9).isGreaterThan(0.9 * 2 * SIZE * 8 / limit);
        } finally {
            NAMES.forEach(name -> nodes.node(name).crossSiteLimit(0));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, SIZE})
    void recipientsWhoseNamesFitNoAnnouncementGetTheFileAndNobodyElse(int bytes) throws Exception {
        List<String> names = new ArrayList<>(List.of("a3", "b2"));
        IntStream.range(0, 5000).forEach(number -> names.add("absent-member-" + number));
        Path file = nodes.file("selected-" + bytes, bytes);

        TransferResult result = party.at("a2")
                .send(file, SendOptions.defaults().withReceivers(names).allowing(SendOptions.Allow.EMPTY))
                .completion()
                .toCompletableFuture()
                .get(SOON.toSeconds(), TimeUnit.SECONDS);

        assertThat(result.verified()).isEqualTo(2);
        assertThat(result.missing()).hasSize(5000);
        party.assertReceived(file, "a3", "b2");
        assertThat(List.of("a1", "b1", "b3"))
                .allSatisfy(other -> assertThat(party.target(other).resolve(file.getFileName()))
                        .doesNotExist());
    }

    @Test
    void aNegativeLimitIsRejected() {
        assertThatThrownBy(() -> nodes.node("a1").crossSiteLimit(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThat(nodes.node("a1").crossSiteLimit()).isZero();
    }
}
