package dev.banyan.server.daemon;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import dev.banyan.overlay.NodeLimits;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlaySettings;
import dev.banyan.overlay.net.security.CertificateWatch;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.TopicToken;
import dev.banyan.server.admin.json.ReloadReport;
import dev.banyan.server.admin.json.ReloadReport.Change;
import dev.banyan.server.admin.routes.TopicTokens;
import dev.banyan.tree.config.Section;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reloads a running node's configuration: applies the changes that need no restart, and reports the others. Thread-safe. */
final class ConfigReloader {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigReloader.class);
    private static final String UP_LIMIT = "link.up-limit";
    private static final String DOWN_LIMIT = "link.down-limit";
    private static final String SOURCE_LIMIT = "bulk.source-limit";
    private static final String CROSS_SITE_LIMIT = "bulk.cross-site-limit";
    private static final String LOG_LEVEL = "log-level";
    private static final String TOPIC_TOKENS = "admin.topic-tokens-file";
    private static final String LABEL_PREFIX = "labels.";
    private static final Set<String> PROXY_KEYS = Set.of("link.proxy", "origin.proxy");
    private static final Set<String> CERTIFICATE_KEYS =
            Set.of("security.certificate", "security.key", "security.trusted", "security.tls-library");

    private final OverlayNode node;
    private final GroupMember group;
    private final NodeProcess process;
    private final TopicTokens topicTokens;
    /** The configured values that were applied at start-up or by a reload, by key below {@code banyan}. */
    private final SortedMap<String, ConfigValue> currentValues;

    /** @param settings the settings with which the node was started */
    ConfigReloader(
            OverlayNode node,
            GroupMember group,
            NodeProcess process,
            OverlaySettings settings,
            TopicTokens topicTokens) {
        this.topicTokens = topicTokens;
        this.node = node;
        this.group = group;
        this.process = process;
        this.currentValues = flatten(settings);
    }

    private static SortedMap<String, ConfigValue> flatten(OverlaySettings settings) {
        SortedMap<String, ConfigValue> values = new TreeMap<>();
        // Skip the join settings: the join token is a secret, and is irrelevant once the node runs.
        settings.config()
                .getConfig("banyan")
                .withoutPath("join")
                .entrySet()
                .forEach(entry -> values.put(entry.getKey(), entry.getValue()));
        return values;
    }

    /**
     * Reloads the configuration and the certificates. Blocks.
     *
     * @throws OverlayException if the configuration is invalid; nothing has changed then
     */
    synchronized ReloadReport reload() {
        OverlaySettings reloaded;
        NodeSettings parsed;
        List<TopicToken> tokens;
        Optional<CertificateWatch> certificates;
        try {
            reloaded = process.readSettings();
            ServerSettings.validate(reloaded);
            tokens = ServerSettings.from(reloaded).admin().topicTokens();
            Config config = reloaded.config();
            parsed = NodeSettings.of(config);
            certificates = parsed.security().credentials().isPresent() ? node.certificateWatch() : Optional.empty();
            // Must be the last step that can fail, because it takes effect immediately.
            certificates.ifPresent(
                    watch -> watch.load(Section.at(config, "banyan").section("security")));
        } catch (ConfigException e) {
            throw new OverlayException("invalid configuration, nothing was changed: " + e.getMessage(), e);
        }
        SortedMap<String, ConfigValue> newValues = flatten(reloaded);
        Set<String> reloadable = new TreeSet<>();
        Set<String> needRestart = new TreeSet<>();
        Stream.concat(currentValues.keySet().stream(), newValues.keySet().stream())
                .filter(key -> !Objects.equals(formatValue(currentValues.get(key)), formatValue(newValues.get(key))))
                .forEach(key -> (isReloadable(key, certificates.isPresent()) ? reloadable : needRestart).add(key));
        ReloadReport report = new ReloadReport(
                Stream.concat(changes(reloadable, newValues).stream(), topicTokens.replace(tokens).stream())
                        .toList(),
                changes(needRestart, newValues),
                certificates.flatMap(_ -> node.certificateStatus()).orElse(null));
        currentValues.keySet().removeAll(reloadable);
        newValues.forEach((key, value) -> {
            if (reloadable.contains(key)) {
                currentValues.put(key, value);
            }
        });
        apply(reloadable, parsed);
        LOG.info(
                "node {} reloaded its configuration; changes applied: {}, waiting for a restart: {}",
                node.name(),
                reloadable.size(),
                needRestart.size());
        return report;
    }

    private List<Change> changes(Set<String> keys, SortedMap<String, ConfigValue> newValues) {
        return keys.stream()
                .map(key -> new Change(
                        "banyan." + key,
                        formatValue(key, currentValues.get(key)),
                        formatValue(key, newValues.get(key))))
                .toList();
    }

    private static boolean isReloadable(String key, boolean usesTls) {
        return key.equals(UP_LIMIT)
                || key.equals(DOWN_LIMIT)
                || key.equals(SOURCE_LIMIT)
                || key.equals(CROSS_SITE_LIMIT)
                || key.equals(LOG_LEVEL)
                || key.equals(TOPIC_TOKENS)
                || key.startsWith(LABEL_PREFIX)
                || (usesTls && CERTIFICATE_KEYS.contains(key));
    }

    /** Applies only changed settings, so a limit set with 'banyan limits' remains until its own setting changes. */
    private void apply(Set<String> changed, NodeSettings settings) {
        if (changed.contains(UP_LIMIT) || changed.contains(DOWN_LIMIT) || changed.contains(SOURCE_LIMIT)) {
            node.changeLimits(before -> new NodeLimits(
                    changed.contains(UP_LIMIT) ? settings.link().upLimitBitsPerSecond() : before.upBitsPerSecond(),
                    changed.contains(DOWN_LIMIT)
                            ? settings.link().downLimitBitsPerSecond()
                            : before.downBitsPerSecond(),
                    changed.contains(SOURCE_LIMIT)
                            ? settings.bulk().sourceLimitBitsPerSecond()
                            : before.sourceBitsPerSecond()));
        }
        if (changed.stream().anyMatch(key -> key.startsWith(LABEL_PREFIX))) {
            group.relabel(settings.group().labels());
        }
        if (changed.contains(CROSS_SITE_LIMIT)) {
            node.crossSiteLimit(settings.bulk().crossSiteLimitBitsPerSecond());
        }
        if (changed.contains(LOG_LEVEL)) {
            process.setLogLevel(settings.logLevel());
        }
    }

    /** Formats a value for the report, and masks any credentials in the URL of a proxy. */
    static @Nullable String formatValue(String key, @Nullable ConfigValue value) {
        String text = formatValue(value);
        return text != null && PROXY_KEYS.contains(key) ? text.replaceFirst("(?s)^(\\w+://)?.*@", "$1***@") : text;
    }

    private static @Nullable String formatValue(@Nullable ConfigValue value) {
        return value == null ? null : value.unwrapped() instanceof String text ? text : render(value);
    }

    /** Keeps numbers as they were written, because a setting that is text, such as a label, distinguishes 2.1 from 2.10. */
    private static String render(ConfigValue value) {
        if (value instanceof ConfigList list) {
            return list.stream().map(ConfigReloader::render).collect(Collectors.joining(",", "[", "]"));
        }
        return value.valueType() == ConfigValueType.NUMBER
                ? value.atKey("number").getString("number")
                : value.render(ConfigRenderOptions.concise());
    }
}
