package dev.banyan.overlay.deploy.core;

import dev.banyan.overlay.base.digest.Sha256;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A member's last activation. It is stored before the switch, so that the member can complete it after a restart.
 *
 * @param token the {@link Generation#token} under which the activation was started or last confirmed
 * @param generation the ID of that generation
 * @param run identifies the run of the hook; empty if the hook need not run, as when the member keeps a sent version
 * @param detail the cause of a failure
 * @param output the last output lines of a failed hook or health check
 * @param sent the version that the member ran before its first deployment; empty if none, or once it has a stable
 *     version
 * @param previous the ID of the version that this one replaces; empty if there is none
 * @param rollback whether the activation undoes a deployment
 */
public record Installed(
        Content content,
        String token,
        String generation,
        String run,
        Outcome outcome,
        String detail,
        List<String> output,
        Optional<Content> sent,
        String previous,
        boolean rollback) {
    /** The result of the hook and the health gate. The names are part of the stored format. */
    public enum Outcome {
        PENDING,
        HEALTHY,
        FAILED
    }

    public Installed {

        output = List.copyOf(output);
        // Absent in files that earlier releases of Banyan wrote.
        previous = Objects.requireNonNullElse(previous, "");
    }

    /** A placeholder for a version that runs without a deployment. */
    static Installed ofSent(Content content) {
        return new Installed(content, "", "", "", Outcome.HEALTHY, "", List.of(), Optional.of(content), "", false);
    }

    /** A placeholder for an activation whose outcome is unknown. */
    static Installed interrupted(Generation generation) {
        return new Installed(
                generation.intent().desired(),
                generation.token(),
                generation.id(),
                Sha256.hex(generation.token()),
                Outcome.PENDING,
                "",
                List.of(),
                Optional.empty(),
                "",
                false);
    }

    boolean matches(Content other, Outcome expected) {
        return content.equals(other) && outcome == expected;
    }

    Installed withOutcome(Outcome result, String cause, List<String> outputLines) {
        return new Installed(content, token, generation, run, result, cause, outputLines, sent, previous, rollback);
    }

    /** Returns a copy with another version, so that a hook of that version can run for this activation. */
    Installed withContent(Content other) {
        return new Installed(other, token, generation, run, outcome, detail, output, sent, previous, rollback);
    }

    Installed confirmedFor(Goal goal) {
        return new Installed(
                content, goal.token(), goal.head().id(), run, outcome, detail, output, sent, previous, rollback);
    }

    /**
     * Returns the copy to store while this version is drained. If no switch follows, this version must pass the health
     * gate again, but its hook does not run again.
     */
    Installed whileDrained(Optional<Content> sentVersion) {
        return new Installed(
                content, token, generation, "", Outcome.PENDING, "", List.of(), sentVersion, content.version(), false);
    }
}
