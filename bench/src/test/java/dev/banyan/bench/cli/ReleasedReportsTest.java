package dev.banyan.bench.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.banyan.bench.demo.DemoReport;
import dev.banyan.bench.distribute.DistributeReport;
import dev.banyan.bench.distribute.ReceiveReport;
import dev.banyan.bench.live.fanout.FanoutReport;
import dev.banyan.bench.live.node.NodeReport;
import dev.banyan.bench.live.overload.OverloadReport;
import dev.banyan.bench.live.relay.RelayReport;
import dev.banyan.bench.live.repair.RepairReport;
import dev.banyan.bench.plan.ForestMetrics;
import dev.banyan.bench.simulate.SimulationMetrics;
import dev.banyan.overlay.Recording;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The reports that {@code --json} prints keep their released fields. The fields are read from the types, so no benchmark runs. */
class ReleasedReportsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<String, Class<?>> REPORTS = Map.of(
            "demo", DemoReport.class,
            "simulate", SimulationMetrics.class,
            "plan", ForestMetrics.class,
            "bench distribute", DistributeReport.class,
            "bench receive", ReceiveReport.class,
            "bench fanout", FanoutReport.class,
            "bench node", NodeReport.class,
            "bench overload", OverloadReport.class,
            "bench relay", RelayReport.class,
            "bench repair", RepairReport.class);

    private final Set<String> fields = new TreeSet<>();

    /** A record may contain its own type. */
    private final Set<JavaType> enclosing = new HashSet<>();

    @Test
    void everyReleasedFieldRemains() throws IOException {
        REPORTS.forEach((command, report) -> describe(command + " ", JSON.constructType(report)));

        Recording recording = Recording.of("reports");
        recording.propose(fields);
        assertThat(fields).containsAll(recording.lines());
    }

    private void describe(String path, JavaType type) {
        fields.add(path.strip());
        if (type.isContainerType()) {
            describe(path + "[]", type.getContentType());
        } else if (type.isRecordType() && enclosing.add(type)) {
            JSON.getSerializationConfig()
                    .introspect(type)
                    .findProperties()
                    .forEach(field -> describe(path + "." + field.getName(), field.getPrimaryType()));
            enclosing.remove(type);
        }
    }
}
