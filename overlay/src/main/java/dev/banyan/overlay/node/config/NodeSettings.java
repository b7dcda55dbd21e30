package dev.banyan.overlay.node.config;

import com.typesafe.config.Config;
import dev.banyan.overlay.base.storage.StorageSettings;
import dev.banyan.overlay.deploy.records.DeploySettings;
import dev.banyan.overlay.engine.bulk.BulkSettings;
import dev.banyan.overlay.engine.bulk.disk.DiskPoolSettings;
import dev.banyan.overlay.engine.bulk.transfer.TransferSettings;
import dev.banyan.overlay.files.fetch.origin.OriginSettings;
import dev.banyan.overlay.files.hook.HookSettings;
import dev.banyan.overlay.files.signing.SourceSettings;
import dev.banyan.overlay.files.transfers.SendSettings;
import dev.banyan.overlay.group.GroupSettings;
import dev.banyan.overlay.group.membership.GroupAddress;
import dev.banyan.overlay.group.membership.SeedLookup;
import dev.banyan.overlay.group.membership.core.MembershipSettings;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.LinkSettings;
import dev.banyan.overlay.net.link.ListenSettings;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import dev.banyan.overlay.net.link.emulation.PlacedNetwork;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.overlay.net.security.SecuritySettings;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.config.Section;
import io.netty.util.internal.PlatformDependent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The validated settings of a node.
 *
 * @param name unique in its cluster
 * @param mainGroup the group that a standalone node joins
 * @param stateDirectory where the node persists its state, if anywhere
 * @param control the listen and advertised addresses of the control channel
 * @param seeds the control addresses of a core node's seeds; without any, it founds a cluster or rejoins its own
 * @param discovery the application's supplier of further seeds
 * @param edge the node's role (core or edge), and the settings that only an edge node uses
 * @param light whether to minimize threads, for many nodes in one JVM
 * @param logLevel the log level of a standalone node
 * @param hook the program that runs after a delivery
 * @param sources the senders whose transfers the node accepts
 * @param authorized the deployers ({@code banyan.deploy.from}), who may also send files, purge topics and send queries
 *     unless a more specific list applies. Empty if all members may do so, because the node has no certificates or its
 *     configuration names no deployers
 * @param closeTimeout the maximum wait for each step of stopping, such as leaving the cluster or ending the ActorSystem
 * @param localPause the process counts as paused if no thread of the node has run for this long
 */
