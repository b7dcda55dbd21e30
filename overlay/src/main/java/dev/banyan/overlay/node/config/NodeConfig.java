package dev.banyan.overlay.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.files.hook.HookProgramValidator;
import dev.banyan.overlay.group.enrol.Enrolment;
import dev.banyan.overlay.group.enrol.JoinSettings;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.membership.GroupAddress;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.overlay.topic.signing.TopicPermissions;
import dev.banyan.tree.config.ApplicationLoader;
import dev.banyan.tree.config.KnownKeys;
import dev.banyan.tree.config.Names;
import dev.banyan.tree.config.Section;
import java.net.MalformedURLException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Loads a node's settings from a file and validates them without starting the node. Every error is a one-line {@link
 * ConfigException} that names the file, line, key and value where known, and the allowed values.
 */
public final class NodeConfig {
    private static final String ROOT = "banyan";

    private static final List<String> FREE_FORM_SECTIONS = List.of(
            "banyan.labels",
            "banyan.pekko",
            "banyan.topic.from",
            "banyan.topic.stores",
            "banyan.topic.purge-from",
            "banyan.emulation.places",
            "banyan.mirror.http",
            "banyan.mirror.ports");

    /** Accepted and ignored, because configuration files of earlier releases contain them. */
    private static final List<String> RETIRED_KEYS =
            List.of("banyan.receive.require-signature", "banyan.security.require-signatures");

    private static @Nullable Config placeholders;

    private NodeConfig() {}

    /**
     * Reads a standalone node's HOCON file. In descending precedence, values come from {@code overrides}, the file,
     * system properties and the defaults; the settings stored by joining a cluster replace defaults. Only the overrides
     * and the file are checked for unknown keys.
     *
     * @param file all its keys must be below {@code banyan}
     * @param overrides each {@code KEY=VALUE}, where the value is HOCON or else a plain string; the last one for a key
     *     wins
     * @throws ConfigException if the file cannot be read or parsed, or has an unknown key; values are not validated
     */
    public static OverlaySettings load(Path file, List<String> overrides) {
        return load(parse(file), overrides);
    }

    /** Like {@link #load(Path, List)}, without a file. */
    public static OverlaySettings load(List<String> overrides) {
        return load(ConfigFactory.empty(), overrides);
    }

    private static OverlaySettings load(Config parsed, List<String> overrides) {
        Config overridden = Overrides.parse(overrides);
        try {
            OverlaySettings settings = OverlaySettings.of(overridden.withFallback(parsed));
            checkKeys(parsed.resolveWith(settings.config()), ConfigFactory.empty());
            checkKeys(overridden.resolveWith(settings.config()), ConfigFactory.empty());
            return PekkoConfig.standalone(new OverlaySettings(Enrolment.complete(settings.config())));
        } catch (ConfigException.UnresolvedSubstitution e) {
            throw new ConfigException.Generic(e.getMessage() + "; set it, or write ${?...} to make it optional", e);
        }
    }

    /**
     * Reads a running node's file quickly and without validation, for commands that only contact the node. Falls back
     * to system properties and Banyan's defaults, but skips the defaults of other libraries, which are slow to load.
     *
     * @throws ConfigException if the file cannot be read or parsed
     */
    public static Config readQuickly(Path file) {
        Config parsed = parse(file);
        try {
            return parsed.withFallback(ConfigFactory.systemProperties())
                    .withFallback(ConfigFactory.parseURL(ownDefaults()))
                    .resolve();
        } catch (ConfigException.UnresolvedSubstitution e) {
            return load(parsed, List.of()).config();
        }
    }

    /** Reads a file with the defaults as its fallback, but without the settings that joining a cluster has stored. Validates nothing. */
    public static Config readWithoutJoinState(Path file) {
        return OverlaySettings.of(parse(file)).config();
    }

