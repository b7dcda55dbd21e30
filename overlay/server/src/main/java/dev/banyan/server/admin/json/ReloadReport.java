package dev.banyan.server.admin.json;

import dev.banyan.overlay.status.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What became of a node's configuration when the node read it again.
 *
 * @param changed what holds from now on
 * @param needRestart what is not in use before the node starts again
 * @param certificate which was read again too; null if nothing is encrypted
 */
public record ReloadReport(
        List<Change> changed, List<Change> needRestart, NodeStatus.@Nullable Certificate certificate) {
    public ReloadReport {
        changed = List.copyOf(changed);
        needRestart = List.copyOf(needRestart);
    }

    /**
     * A setting that is not as it was.
     *
     * @param setting its full key
     * @param from what the node went by; null for no value
     * @param to what the configuration says now; null for no value
     */
    public record Change(
            String setting, @Nullable String from, @Nullable String to) {}
}
