package dev.banyan.overlay.deploy;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Selector;
import java.util.Optional;

/**
 * The client on whose behalf a node executes a command; see {@link ClientDeployments#onBehalfOf}. The caller must have authenticated the
 * client. The subject and the job are each cut to one line of at most 200 characters, like a deployment's message.
 *
 * @param subject the person or pipeline, for the deployment history
 * @param job the URL or ID of the CI job, for the history; empty if there is none
 * @param requestKey an idempotency key, unique among the subject's requests and reused in retries; empty if the request
 *     is never retried
 * @param limit the members that commands may affect; empty for all
 */
public record Requester(String subject, String job, String requestKey, Optional<Selector> limit) {
    /** Creates a requester. */
    public Requester {
        subject = DeployOptions.defaults().withMessage(subject).message();
        job = DeployOptions.defaults().withMessage(job).message();
    }
}