    /** Returns Banyan's own {@code reference.conf}, which is in the same jar as this class. */
    @SuppressWarnings("deprecation") // a class loader's URL need not be a valid URI, as with a space in its path
    private static URL ownDefaults() {
        String name = '/' + NodeConfig.class.getName().replace('.', '/') + ".class";
        String classUrl =
                Objects.requireNonNull(NodeConfig.class.getResource(name)).toString();
        try {
            return new URL(classUrl.substring(0, classUrl.length() - name.length()) + "/reference.conf");
        } catch (MalformedURLException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns a configuration that contains every accepted key: the defaults of reference.conf, and a placeholder for each
     * advanced setting (one whose default is declared in code). The result does not depend on the calling thread's context class loader.
     */
    public static Config allKeys() {
        return ConfigFactory.defaultReference(ApplicationLoader.ofLibrary()).withFallback(placeholders());
    }

    /** Cached, because listing the advanced settings takes as long as reading a node's settings. */
    private static synchronized Config placeholders() {
        if (placeholders == null) {
            Map<String, Object> keys = new TreeMap<>();
            advancedDefaults().forEach((key, value) -> keys.put(key, value instanceof List ? List.of() : ""));
            RETIRED_KEYS.forEach(key -> keys.put(key, ""));
            placeholders = ConfigFactory.parseMap(keys);
        }
        return placeholders;
    }

    /** Returns the defaults that the code declares, by full key. {@link Section} reports each one as it is read. */
    static Map<String, Object> advancedDefaults() {
        Config referenceWithName = ConfigFactory.defaultReference(ApplicationLoader.ofLibrary())
                .withValue("banyan.name", ConfigValueFactory.fromAnyRef("any"));
        Map<String, Object> defaults = new TreeMap<>();
        NodeSettings.from(Section.at(referenceWithName, ROOT, defaults::put));
        new JoinSettings(Section.at(referenceWithName, ROOT, defaults::put).section("join"), Map.of());
        // These keys are listed by hand, because only the server module reads them, and the library cannot call that
        // module.
        defaults.put(ROOT + ".mirror.content-store", "");
        defaults.put(ROOT + ".mirror.hosts-directory", "");
        defaults.put(ROOT + ".mirror.public-image-max-age", Duration.ofDays(1));
        defaults.put(ROOT + ".mirror.pushed-names", List.of());
        defaults.put(ROOT + ".mirror.serve-public-tags", false);
        defaults.put(ROOT + ".admin.subscriber-limit", TopicSettings.HTTP_SUBSCRIBER_LIMIT);
        defaults.put(ROOT + ".admin.topic-tokens-file", "");
        defaults.put(ROOT + ".remote.addresses", List.of());
        defaults.put(ROOT + ".remote.certificate", "");
        defaults.put(ROOT + ".remote.host", "");
        defaults.put(ROOT + ".remote.key", "");
        defaults.put(ROOT + ".remote.port", 0);
        defaults.put(ROOT + ".remote.upload-limit", 16L << 30);
        return defaults;
    }

    /**
     * Rejects unknown keys from the application or from files on its class path. System properties are exempt, because
     * the launcher script sets {@code banyan.*} properties that are not settings.
     *
     * @throws ConfigException for the first unknown key
     */
    public static void refuseUnknownKeys(Config config) {
        checkKeys(config.withOnlyPath(ROOT), ConfigFactory.systemProperties());
    }

    /** Tries the keys of reference.conf first, because listing the advanced settings is slow and rarely needed. */
    private static void checkKeys(Config config, Config exempt) {
        try {
            new KnownKeys(
                            exempt.withFallback(ConfigFactory.defaultReference(ApplicationLoader.ofLibrary())),
                            ROOT,
                            FREE_FORM_SECTIONS)
                    .check(config);
        } catch (ConfigException notInReference) {
            new KnownKeys(exempt.withFallback(allKeys()), ROOT, FREE_FORM_SECTIONS).check(config);
        }
    }

    private static Config parse(Path file) {
        if (!Files.exists(file)) {
            throw new ConfigException.Generic(
                    file
                            + ": no such file; specify a node's configuration file, such as conf/node-1.conf, or create one with 'banyan init' or 'banyan join'");
        }
        return ConfigFile.parse(file);
    }

    /** Returns whether this is a valid node name. */
    public static boolean isNodeName(String name) {
        return Names.NODE.matcher(name).matches();
    }

    /** Returns whether this is a valid cluster or group name. */
    public static boolean isClusterOrGroupName(String name) {
        return GroupAddress.NAME.matcher(name).matches();
    }

    /**
     * Validates the settings, directories and certificate of an embedded node. Starts and creates nothing.
     *
     * @throws ConfigException for the first invalid setting
     */
    public static void check(OverlaySettings configured) {
        OverlaySettings settings = forValidation(configured);
        NodeDirectories.of(rootSection(settings), toNodeSettings(settings)).check();
        checkHookAndCredentials(settings);
    }

    /**
     * Like {@link #check}, for a standalone node, which also needs a state directory.
     *
     * @throws ConfigException for the first invalid setting
     */
    public static void checkStandalone(OverlaySettings configured) {
        OverlaySettings settings = forValidation(configured);
        standaloneDirectories(settings).check();
        checkHookAndCredentials(settings);
    }

    /** Returns settings to validate. If the node has yet to join, checks its join token and fills in dummy values. */
    private static OverlaySettings forValidation(OverlaySettings configured) {
        refuseUnknownKeys(configured.config());
        if (!Enrolment.isPending(configured.config(), System.getenv())) {
            Enrolment.requireJoined(configured.config());
            return new OverlaySettings(Enrolment.complete(configured.config()));
        }
        JoinToken token = new JoinSettings(rootSection(configured).section("join"), System.getenv()).token();
        OverlaySettings withDummies =
                rootSection(configured).optionalText("name").isEmpty() ? configured.withName("any") : configured;
        for (String host : List.of("banyan.link.host", "banyan.control.host")) {
            withDummies =
                    withDummies.config().getString(host).isEmpty() ? withDummies.with(host, "localhost") : withDummies;
        }
        // These rules need a certificate, which the node does not have yet, so only their syntax is checked.
        var _ = TopicPermissions.from(rootSection(configured).section("topic"));
        for (String rules : List.of("banyan.topic.from", "banyan.topic.stores", "banyan.topic.purge-from")) {
            withDummies =
                    new OverlaySettings(withDummies.config().withValue(rules, ConfigValueFactory.fromMap(Map.of())));
        }
        return withDummies
                .with("banyan.security.insecure", true)
                .with("banyan.edge-seeds", token.issuer().addresses())
                .with("banyan.link.advertised-host", "localhost")
                .with("banyan.control.advertised-host", "localhost");
    }

    private static void checkHookAndCredentials(OverlaySettings settings) {
        Section banyan = rootSection(settings);
        HookProgramValidator.requireExecutable(banyan.section("receive"));
        NodeTls.of(banyan.section("security"), banyan.text("name")).ifPresent(NodeTls::close);
    }

    /**
     * Creates the missing directories of a standalone node. The state directory gets mode 700.
     *
     * @throws ConfigException for the first invalid setting, or if a directory cannot be created or written
     */
    public static void prepareDirectories(OverlaySettings settings) {
        standaloneDirectories(settings).prepare();
    }

    private static NodeDirectories standaloneDirectories(OverlaySettings settings) {
        NodeSettings nodeSettings = toNodeSettings(settings);
        if (nodeSettings.stateDirectory().isEmpty()) {
            throw noStateDirectory(rootSection(settings), nodeSettings);
        }
        return NodeDirectories.of(rootSection(settings), nodeSettings);
    }

    /** Returns the error for a standalone node without a state directory. */
    public static ConfigException noStateDirectory(Section banyan, NodeSettings nodeSettings) {
        return banyan.invalid(
                "state-directory",
                "must be a directory for this node's persistent state, was ''; give each node its own,"
                        + " such as /var/lib/banyan/" + nodeSettings.name());
    }

    private static NodeSettings toNodeSettings(OverlaySettings settings) {
        refuseUnknownKeys(settings.config());
        return NodeSettings.of(settings.config());
    }

    private static Section rootSection(OverlaySettings settings) {
        return Section.at(settings.config(), ROOT);
    }
}
