package dev.banyan.server.daemon.doctor;

import dev.banyan.overlay.group.status.NodeStatus;
import java.util.List;
import java.util.Optional;

/** Reports the deployments that this node does not run as desired. */
final class DeploymentCheck {
    private DeploymentCheck() {}

    static List<Finding> run(List<NodeStatus.Deployment> deployments) {
        return deployments.stream()
                .flatMap(deployment -> fault(deployment)
                        .map(fault -> Finding.problem(
                                "deployment",
                                deployment.name() + " " + fault + "; 'banyan deployment status " + deployment.name()
                                        + environmentOption(deployment) + "' shows the cause"))
                        .stream())
                .toList();
    }

    private static String environmentOption(NodeStatus.Deployment deployment) {
        String environment = deployment.environment();
        return environment.isEmpty() ? "" : " --environment " + environment;
    }

    private static Optional<String> fault(NodeStatus.Deployment deployment) {
        if (deployment.unhealthy()) {
            return Optional.of("fails its health check on this host");
        }
        return switch (deployment.state()) {
            case "FAILED" -> Optional.of("has failed on this host");
            case "DRIFTED" -> Optional.of("has been modified on this host");
            case "UNCHANGED" ->
                deployment.behind()
                        ? Optional.of("has been rolled back, but this host has no earlier version")
                        : Optional.empty();
            default -> Optional.empty();
        };
    }
}
