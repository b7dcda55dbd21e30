package dev.banyan.overlay;

import java.util.List;
import java.util.Optional;

/**
 * The result of a dry run of a deployment.
 *
 * @param version the ID that the version would have
 * @param contentBytes the size of all its files
 * @param waves the members of each wave, assuming that no member fails
 * @param lacking the targets that would download the version; with a delta, they may download less than {@code contentBytes}
 * @param offline known targets that do not respond, and would catch up later
 * @param refusing members that match the selector but do not accept deployments from this node
 * @param notes warnings about the content and the targets
 */
public record DeploymentPlan(
        String name,
        String version,
        long contentBytes,
        List<List<String>> waves,
        List<String> lacking,
        List<String> offline,
        List<String> refusing,
        List<String> notes) {
    /** Returns the note on the members that a new selector adds and drops; empty if the selector is unchanged. */
    public Optional<String> selectorChange() {
        return notes.stream()
                .filter(note -> note.startsWith("the selector of "))
                .findFirst();
    }
}
