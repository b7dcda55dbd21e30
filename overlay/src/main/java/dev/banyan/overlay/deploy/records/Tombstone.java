package dev.banyan.overlay.deploy.records;

import dev.banyan.overlay.deploy.core.Content;
import dev.banyan.overlay.deploy.core.Generation;
import dev.banyan.overlay.deploy.core.Intent;
import dev.banyan.overlay.deploy.core.Ledger;
import dev.banyan.overlay.deploy.core.Migration;
import dev.banyan.overlay.deploy.core.Progress;
import dev.banyan.overlay.deploy.core.Strategy;
import dev.banyan.overlay.deploy.core.Targets;
import dev.banyan.overlay.deploy.core.Waves;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Preserves the removal of a deployment when its replicated record is reused for another deployment. A
 * tombstone overrides other deployers' older records of the deployment, and tells members that were offline about the
 * removal.
 */
public record Tombstone(
        String group,
        DeploymentKey key,
        long number,
        String id,
        boolean deletesFiles,
        String author,
        long createdMillis,
        String selector) {
    /** The maximum number of tombstones in one record. */
    static final int COUNT_MAX = 128;

    /** A placeholder for the removed version. */
    public static final Content NO_CONTENT = new Content("0".repeat(64), "0".repeat(64), 0, false, "", List.of());

    private static final Strategy NO_STRATEGY = new Strategy(
            0, 0, false, Duration.ZERO, false, false, new Strategy.Gate(Duration.ZERO, Duration.ZERO, 0, true, 0), 0);

    static Tombstone of(String group, DeploymentKey key, Intent removal) {
        return new Tombstone(
                group,
                key,
                removal.number(),
                removal.id(),
                removal.kind() == Intent.Kind.PURGE,
                removal.author(),
                removal.createdMillis(),
                removal.selector());
    }

    /** Returns a ledger whose only generation is the removal. */
    Ledger ledger() {
        return Ledger.EMPTY.with(new Generation(
                new Intent(
                        number,
                        id,
                        deletesFiles ? Intent.Kind.PURGE : Intent.Kind.REMOVE,
                        author,
                        createdMillis,
                        "",
                        selector,
                        NO_CONTENT,
                        Optional.empty(),
                        selector,
                        NO_STRATEGY,
                        Optional.empty()),
                new Progress(
                        new Progress.Turn(1, author, 0),
                        Progress.Phase.COMPLETE,
                        0,
                        false,
                        Waves.none(0),
                        Targets.NONE,
                        List.of(),
                        Migration.UNSUPPORTED)));
    }
}