public record NodeSettings(
        String name,
        String cluster,
        String mainGroup,
        Optional<Path> stateDirectory,
        ListenSettings control,
        SecuritySettings security,
        List<String> seeds,
        Optional<Supplier<List<String>>> discovery,
        EdgeSettings edge,
        boolean light,
        String logLevel,
        HookSettings hook,
        SourceSettings sources,
        DeploySettings deploy,
        Optional<NodeNames> authorized,
        Duration closeTimeout,
        Duration localPause,
        LinkSettings link,
        MembershipSettings membership,
        GroupSettings group,
        TopicSettings topic,
        SendSettings send,
        BulkSettings bulk,
        TransferSettings transfer,
        DiskPoolSettings disk,
        OriginSettings origin,
        StorageSettings storage,
        EmulatedNetwork emulation) {

    private static final List<String> LOG_LEVELS = List.of("off", "error", "warn", "info", "debug", "trace");
    private static final Duration LOCAL_PAUSE_MIN = Duration.ofMillis(50);
    private static final Duration LOCAL_PAUSE_MAX = Duration.ofHours(1);
    /**
     * Reads the section {@code banyan} of a complete configuration, applying {@code banyan.light}.
     *
     * @throws com.typesafe.config.ConfigException for the first invalid setting
     */
    public static NodeSettings of(Config config) {
        return from(Section.at(PekkoConfig.applyLightMode(config), "banyan"));
    }

    /** Reads the section {@code banyan}. */
    public static NodeSettings from(Section banyan) {
        return from(banyan, UnaryOperator.identity(), Optional.empty());
    }

    /** Reads the section {@code banyan}, and lets {@code network} wrap the configured emulation. */
    public static NodeSettings from(
            Section banyan, UnaryOperator<EmulatedNetwork> network, Optional<Supplier<List<String>>> discovery) {
        Section bulk = banyan.section("bulk");
        // Read the name first, so that the error for an unedited configuration template is about the name.
        String name = nodeName(banyan);
        GroupSettings group = GroupSettings.from(banyan);
        EdgeSettings edge = EdgeSettings.from(banyan, discovery.isPresent());
        SecuritySettings security = SecuritySettings.from(banyan.section("security"));
        DeploySettings deploy = DeploySettings.from(banyan);
        Optional<NodeNames> authorized = Optional.of(new NodeNames(deploy.from()))
                .filter(_ -> security.credentials().isPresent()
                        && (banyan.has("deploy.from") || !deploy.from().isEmpty()));
        NodeSettings settings = new NodeSettings(
                name,
                name(banyan, "cluster"),
                name(banyan, "group"),
                banyan.optionalPath("state-directory"),
                ListenSettings.from(banyan.section("control")),
                security,
                addresses(banyan, "seed-nodes", 7350),
                discovery,
                edge,
                banyan.flag("light"),
                logLevel(banyan),
                HookSettings.from(banyan.section("receive")),
                SourceSettings.from(banyan.section("receive"), authorized),
                deploy,
                authorized,
                banyan.positiveDuration("close-timeout", Duration.ofSeconds(10)),
                // A lower value counts more delays as local pauses, so a busy machine detects failed neighbours later.
                // With a higher value, the node overlooks more of its own pauses, and blames its neighbours for them.
                banyan.durationBetween(LOCAL_PAUSE_MIN, LOCAL_PAUSE_MAX, "local-pause", Duration.ofMillis(250)),
                LinkSettings.from(banyan.section("link"), edge.isEdge()),
                MembershipSettings.from(banyan.section("membership")),
                group,
                TopicSettings.from(banyan.section("topic"), group.live()),
                SendSettings.from(bulk, group.fanOut()),
                BulkSettings.from(bulk),
                TransferSettings.from(bulk, PlatformDependent.maxDirectMemory()),
                DiskPoolSettings.from(bulk.section("disk"), banyan.flag("light")),
                OriginSettings.from(banyan.section("origin"), banyan.optionalPath("state-directory")),
                StorageSettings.from(banyan.section("storage")),
                network.apply(PlacedNetwork.from(banyan.section("emulation"))));
        Exposure.check(banyan, settings);
        if (settings.security().credentials().isEmpty()) {
            requireUnrestrictedTopics(banyan, settings);
        }
        if (!settings.deploy().applicationHooks().isEmpty()
                && settings.stateDirectory().isEmpty()) {
            throw banyan.invalid(
                    "state-directory",
                    "must be set when banyan.deploy.application-hooks is used, was ''; the node records pending hooks there");
        }
        if (settings.runsHook() && settings.stateDirectory().isEmpty()) {
            throw banyan.invalid(
                    "state-directory",
                    "must be set when banyan.receive.hook is used, was ''; the node records pending hooks there");
        }
        return settings;
    }

    private static void requireUnrestrictedTopics(Section banyan, NodeSettings settings) {
        String remedy = "; set banyan.security.certificate, key and trusted";
        settings.topic().permissions().firstRestrictingKey().ifPresent(key -> {
            throw banyan.invalid(
                    "topic." + key, "must be empty without certificates, which prove a node's name" + remedy);
        });
    }

    /** Whether the node has seeds, or will get them from the application. */
    public boolean hasSeeds() {
        return edge.isEdge() || discovery.isPresent() || !seeds.isEmpty();
    }

    /** The sources of the seeds for this node's role. */
    public SeedLookup.Sources seedSources() {
        boolean isEdge = edge.isEdge();
        return new SeedLookup.Sources(
                name,
                isEdge ? edge.seeds() : seeds,
                discovery,
                (isEdge ? link.listen() : control).advertisedHost(),
                !isEdge || link.proxy().proxy().isEmpty(),
                seed -> Exposure.seedRefusal(this, seed));
    }

    /** The nodes whose deployments this node follows. */
    public List<String> deployers() {
        return deploy.from();
    }

    /** Whether a transfer or a deployment can start the hook. */
    boolean runsHook() {
        return hook.isUsed() || (deploy.hasHook() && deploy.runsPrograms());
    }

    private static String nodeName(Section banyan) {
        String name = banyan.optionalText("name");
        if (!Names.NODE.matcher(name).matches()) {
            throw banyan.invalid(
                    "name",
                    "must be 1 to 64 letters, digits, '_' or '-', starting with a letter or digit, or a fully qualified host name of up to 128 characters, was '"
                            + name + "'");
        }
        return name;
    }

    /** Reads and validates the name of a cluster or group. */
    private static String name(Section banyan, String key) {
        String name = banyan.optionalText(key);
        if (!GroupAddress.NAME.matcher(name).matches()) {
            throw banyan.invalid(
                    key,
                    "must be 1 to 64 letters, digits, '_' or '-', starting with a letter or digit, was '" + name + "'");
        }
        return name;
    }

    private static String logLevel(Section banyan) {
        String level = banyan.text("log-level");
        if (!LOG_LEVELS.contains(level)) {
            throw banyan.invalid("log-level", "must be one of " + LOG_LEVELS + ", was '" + level + "'");
        }
        return level;
    }

    /**
     * Reads a list of addresses and normalizes them, because a node recognises its own address among the seeds by
     * comparing strings.
     *
     * @param usualPort for the example in the error message
     */
    static List<String> addresses(Section banyan, String key, int usualPort) {
        List<String> addresses = new ArrayList<>();
        for (String address : banyan.texts(key)) {
            try {
                addresses.add(DataAddress.normalized(address));
            } catch (IllegalArgumentException e) {
                throw banyan.invalid(
                        key,
                        "must be addresses such as \"10.0.0.7:" + usualPort + "\" or \"[fd00::7]:" + usualPort
                                + "\", was '" + address + "'");
            }
        }
        return List.copyOf(addresses);
    }
}
