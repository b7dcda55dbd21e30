package dev.banyan.bench.distribute;

import static dev.banyan.overlay.Patience.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.Shell;
import dev.banyan.bench.harness.Worker;
import dev.banyan.tree.config.BitRate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
                Harness harness = new Harness()) {
            Path original = harness.scratch().resolve("file");
            RandomFile.write(original, BYTES);
            GroupCrew crew =
                    new GroupCrew(Contestant.BANYAN, new Crew.Testbed(TestNetwork.quick(network), harness), true);
            crew.start(3);
            Worker<GroupHost> cut = crew.hosts.get(CUT);
            Path file = crew.linkUnderNewName(original);
            String name = String.valueOf(file.getFileName());
            long sentBefore = network.sentBytes(0);

            crew.send(file);
            await("a part of the file at the one to be cut off")
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> progress(cut, name).receivedBytes() > BYTES / 8);
            setLink(network, "down");
            // They have all of it while the link is still cut.
            Worker.measureAll(
                    List.of(crew.hosts.get(1), crew.hosts.get(3)), (GroupHost host) -> host.awaitFile(name), SOON);
            assertThat(progress(cut, name).complete()).isFalse();
            await("the tree without the one that is cut off")
                    .until(() -> !crew.tree(0).parents().containsKey("host-" + CUT));
            long sentUntilHealed = network.sentBytes(0);
            assertThat((double) (sentUntilHealed - sentBefore) / BYTES)
                    .as("copies that the source has sent, headers included")
                    .isBetween(1.0, 1.5);
            long receivedBefore = progress(cut, name).receivedBytes();
            setLink(network, "up");
            cut.measure(host -> host.awaitFile(name), SOON);

            long resumedBytes = progress(cut, name).receivedBytes() - receivedBefore;
            assertThat(resumedBytes).as("bytes received after the cut").isBetween(1L, BYTES - 1L);
            // The chain is full, so the returning member may displace the child of the source.
            assertThat((double) (network.sentBytes(0) - sentUntilHealed) / resumedBytes)
                    .as("copies of the remainder that the source has sent, headers included")
                    .isLessThan(1.5);
            assertThat((double) (network.sentBytes(0) - sentBefore) / BYTES)
                    .as("copies that the source has sent in the whole run, headers included")
                    .isBetween(1.0, 1.5);
            // Compares all copies with the file.
            crew.verifyAndDelete(original, file);
        }
    }

    private static GroupHost.Progress progress(Worker<GroupHost> worker, String name) {
        return worker.call(host -> host.progress(name));
    }

    private static void setLink(HostNetwork network, String state) {
        Shell.run(network.runner(CUT), "ip", "link", "set", "dev", "eth0", state);
    }
}
