package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.DeploymentGeneration;
import dev.banyan.overlay.deploy.Requester;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One command in the history of a deployment; see {@link DeploymentGeneration}.
 *
 * @param state the name of a {@link dev.banyan.overlay.DeploymentState}
 * @param created ISO 8601 in UTC
 * @param subject the remote client that gave the command; null for a local command, and in the response to a command
 * @param job the URL or ID of that client's CI job; null whenever {@code subject} is null
 */
public record GenerationLine(
        long number,
        String id,
        String action,
        String state,
        String version,
        String stableVersion,
        String selector,
        String author,
        String created,
        String message,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        String subject,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        String job) {
    /** Converts a deployment's history. {@code requesters} is the result of {@link dev.banyan.overlay.deploy.ClientDeployments#requesters}. */
    public static List<GenerationLine> history(
            List<DeploymentGeneration> generations, Map<String, Requester> requesters) {
        return generations.stream()
                .map(generation -> of(generation, requesters.get(generation.id())))
                .toList();
    }

    static GenerationLine of(DeploymentGeneration generation, @Nullable Requester client) {
        return new GenerationLine(
                generation.number(),
                generation.id(),
                generation.action(),
                generation.state().name(),
                generation.version(),
                generation.stableVersion(),
                generation.selector(),
                generation.author(),
                generation.created().truncatedTo(ChronoUnit.SECONDS).toString(),
                generation.message(),
                client == null ? null : client.subject(),
                client == null ? null : client.job());
    }
}
