package dev.banyan.bench.live.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.Watcher;
import dev.banyan.bench.options.Parsed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class NodeBenchTest {
    private final List<String> notes = new ArrayList<>();
    private final Watcher watcher = new Watcher() {
        @Override
        public void progress(int done, int total, String what) {}

        @Override
        public void note(String line) {
            notes.add(line);
        }
    };

    private static NodeBenchOptions brief(int nodes, Contestant... contestants) {
        return Parsed.options(
                NodeBenchOptions.class,
                "--nodes " + nodes + " --settle 0 --idle 200ms --commands 1 --contestants "
                        + Stream.of(contestants).map(Contestant::label).collect(Collectors.joining(",")));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("benchmark")
    void tellsWhatANodeCostsAndNamesWhoIsLeftOut() {
        NodeReport report = new NodeBench(brief(1, Contestant.BANYAN, Contestant.JGROUPS), watcher).run();

        NodeCosts node = report.contestants().get("banyan");
        assertThat(node.failures()).isEmpty();
        assertThat(node.firstStartSeconds()).isPositive();
        assertThat(node.startSeconds()).as("of nodes that join the first one").isNull();
        assertThat(node.startCpuSeconds().median()).isPositive();
        assertThat(node.residentBytes().median())
                .isGreaterThan(node.liveHeapBytes().median());
        assertThat(node.loadedClasses().median()).isGreaterThan(1000);
        assertThat(node.clusterClasses().median()).isGreaterThan(100);
        assertThat(node.busiestThreads()).isNotEmpty();
        assertThat(report.commands()).containsKey("banyan status");
        assertThat(report.contestants().get("jgroups").failures())
                .singleElement()
                .asString()
                .startsWith("skipped: it is not built");
        assertThat(notes).singleElement().asString().startsWith("jgroups is skipped: ");
    }

    @Test
    @Tag("benchmark")
    void applicationsJoinEachOther() {
        NodeCosts embedded = new NodeBench(brief(2, Contestant.EMBEDDED), watcher)
                .run()
                .contestants()
                .get("embedded");

        assertThat(embedded.startSeconds().runs()).isEqualTo(1);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("benchmark")
    void anEdgeNodeJoinsACoreNodeThatIsNotMeasuredAndLoadsNoClusterClass() {
        NodeReport report = new NodeBench(brief(1, Contestant.EDGE), watcher).run();

        NodeCosts edge = report.contestants().get("edge");
        assertThat(edge.firstStartSeconds()).isNull();
        assertThat(edge.startSeconds().runs()).isOne();
        assertThat(edge.wakeUpsPerSecond().runs()).isOne();
        assertThat(edge.clusterClasses().max()).isZero();
        assertThat(report.commands()).isEmpty();
    }

    @Test
    void countsTheClassesOfPekkoRemoteAndClusterInAHierarchy() {
        assertThat(JvmTools.countClusterClasses("""
                        java.lang.Object/null
                        |--org.apache.pekko.actor.Address/0x00007f
                        |--org.apache.pekko.remote.RemoteTransport/0x00007f
                        |  |--org.apache.pekko.remote.artery.ArteryTransport/0x00007f
                        |--org.apache.pekko.cluster.ClusterMessage/0x00007f (intf)
                        """)).isEqualTo(3);
        assertThatThrownBy(() -> JvmTools.countClusterClasses("Unknown diagnostic command"))
                .hasMessageContaining("no class hierarchy");
    }

    @Test
    void failsIfNobodyIsThere() {
        NodeBench bench = new NodeBench(brief(1, Contestant.JGROUPS), watcher);

        assertThatThrownBy(bench::run)
                .isInstanceOf(BenchException.class)
                .hasMessageStartingWith("all systems failed: jgroups: skipped: ");
    }

    @Test
    void refusesOptionsThatMeanNothing() {
        assertThatThrownBy(() -> brief(0, Contestant.BANYAN)).hasMessage("--nodes must be 1 to 32, was 0");
        assertThatThrownBy(() -> brief(1, Contestant.BANYAN, Contestant.BANYAN))
                .hasMessageContaining("without duplicates");
        assertThatThrownBy(() -> Contestant.of("smoke-signals")).hasMessageContaining("embedded");
        assertThatThrownBy(() -> Parsed.options(NodeBenchOptions.class, "--idle 5ms"))
                .hasMessage("--idle must be at least 100ms, was 5ms");
    }

    @Test
    void threadsOfAPoolCountTogether() {
        IdleWindow window = new IdleWindow(
                2,
                Map.of(
                        1L,
                        new ThreadCounters(10_000_000, 4),
                        2L,
                        new ThreadCounters(30_000_000, 6),
                        3L,
                        new ThreadCounters(0, 1)));

        assertThat(window.cpuPercent()).isEqualTo(2);
        assertThat(window.wakeUpsPerSecond()).isEqualTo(5.5);
        assertThat(window.busiestPools(Map.of(1L, "pool-7-worker-1", 2L, "pool-7-worker-2", 3L, "main")))
                .containsExactly(
                        new NodeCosts.Threads("pool-7-worker", 2, 5, 2), new NodeCosts.Threads("main", 1, 0.5, 0));
    }

    @Test
    void readsTheNumbersOfThreadsFromAThreadDump() {
        assertThat(JvmTools.parseThreadNames("""
                        "main" #1 [31] prio=5 os_prio=0 cpu=1.0ms elapsed=2s tid=0x00007f nid=31 waiting on condition  [0x0]
                        "worker \\"x\\"" #12 [32] daemon prio=5 os_prio=0 cpu=1.0ms elapsed=2s tid=0x00007f nid=32 runnable  [0x0]
                        "GC Thread#0" os_prio=0 cpu=0.55ms elapsed=2s tid=0x00007f nid=33 runnable
                        """))
                .isEqualTo(Map.of(31L, "main", 32L, "worker \\\"x\\\"", 33L, "GC Thread#0"));
    }

    @Test
    void addsTheTimesOfWhatAShellRan() {
        assertThat(CommandCost.childrenCpuSeconds("0m0.00s 0m0.01s\n1m1.250s 0m0,5s\n"))
                .isEqualTo(61.75);
    }
}
