package dev.banyan.overlay.deploy.core;

import java.util.Comparator;
import java.util.Optional;

/** One entry of a {@link Ledger}: an operator's command (a deployment, rollback or removal), and the progress of its rollout. */
public record Generation(Intent intent, Progress progress) {
    /**
     * Orders generations; the greatest wins. Of two concurrent deployments, the one whose rollout got further wins,
     * so that a deployer that was cut off cannot displace a finished rollout.
     */
    static final Comparator<Generation> ORDER = Comparator.comparingLong(
                    (Generation generation) -> generation.intent.number())
            .thenComparing(generation -> generation.intent.kind())
            .thenComparing(generation -> generation.phase() == Progress.Phase.COMPLETE)
            .thenComparing(generation -> generation.progress.waves().count() > 0)
            .thenComparing(Generation::id);

    public String id() {
        return intent.id();
    }

    public Progress.Phase phase() {
        return progress.phase();
    }

    /** A string that changes whenever members must reconsider their state: with a new generation, a new attempt, or an abort. */
    public String token() {
        return id() + "." + progress.attempt() + (phase() == Progress.Phase.ABORTED ? "a" : "");
    }

    /** The last version whose rollout has completed; empty if there is none, and after a removal. */
    public Optional<Content> lastStable() {
        if (intent.removes()) {
            return Optional.empty();
        }
        return phase() == Progress.Phase.COMPLETE ? Optional.of(intent.desired()) : intent.stable();
    }

    /** The selector that applies now. An abort restores the selector of the stable version. */
    public String selector() {
        return phase() == Progress.Phase.ABORTED ? intent.stableSelector() : intent.selector();
    }

    /** The selector of {@link #lastStable}. */
    public String lastStableSelector() {
        return phase() == Progress.Phase.COMPLETE ? intent.selector() : intent.stableSelector();
    }

    /** Whether members return to an earlier version. */
    public boolean reverts() {
        return intent.kind() == Intent.Kind.ROLLBACK || phase() == Progress.Phase.ABORTED;
    }

    /** Whether members switch all at once and without draining. False in a repair attempt, which is not urgent. */
    boolean isImmediate() {
        return intent.isImmediate() && !progress.repairs();
    }

    /** The selector of the members that an abort or a rollback applies to; empty for any other generation. */
    public Optional<String> revertedScope() {
        return Optional.of(intent.scope()).filter(_ -> reverts());
    }

    public boolean isInOpenWave(String member) {
        return progress.waves().forEveryone() || progress.waves().open().contains(id(), member);
    }

    public Generation with(Progress next) {
        return new Generation(intent, next);
    }

    /** Merges two copies of one generation, keeping the later progress. */
    Generation merge(Generation other) {
        // Keep the more complete intent, because earlier Banyan releases drop the fields that they do not know.
        boolean isOwnIntentComplete =
                intent.details().isPresent() && other.intent.attribution().equals(Attribution.NONE);
        return new Generation(
                isOwnIntentComplete ? intent : other.intent,
                Progress.ORDER.compare(progress, other.progress) < 0 ? other.progress : progress);
    }

    /** Whether this generation still needs a driver, and has the same ID, epoch and driver as {@code started}. */
    public boolean hasSameDriverAs(Generation started) {
        Progress.Turn turn = started.progress.turn();
        return id().equals(started.id())
                && phase().needsDriver()
                && progress.turn().epoch() == turn.epoch()
                && progress.turn().driver().equals(turn.driver());
    }
}
