package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.Optional;

/**
 * A member's last activation. It is stored before the switch, so that a restart completes it.
 *
 * @param token the {@link Generation#token} under which the activation was started or last confirmed
 * @param generation the ID of that generation
 * @param run identifies the run of the hook; empty if none is needed, because a sent version was adopted
 * @param detail the cause of a failure
 * @param sent the version that the member ran before its first deployment
 */
public record Installed(
        Content content,
        String token,
        String generation,
        String run,
        Outcome outcome,
        String detail,
        List<String> output,
        Optional<Content> sent) {
    /** The outcomes. The names are part of the stored format. */
    public enum Outcome {
        PENDING,
        HEALTHY,
        FAILED
    }

    public Installed {

        output = List.copyOf(output);
    }

    boolean is(Content other, Outcome expected) {
        return content.equals(other) && outcome == expected;
    }

    Installed ended(Outcome result, String cause, List<String> lines) {
        return new Installed(content, token, generation, run, result, cause, lines, sent);
    }

    Installed confirmed(Goal goal) {
        return new Installed(content, goal.token(), goal.head().id(), run, outcome, detail, output, sent);
    }
}
