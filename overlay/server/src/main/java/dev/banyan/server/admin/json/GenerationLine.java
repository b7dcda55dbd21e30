package dev.banyan.server.admin.json;

import dev.banyan.overlay.DeploymentGeneration;
import java.time.temporal.ChronoUnit;

/**
 * One command in the history of a deployment; see {@link DeploymentGeneration}.
 *
 * @param state a {@link dev.banyan.overlay.DeploymentState}
 * @param created ISO 8601 in UTC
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
        String message) {
    public static GenerationLine of(DeploymentGeneration generation) {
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
                generation.message());
    }
}
