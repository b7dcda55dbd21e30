package dev.banyan.bench.chaos.check;

import dev.banyan.bench.chaos.history.Feature;
import dev.banyan.bench.chaos.history.History;
import java.util.Set;

/** Checks a history against all promises, the guarantees that Banyan must keep despite faults. */
public final class Checker {
    private Checker() {}

    /**
     * Checks a history whose faults have ended. Convergence is judged by the last observation of each node.
     *
     * @param features the features that the run has exercised; each must have made progress
     */
    public static Verdict check(History history, Set<Feature> features) {
        Findings findings = new Findings(history);
        new VersionChecks(history, findings).run();
        new HookChecks(history, findings).run();
        new DeploymentChecks(history, findings).run();
        new WaveChecks(history, findings).run();
        new DownloadChecks(history, findings).run();
        new TopicChecks(history, findings).run();
        new ReplayOrderChecks(history, findings).run();
        new StateChecks(history, findings).run();
        new ClusterChecks(history, findings).run(features);
        new LeakChecks(history, findings).run();
        return findings.verdict();
    }
}
