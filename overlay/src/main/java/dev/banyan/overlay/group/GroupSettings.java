package dev.banyan.overlay.group;

import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorSettings;
import dev.banyan.overlay.engine.live.core.LiveSettings;
import dev.banyan.overlay.engine.state.core.StateSettings;
import dev.banyan.overlay.group.core.SiteSettings;
import dev.banyan.overlay.net.link.LinkSettings;
import dev.banyan.tree.attach.AttachSettings;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.member.BuilderSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The settings of a node's groups.
 *
 * @param fanOut maximum number of children; 0 to 1024
 * @param rootPreference the member with the highest value becomes the root
 * @param metered whether to save traffic, as by keeping the link to the parent in idle mode, with rare keep-alives
 * @param builder the algorithm that finds nearby members
 * @param coordinator the settings of the transfer coordinator
 * @param live the settings of the message streams of topics
 * @param labels this node's labels, by name
 * @param siteLabel the label that holds the site
 * @param leaveTimeout how long a leaving node waits for its published messages to be acknowledged
 * @param receiveDirectory where received files are stored, unless the application chooses another directory
 * @param eventBuffer the number of events that are buffered for a slow consumer
 * @param settleTime how long a node that knows no other member waits before it forms a tree alone
 * @param surveyTimeout how long a survey waits for the last response
 * @param controlBytesMax maximum size of a tree, transfer or state message on a link
 */
public record GroupSettings(
        int fanOut,
        int rootPreference,
        boolean metered,
        AttachSettings attach,
        BuilderSettings builder,
        CoordinatorSettings coordinator,
        LiveSettings live,
        StateSettings state,
        SortedMap<String, String> labels,
        SiteSettings siteLabel,
        Duration leaveTimeout,
        Optional<Path> receiveDirectory,
        int eventBuffer,
        Duration settleTime,
        Duration surveyTimeout,
        int controlBytesMax) {
    /** Maximum size of an announcement without inline content and recipient names. */
    private static final int ANNOUNCEMENT_HEADROOM_BYTES = 4096;

    /** The size of the largest file that fits into an announcement whose recipient names take {@code recipientBytes}. */
    public int inlineBytesMax(int recipientBytes) {
        return Math.min(coordinator.inlineMax(), controlBytesMax - ANNOUNCEMENT_HEADROOM_BYTES - recipientBytes);
    }

    /** Reads the settings from the configuration section {@code banyan}. */
    public static GroupSettings from(Section banyan) {
        Section tree = banyan.section("tree");
        Section bulk = banyan.section("bulk");
        Section live = banyan.section("live");
        LinkSettings link = LinkSettings.from(banyan.section("link"));
        AttachSettings attach = AttachSettings.from(tree.section("attach"));
        LiveSettings streams = LiveSettings.from(live, attach.orphanGrace(), link.unsentLimit());
        Section membership = banyan.section("membership");
        CoordinatorSettings coordinator = CoordinatorSettings.from(bulk);
        int controlBytesMax = link.controlFrameLimit();
        if (coordinator.inlineMax() > 0 && coordinator.inlineMax() > controlBytesMax - ANNOUNCEMENT_HEADROOM_BYTES) {
            throw bulk.invalid(
                    "inline-limit",
                    "must be at least " + ANNOUNCEMENT_HEADROOM_BYTES + " below banyan.link.control-frame-limit ("
                            + controlBytesMax + "), was " + coordinator.inlineMax());
        }
        return new GroupSettings(
                tree.intBetween(0, 1024, "fan-out"),
                tree.intBetween(-1000, 1000, "root-preference"),
                banyan.section("link").flag("metered", false),
                attach,
                BuilderSettings.from(tree),
                coordinator,
                streams,
                StateSettings.from(banyan.section("state"), controlBytesMax),
                LabelText.from(banyan),
                SiteSettings.from(banyan),
                live.duration("leave-timeout"),
                bulk.optionalPath("receive-directory"),
                banyan.intBetween(1, 1_000_000, "event-buffer"),
                // The default is 1.5 gossip intervals of Pekko's receptionist, through which members discover each
                // other. A node then rarely forms a tree of its own that must be merged later.
                membership.duration("settle", Duration.ofSeconds(3)),
                membership.positiveDuration("survey-timeout", Duration.ofSeconds(2)),
                // The default holds a few seconds of messages on a busy node.
                controlBytesMax);
    }

    /**
     * The longest time that leaving takes. A node waits for its messages and transfer results to be acknowledged, and
     * then for its children to move.
     */
    public Duration longestLeave() {
        return leaveTimeout.plus(coordinator.leaveTimeout()).plus(attach.leaveTimeout());
    }
}
