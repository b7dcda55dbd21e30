package dev.banyan.sim;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorSettings;
import dev.banyan.overlay.engine.bulk.transfer.TransferSettings;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.overlay.engine.state.core.StateSettings;
import dev.banyan.overlay.group.core.GroupCore;
import dev.banyan.overlay.group.core.SiteSettings;
import dev.banyan.overlay.net.link.LivenessSettings;
import dev.banyan.tree.attach.AttachSettings;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.member.BuilderSettings;
import dev.banyan.tree.nice.NiceSettings;
import dev.banyan.tree.sim.SimSettings;

/**
 * The settings that all nodes of a simulated group have in common.
 *
 * @param fanOut the maximum number of children of a member, not counting its outbound and NAT slots
 * @param builder selects and configures the tree builder
 * @param group the settings of the protocol state machines that the nodes run
 */
public record SimGroupSettings(
        int fanOut,
        AttachSettings attach,
        BuilderSettings builder,
        LivenessSettings liveness,
        GroupCore.Settings group,
        SimSettings network) {
    /** Corresponds to {@code banyan.link.control-frame-limit}. */
    private static final int STATE_MESSAGE_BYTES = 64 * 1024;

    /** Returns the settings of the NICE tree builder. */
    public NiceSettings nice() {
        return builder.nice();
    }

    /** Reads the applicable settings of a real node from the {@code banyan} section. Errors name the full key. */
    public static SimGroupSettings from(Section banyan, int fanOut) {
        return from(banyan, fanOut, SimSettings.DEFAULTS);
    }

    /** As {@link #from(Section, int)}, on the given network. */
    public static SimGroupSettings from(Section banyan, int fanOut, SimSettings network) {
        Section tree = banyan.section("tree");
        Section bulk = banyan.section("bulk");
        Section live = banyan.section("live");
        AttachSettings attach = AttachSettings.from(tree.section("attach"));
        GroupCore.Settings group = new GroupCore.Settings(
                CoordinatorSettings.from(bulk),
                TransferSettings.from(bulk),
                LiveSettings.from(live, attach.orphanGrace(), unsentLimitBytes(network)),
                StateSettings.from(banyan.section("state"), STATE_MESSAGE_BYTES),
                SiteSettings.from(banyan),
                live.duration("leave-timeout"),
                // A software version of realistic length, but constant, so that a new release changes no result.
                "0.0.0");
        return new SimGroupSettings(
                fanOut,
                attach,
                BuilderSettings.from(tree),
                LivenessSettings.from(banyan.section("link").section("liveness")),
                group,
                network);
    }

    /**
     * Returns the number of unsent bytes on a connection at which a node stops writing published messages to it. The
     * node resumes when the simulator reports that the send buffer has drained to {@code lowWaterBytes}. The limit must
     * exceed that level. Otherwise the node would wait forever, because a buffer that never rises above the level
     * causes no such report.
     */
    private static int unsentLimitBytes(SimSettings network) {
        return (int) (2 * network.linkBuffers().lowWaterBytes());
    }
}
