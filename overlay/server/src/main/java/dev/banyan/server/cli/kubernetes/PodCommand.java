package dev.banyan.server.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.net.security.SecretFiles;
import dev.banyan.overlay.node.config.NodeConfig;
import dev.banyan.server.cli.BaseCommand;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.text.Format;
import dev.banyan.server.identity.kubernetes.ApiServerClient;
import dev.banyan.server.identity.kubernetes.KubernetesApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code banyan node pod}: the steps of the Helm chart that need the Kubernetes API. Hidden, because only the chart of the same version calls it. */
@Command(name = "pod", hidden = true, description = "Run a step of the Helm chart.")
public final class PodCommand extends BaseCommand {
    private static final Duration POLL_MIN = Duration.ofSeconds(1);
    private static final Duration POLL_MAX = Duration.ofSeconds(10);

    /** A pause is the wait so far divided by this, within the bounds above, to limit the API server's load. */
    private static final int POLL_DIVISOR = 15;

    /** After this time, the container fails, and the kubelet starts it again. */
    private static final Duration PREPARE_TIMEOUT = Duration.ofDays(1);

    /** If I/O errors persist for this long, the container fails, so that the pod's status shows the problem. */
    private static final Duration ERROR_DURATION_MAX = Duration.ofMinutes(1);

    /** Limits the wait for the clean-up pods, so that a machine that is down does not block the uninstallation. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);

    private interface Step {
        /** Returns the reason to wait; empty once the step is complete. */
        Optional<String> attempt() throws IOException;
    }

    @Command(name = "prepare", hidden = true, description = "Obtain the pod's site and certificate.")
    void prepare(@Parameters(paramLabel = "DIR") Path directory) throws InterruptedException {
        KubernetesApi api = ApiServerClient.forThisPod();
        Pod pod = Pod.read(directory.resolve("node.conf"), directory.resolve("chart.conf"));
        retryUntilDone(() -> prepare(pod, api, console, token -> join(pod, token)), PREPARE_TIMEOUT)
                .ifPresent(reason -> {
                    throw new CommandFailedException(reason);
                });
    }

    /** Enrols the pod, or returns the error. The timeout is short, so that a retry soon rereads the tokens. */
    private static Optional<String> join(Pod pod, JoinToken token) throws IOException {
        OverlaySettings settings = NodeConfig.load(pod.config(), List.of("banyan.join.timeout=20s"))
                .with(
                        "banyan.join.token",
                        token.withProof(ApiServerClient.ownToken()).text());
        try {
            Enrolment.prepare(settings.config(), Map.of());
            return Optional.empty();
        } catch (OverlayException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Tries once to prepare the pod and write {@code pod.conf}, which the node's configuration includes. Returns any reason to wait. */
    static Optional<String> prepare(Pod pod, KubernetesApi api, Console console, JoiningPod.Joiner joiner)
            throws IOException {
        Optional<String> waitReason = pod.isIssuer()
                ? new IssuerPod(pod, api, console).prepare()
                : new JoiningPod(pod, api, console).prepare(joiner);
        if (waitReason.isEmpty()) {
            Path token = pod.output().resolve(JoiningPod.TOKEN_FILE);
            String settings = "banyan.join.token-file = "
                    + ConfigUtil.quoteString(
                            (pod.hasOperatorToken() || Files.notExists(token) ? pod.operatorToken() : token).toString())
                    + "\n"
                    + readSite(pod, api, console)
                            .map(site -> "banyan.labels.site = " + ConfigUtil.quoteString(site) + "\n")
                            .orElse("");
            SecretFiles.write(SecretFiles.Content.worldReadable(pod.output().resolve("pod.conf"), settings));
        }
        return waitReason;
    }

    private static Optional<String> readSite(Pod pod, KubernetesApi api, Console console) throws IOException {
        if (pod.siteLabel().isEmpty()) {
            return Optional.empty();
        }
        String site = api.get("/api/v1/nodes/" + pod.machine())
                .at("/metadata/labels")
                .path(pod.siteLabel())
                .asText();
        console.print(
                pod.machine() + (site.isEmpty() ? " has no label " + pod.siteLabel() : " is in the site " + site));
        return site.isEmpty() ? Optional.empty() : Optional.of(site);
    }

    @Command(name = "await-cleanup", hidden = true, description = "Wait until the pods of a DaemonSet are ready.")
    void awaitCleanup(
            @Parameters(paramLabel = "NAMESPACE") String namespace, @Parameters(paramLabel = "NAME") String name)
            throws InterruptedException {
        KubernetesApi api = ApiServerClient.forThisPod();
        String path = "/apis/apps/v1/namespaces/" + namespace + "/daemonsets/" + name;
        retryUntilDone(() -> reasonIfUnready(api.get(path).path("status")), CLEANUP_TIMEOUT)
                .ifPresent(reason -> console.notice("warning: gave up " + reason));
    }

    private static Optional<String> reasonIfUnready(JsonNode status) {
        if (!status.has("observedGeneration")) {
            return Optional.of("waiting for the DaemonSet controller");
        }
        int missing = status.path("desiredNumberScheduled").asInt()
                - status.path("numberReady").asInt();
        return missing > 0
                ? Optional.of("waiting for " + Format.count(missing, "machine", "machines"))
                : Optional.empty();
    }

    /**
     * Repeats a step until it is complete, and returns empty. If the time limit passes first, returns the reason why
     * the step still waits. Throws after {@link #ERROR_DURATION_MAX} of I/O errors.
     */
    private Optional<String> retryUntilDone(Step step, Duration limit) throws InterruptedException {
        long startNanos = System.nanoTime();
        long lastWithoutErrorNanos = startNanos;
        Optional<String> loggedReason = Optional.empty();
        while (true) {
            Optional<String> waitReason;
            try {
                waitReason = step.attempt();
                lastWithoutErrorNanos = System.nanoTime();
            } catch (IOException e) {
                waitReason = Optional.of(String.valueOf(e.getMessage()));
                if (System.nanoTime() - lastWithoutErrorNanos > ERROR_DURATION_MAX.toNanos()) {
                    throw new CommandFailedException(waitReason.get(), e);
                }
            }
            long waitedNanos = System.nanoTime() - startNanos;
            if (waitReason.isEmpty() || waitedNanos > limit.toNanos()) {
                return waitReason;
            }
            if (!waitReason.equals(loggedReason)) {
                console.print(waitReason.get());
                loggedReason = waitReason;
            }
            TimeUnit.NANOSECONDS.sleep(Math.clamp(waitedNanos / POLL_DIVISOR, POLL_MIN.toNanos(), POLL_MAX.toNanos()));
        }
    }
}
