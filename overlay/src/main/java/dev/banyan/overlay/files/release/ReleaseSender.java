package dev.banyan.overlay.files.release;

import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.files.release.core.RollbackPlan;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import java.nio.file.Path;
import java.util.List;

/** Starts the transfers that rollbacks and deployments need. May be called on any thread. */
public interface ReleaseSender {
    /**
     * Announces the rollback of the directory {@code name}.
     *
     * @param selection the names of the members to roll back, possibly including this node; empty for all
     * @param notes warnings for the user
     */
    Transfer rollBack(String name, RollbackPlan plan, List<String> selection, SendOptions options, List<String> notes);

    /**
     * Sends a stored version to members that need it for a rollback or a deployment. The transfer is not offered to other members afterwards.
     *
     * @param fileName the transfer's name; it differs from the directory's, so that it supersedes no release
     * @param directory the path of the directory to which {@code version} belongs
     */
    Transfer sendStoredVersion(String fileName, SentDirectory version, Path directory, List<String> members);
}
