package dev.banyan.bench.fleet;

import dev.banyan.bench.harness.BenchException;
import dev.banyan.bench.harness.HostNetwork;
import dev.banyan.bench.harness.RunDirectory;
import dev.banyan.server.cli.text.Format;
import java.util.List;
import java.util.Optional;

/** The phases kill, core and partition. Each ends with all nodes in one tree, or throws a {@link BenchException}. */
record FaultPhases(Fleet fleet, FleetOptions options, RunDirectory directory) {
    /** Until the kill, the rate is limited so that the whole transfer would take this long. */
    private static final int THROTTLED_SECONDS = 60;
    /** The kill phase kills a quarter of the nodes once the recipients have verified this fraction of all bytes. */
    private static final double KILL_AT_FRACTION = 0.05;

    void runKill(Findings findings) {
        List<Layout.Jvm> victims = fleet.layout().of(Layout.Kind.QUARTER);
        String root = fleet.layout().preferredRoot();
        FileDelivery delivery = new FileDelivery(
                fleet, directory, Phase.KILL, options.fileBytes(), Byte.SIZE * options.fileBytes() / THROTTLED_SECONDS);
        double allBytes = (double) options.fileBytes() * fleet.recipients().size();
        fleet.await("the transfer to be under way", snapshot -> {
            double done = findings.putFigure("doneAtKill", delivery.sendStatus().verifiedBytes() / allBytes);
            if (done < KILL_AT_FRACTION) {
                return Optional.of(Format.percent(done) + " verified");
            }
            String actualRoot = snapshot.position(fleet.layout().source()).root();
            return actualRoot.equals(root)
                    ? Optional.empty()
                    : Optional.of("the root is '" + actualRoot + "', not " + root);
        });
        fleet.kill(victims);
        double killedAt = fleet.now();
        if (findings.putCount("unfinishedAtKill", delivery.nodesWithoutFile().size()) == 0) {
            throw new BenchException("the transfer had ended before the kill; use a larger --size");
        }
        findings.addLine(
                "killed " + findings.putCount("killed", Layout.nodesOf(victims).size()) + " nodes, including the root "
                        + root + ", while " + delivery.nodesWithoutFile().size() + " survivors lacked the file");
        fleet.runOnSource("unlimit", source -> source.node.removeLimit());
        findings.addLine("all survivors had the file "
                + findings.putSeconds("finishSeconds", delivery.awaitCopies() - killedAt) + " after the kill");
        findings.addLine("one tree of the survivors at most "
                + findings.putSeconds("treeSeconds", fleet.awaitOneTree() - killedAt) + " after the kill");
        delivery.verify(findings, true);
        findings.addLine("the killed nodes rejoined " + findings.putSeconds("rejoinSeconds", rejoin(victims))
                + " after their launch");
    }

    void runCoreOutage(Findings findings) {
        List<Layout.Jvm> core = fleet.layout().of(Layout.Kind.SEEDS);
        fleet.kill(core);
        double killedAt = fleet.now();
        findings.addLine("one tree " + findings.putSeconds("treeSeconds", fleet.awaitOneTree() - killedAt)
                + " after all core nodes were killed");
        new FileDelivery(fleet, directory, Phase.CORE, options.fileBytes(), 0).verify(findings, false);
        List<Layout.Jvm> edges = fleet.layout().of(Layout.Kind.QUARTER).subList(0, 1);
        fleet.kill(edges);
        findings.addLine(Format.count(
                        findings.putCount("restarted", Layout.nodesOf(edges).size()), "edge node", "edge nodes")
                + " restarted and rejoined without a core node in "
                + findings.putSeconds("rejoinSeconds", rejoin(edges)));
        findings.addLine("the core nodes rejoined " + findings.putSeconds("coreRejoinSeconds", rejoin(core))
                + " after their launch");
    }

    /** Starts JVMs again, and returns the seconds until all running nodes form one tree. */
    private double rejoin(List<Layout.Jvm> jvms) {
        double launchedAt = fleet.now();
        fleet.start(jvms);
        return fleet.awaitOneTree() - launchedAt;
    }

    void runPartition(HostNetwork network, Findings findings) {
        List<String> first = Layout.nodesOf(fleet.layout().onSide(0));
        List<String> second = Layout.nodesOf(fleet.layout().onSide(1));
        network.disconnect(1);
        double cutAt = fleet.now();
        try {
            double splitAt = fleet.await(
                    "one tree on each side",
                    snapshot -> snapshot.oneTreeProblem(first).or(() -> snapshot.oneTreeProblem(second)));
            findings.addLine("two trees of " + first.size() + " and " + second.size() + " nodes "
                    + findings.putSeconds("splitSeconds", splitAt - cutAt) + " after the cut");
            fleet.waitIdle("partitioned", options.partition().minusMillis(Math.round(1e3 * (splitAt - cutAt))));
        } finally {
            network.reconnect(1);
        }
        double healedAt = fleet.now();
        findings.addLine("one tree " + findings.putSeconds("healSeconds", fleet.awaitOneTree() - healedAt)
                + " after a partition of " + findings.putSeconds("partitionSeconds", healedAt - cutAt) + " ended");
        fleet.awaitMemberList();
        findings.addLine("the source listed all members after "
                + findings.putSeconds("memberListSeconds", fleet.now() - healedAt));
    }
}
