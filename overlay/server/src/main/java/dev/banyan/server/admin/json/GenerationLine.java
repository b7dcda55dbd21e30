package dev.banyan.server.admin.json;

import dev.banyan.overlay.DeploymentGeneration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

/**
 * One command in the history of a deployment; see {@link DeploymentGeneration}.
 *
 * @param state a {@link dev.banyan.overlay.DeploymentState}
 * @param created ISO 8601 in UTC
 * @param subject of a remote client; empty for a local command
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
        String subject,
        String job) {
    /** A node of an earlier release omits the subject and the job. */
    public GenerationLine {
        subject = Objects.requireNonNullElse(subject, "");
        job = Objects.requireNonNullElse(job, "");
    }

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
                generation.message(),
                generation.subject(),
                generation.job());
    }
}
