package dev.banyan.overlay.deploy.core;

import java.util.List;

/**
 * A member that has failed in a rollout.
 *
 * @param wave the wave during which it failed; 0 before the first wave, as during the migration
 * @param output the last lines of its hook or health check; like {@code detail}, empty after the first few failures
 */
public record Failure(String member, int wave, String detail, List<String> output) {
    public Failure {
        output = List.copyOf(output);
    }
}
