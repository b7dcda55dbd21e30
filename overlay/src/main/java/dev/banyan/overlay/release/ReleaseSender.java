package dev.banyan.overlay.release;

import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.release.core.RollbackPlan;
import java.util.List;

/** Starts the transfers that rollbacks need. Any thread. */
public interface ReleaseSender {
    /**
     * Announces the rollback of a directory.
     *
     * @param selection the names of the members to roll back, possibly including this node; empty for all
     * @param notes warnings for the user
     */
    Transfer rollBack(String name, RollbackPlan plan, List<String> selection, SendOptions options, List<String> notes);

    /** Sends a stored version to a member that needs it for a rollback. */
    Transfer supply(String fileName, SentDirectory version, String member);
}
