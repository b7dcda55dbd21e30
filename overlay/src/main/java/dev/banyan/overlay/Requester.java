package dev.banyan.overlay;

import java.util.Optional;

/**
 * The client on whose behalf a node executes a command; see {@link Deployments#onBehalfOf}. The application must have authenticated the
 * client. The subject and the job are reduced to one line of 200 characters.
 *
 * @param subject the person or pipeline, for the history
 * @param job the URL or ID of the CI job, for the history; empty if there is none
 * @param requestKey the same in each repetition of a request, and different for all other requests of the subject; empty if the request is never repeated
 * @param limit the members that commands may affect; empty for all
 */
public record Requester(String subject, String job, String requestKey, Optional<Selector> limit) {
    /** Creates a requester. */
    public Requester {
        subject = DeployOptions.toHistoryLine(subject);
        job = DeployOptions.toHistoryLine(job);
    }
}
