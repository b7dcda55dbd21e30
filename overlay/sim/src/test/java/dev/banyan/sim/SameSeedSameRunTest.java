package dev.banyan.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SameSeedSameRunTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int CHUNK = 64 * 1024;

    /** A run with every kind of fault, as one line. */
    private static String run(long seed) {
        WorkloadGroup group = SimGroups.withNice(seed, 3);
        var simulation = group.simulation();
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 16; i++) {
            int index = i;
            simulation.limitUplink(i, 30_000_000);
            simulation.at(i == 0 ? 0 : random.nextLong(3 * SECOND), "join " + i, () -> group.join(index, 0));
        }
        simulation.runUntil(8 * SECOND);
        TransferId id = group.send(0, 40L * CHUNK, CHUNK, 1);
        simulation.runUntil(9 * SECOND);
        group.crash(3);
        simulation.freeze(5);
        simulation.cutLink(0, 7);
        simulation.runUntil(11 * SECOND);
        simulation.thaw(5);
        group.crash(0);
        simulation.runUntil(25 * SECOND);
        StringBuilder held = new StringBuilder();
        for (SimNode node : group.alive()) {
            held.append(' ')
                    .append(node.transfers()
                            .transfer(id)
                            .map(SimTransfer::storedChunks)
                            .orElse(-1));
        }
        return simulation.eventCount() + " events, trace " + Long.toHexString(simulation.traceHash()) + ", chunks"
                + held;
    }

    @Test
    void theSameSeedGivesTheSameRun() {
        assertThat(run(7)).isEqualTo(run(7));
    }

    /** Another process has other identity hashes, and so another order of whatever goes by them. */
    @Test
    @Tag("long")
    void anotherJvmGivesTheSameRun() throws IOException, InterruptedException {
        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UnlockExperimentalVMOptions",
                        "-XX:hashCode=2",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SameSeedSameRunTest.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String said = new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(java.waitFor()).isZero();
        assertThat(said).isEqualTo(run(7));
    }

    /** Prints one run, for the test above. */
    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        out.print(run(7));
        out.flush();
    }

    @Test
    void anotherSeedGivesAnotherRun() {
        assertThat(run(7)).isNotEqualTo(run(8));
    }
}
