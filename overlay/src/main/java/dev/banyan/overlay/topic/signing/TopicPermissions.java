package dev.banyan.overlay.topic.signing;

import dev.banyan.overlay.net.security.CertificateNames;
import dev.banyan.tree.config.Section;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of {@code banyan.topic} that restrict who may publish, store and purge. They require node certificates.
 *
 * @param publishers the nodes whose messages this node delivers and stores
 * @param stores the storing nodes whose responses this node accepts, including confirmations of storage
 * @param purgers the nodes that may purge this node's store
 * @param clockSkew how far a publisher's clock may be behind before its new messages count as replayed
 */
public record TopicPermissions(TopicRules publishers, TopicRules stores, TopicRules purgers, Duration clockSkew) {
    public static final TopicPermissions NONE =
            new TopicPermissions(TopicRules.NONE, TopicRules.NONE, TopicRules.NONE, Duration.ZERO);

    /** Reads {@code banyan.topic}; errors name the full key. */
    public static TopicPermissions from(Section topic) {
        return new TopicPermissions(
                TopicRules.from(topic, "from"),
                TopicRules.from(topic, "stores"),
                TopicRules.from(topic, "purge-from"),
                topic.positiveDuration("max-clock-skew", Duration.ofMinutes(10)));
    }

    /**
     * The sorted node names that the settings list, but that are not among {@code nodes}. Names with a wildcard are
     * omitted, because they often stand for future nodes.
     */
    public List<String> unknownNames(Collection<String> nodes) {
        Set<String> present = nodes.stream().map(CertificateNames::normalized).collect(Collectors.toSet());
        return Stream.of(publishers, stores, purgers)
                .flatMap(setting -> setting.rules().stream())
                .flatMap(rule -> rule.nodes().patterns().stream())
                .filter(name -> !name.contains("*") && !present.contains(name))
                .distinct()
                .sorted()
                .toList();
    }

    /** The key of a setting that restricts something, if there is one. */
    public Optional<String> firstRestrictingKey() {
        return Optional.of("from")
                .filter(_ -> !publishers.isEmpty())
                .or(() -> Optional.of("stores").filter(_ -> !stores.isEmpty()))
                .or(() -> Optional.of("purge-from").filter(_ -> !purgers.isEmpty()));
    }
}
