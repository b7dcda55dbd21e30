package dev.banyan.bench.distribute;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.banyan.bench.live.PartFleet;
import dev.banyan.bench.live.PartProcess;
import dev.banyan.bench.live.Shell;
import dev.banyan.bench.live.Wire;
import dev.banyan.tree.config.BitRate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With hosts that are network namespaces; skipped where this user or this system cannot make them. */
@Tag("benchmark")
class LinkCutTest {
    private static final int BYTES = 16 << 20;
    private static final BitRate RATE = new BitRate(40_000_000);

    /** Second of three, each of which passes the file on to the next. */
    private static final int CUT = 2;

    @BeforeEach
    void hostsCanBeMade() {
        TestNetwork.assumeItCanBeMade();
    }

    @Test
    void whoIsCutOffInMidTransferKeepsNobodyWaitingAndGetsTheRestWhenTheLinkIsHealed() {
        try (HostNetwork network = new HostNetwork(4, host -> RATE, Duration.ZERO);
                PartFleet fleet = new PartFleet()) {
            Path original = fleet.scratch().resolve("file");
            RandomFile.write(original, BYTES);
            Crew crew = new GroupCrew(Contestant.BANYAN, GroupCrew.Shape.CHAIN, TestNetwork.quick(network), fleet)
                    .started(3);
            PartProcess cut = crew.hosts.get(CUT);
            Path file = crew.nextName(original);
            ObjectNode name = Wire.object().put("name", String.valueOf(file.getFileName()));
            long sentBefore = network.sentBytes(0);

            crew.send(file);
            await("a part of the file at the one to be cut off")
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> ask(cut, "status", name).path("received").asLong() > BYTES / 8);
            setLink(network, "down");
            // They have all of it while the link is still cut.
            PartFleet.askAll(List.of(crew.hosts.get(1), crew.hosts.get(3)), "received", name, SOON);
            assertThat(ask(cut, "status", name).path("complete").asBoolean()).isFalse();
            await("the tree without the one that is cut off")
                    .until(() -> !ask(crew.source(), "tree", Wire.object())
                            .path("subtree")
                            .findValuesAsText("name")
                            .contains("host-" + CUT));
            long sentUntilHealed = network.sentBytes(0);
            assertThat((double) (sentUntilHealed - sentBefore) / BYTES)
                    .as("copies that the source has sent, headers included")
                    .isBetween(1.0, 1.5);
            long receivedBefore = ask(cut, "status", name).path("received").asLong();
            setLink(network, "up");
            ask(cut, "received", name);

            long resumedBytes = ask(cut, "status", name).path("received").asLong() - receivedBefore;
            assertThat(resumedBytes).as("bytes received after the cut").isBetween(1L, BYTES - 1L);
            // The chain is full, so the returning member may displace the child of the source.
            assertThat((double) (network.sentBytes(0) - sentUntilHealed) / resumedBytes)
                    .as("copies of the remainder that the source has sent, headers included")
                    .isLessThan(1.5);
            assertThat((double) (network.sentBytes(0) - sentBefore) / BYTES)
                    .as("copies that the source has sent in the whole run, headers included")
                    .isBetween(1.0, 1.5);
            // Compares all copies with the file.
            crew.clear(original, file);
        }
    }

    private static JsonNode ask(PartProcess host, String order, ObjectNode details) {
        return host.await(order, details, SOON).details();
    }

    private static void setLink(HostNetwork network, String state) {
        Shell.run(Stream.concat(network.on(CUT).stream(), Stream.of("ip", "link", "set", "dev", "eth0", state))
                .toArray(String[]::new));
    }
}
