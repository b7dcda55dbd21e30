package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.NodeHandle;
import dev.banyan.bench.harness.RandomFile;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.DeploymentStatus;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.cli.text.Format;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The phase that deploys from the source to all other nodes, with a canary and then waves of 25 %, and verifies the
 * copies on disk.
 */
record DeployPhase(Fleet fleet, RunDirectory directory, long bytes) {
    private static final DeployOptions OPTIONS =
            DeployOptions.defaults().withCanary(1).withBatchPercent(25);

    private static final String FILE = "application.bin";

    /** Runs the phase. Throws a {@link BenchException} unless all recipients get the deployed version. */
    void run(Findings findings) {
        Path original = directory.directory("deployed").resolve(FILE);
        RandomFile.write(original, bytes, Phase.DEPLOY.toString().hashCode());
        List<String> recipients = fleet.recipients();
        double start = fleet.now();
        Path sourceDirectory = directory.directory("deployed");
        fleet.runOnSource("deploy", source -> source.node.deploy(sourceDirectory, OPTIONS));
        double end = fleet.await("the rollout", _ -> {
            DeploymentReport report = report();
            if (report.finished() && !report.succeeded()) {
                throw new BenchException("the rollout " + report.reason());
            }
            return report.finished() && report.count(DeploymentStatus.MemberState.CURRENT) == recipients.size()
                    ? Optional.empty()
                    : Optional.of(report.generation().state() + ", wave " + report.wave() + ", " + report.counts());
        });
        recipients.forEach(node -> RandomFile.requireIdentical(
                original,
                NodeConfigs.receiveDirectory(directory, node)
                        .resolve(NodeHandle.FLEET_NAME)
                        .resolve(FILE)));
        double queryStart = fleet.now();
        DeploymentReport report = report();
        findings.addLine(Format.bytes(bytes) + " current at all " + findings.putCount("recipients", recipients.size())
                + " recipients in " + findings.putSeconds("deploySeconds", end - start) + ", in "
                + findings.putCount("waves", report.wave()) + " waves of " + report.waveSizes());
        findings.addLine(
                "the status of " + findings.putCount("reported", report.count(DeploymentStatus.MemberState.CURRENT))
                        + " current members in " + findings.putSeconds("statusSeconds", fleet.now() - queryStart));
    }

    private DeploymentReport report() {
        return fleet.askSource("deployment", source -> source.node.deployment());
    }
}
