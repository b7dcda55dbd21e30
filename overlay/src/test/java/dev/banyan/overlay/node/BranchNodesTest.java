package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.banyan.overlay.Overlay;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferTraffic.Link;
import dev.banyan.overlay.node.member.GroupMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A hub and two branches of two real nodes, each behind an emulated NAT router. */
@Tag("long")
class BranchNodesTest {
    private static final int FILE_BYTES = 1_000_000;
    private static final String ADDRESS_A = "203.0.113.1";
    private static final String ADDRESS_B = "203.0.113.2";
    private static final FaultInjector NETWORK = new FaultInjector();
    private static final List<Overlay> STARTED = new ArrayList<>();
    private static final Map<String, GroupMember> MEMBERS = new TreeMap<>();

    @TempDir
    private static Path directory;

    @BeforeAll
    static void start() throws IOException {
        List<String> seeds = List.of(join("hub", settings("hub")).dataAddress());
        for (String name : List.of("a1", "a2", "b1", "b2")) {
            NETWORK.placeBehindNat(name, name.startsWith("a") ? ADDRESS_A : ADDRESS_B);
            join(name, settings(name).withEdgeSeeds(seeds));
        }
        await().untilAsserted(() -> assertThat(MEMBERS.values()).allSatisfy(member -> {
            Map<String, String> sites = member.sites();
            assertThat(sites).containsOnlyKeys(MEMBERS.keySet());
            assertThat(sites.get("a1")).isNotEmpty().isEqualTo(sites.get("a2"));
            assertThat(sites.get("b1")).isNotEmpty().isEqualTo(sites.get("b2"));
        }));
    }

    @AfterAll
    static void stop() {
        STARTED.parallelStream().forEach(Overlay::crash);
    }

    private static OverlaySettings settings(String name) throws IOException {
        return Nodes.settings(name)
                .with("banyan.bulk.receive-directory", Files.createDirectories(directory.resolve(name)))
                .with("banyan.bulk.spool.directory", Files.createDirectories(directory.resolve("spool")));
    }

    private static Overlay join(String name, OverlaySettings settings) {
        Overlay node = NETWORK.start(settings);
        STARTED.add(node);
        MEMBERS.put(name, (GroupMember) Nodes.joined(name, node.join("g")));
        return node;
    }

    private static GroupMember at(String name) {
        return Objects.requireNonNull(MEMBERS.get(name));
    }

    @Test
    void eachBranchFormsASiteWithItsPublicAddress() {
        GroupMember hub = at("hub");

        assertThat(hub.memberIds())
                .extracting(id -> hub.connectivityOf(id).publicAddress())
                .containsExactly(ADDRESS_A, ADDRESS_A, ADDRESS_B, ADDRESS_B, "");
        assertThat(hub.sites().get("a2")).startsWith("nat-" + ADDRESS_A + "/");
        assertThat(hub.sites().get("b2")).startsWith("nat-" + ADDRESS_B + "/");
    }

    @Test
    void aSendToTheOtherBranchIsRelayedByTheHubWhichReportsItsLinks() throws Exception {
        byte[] content = new byte[FILE_BYTES];
        new Random(1).nextBytes(content);
        Path file = Files.write(directory.resolve("prices"), content);

        Transfer transfer = at("a2").send(file, SendOptions.defaults().withReceivers(List.of("b1", "b2")));

        Nodes.assertVerified(transfer, "b1", "b2");
        assertThat(directory.resolve("b2/prices")).hasBinaryContent(content);
        assertThat(at("hub").transfers()).isEmpty();
        await().untilAsserted(() -> assertThat(at("a2").traffic(transfer.id())
                        .toCompletableFuture()
                        .join()
                        .links())
                .filteredOn(Link::crossesSites)
                .extracting(link -> branchOf(link.from()), link -> branchOf(link.to()))
                .containsExactlyInAnyOrder(tuple("a", "hub"), tuple("hub", "b")));
    }

    private static String branchOf(String member) {
        return member.replaceAll("\\d", "");
    }
}
