package dev.banyan.server.admin.json;

import dev.banyan.overlay.group.status.NodeStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of reloading the configuration.
 *
 * @param changed the changes that were applied
 * @param needRestart the changes that take effect after a restart
 * @param certificate the reloaded certificate; null without TLS
 */
public record ReloadReport(
        List<Change> changed, List<Change> needRestart, NodeStatus.@Nullable Certificate certificate) {
    public ReloadReport {
        changed = List.copyOf(changed);
        needRestart = List.copyOf(needRestart);
    }

    /**
     * A changed setting.
     *
     * @param setting its full key
     * @param from the value that was in effect; null if unset
     * @param to the new value; null if unset
     */
    public record Change(
            String setting, @Nullable String from, @Nullable String to) {}
}
