package dev.banyan.overlay.topic.signing;

import com.typesafe.config.ConfigUtil;
import dev.banyan.overlay.engine.live.core.TopicFilter;
import dev.banyan.overlay.net.security.NodeNames;
import dev.banyan.tree.config.Section;
import java.util.ArrayList;
import java.util.List;

/**
 * A setting that lists nodes by topic pattern, such as {@code { "config.>" = [build-1] }}. A topic without a matching pattern is unrestricted. A pattern
 * overrides any wider one that includes it. A node must be listed under each matching pattern that is not overridden.
 */
public record TopicRules(List<Rule> rules) {
    public static final TopicRules NONE = new TopicRules(List.of());

    static final int RULES_MAX = 32;

    /** The nodes that are permitted for the topics of a pattern. */
    public record Rule(TopicFilter pattern, NodeNames nodes) {}

    public TopicRules {
        rules = List.copyOf(rules);
    }

    /** Reads a setting; errors name the full key. */
    static TopicRules from(Section section, String settingName) {
        List<Rule> rules = new ArrayList<>();
        section.listsByName(settingName).forEach((pattern, names) -> {
            try {
                rules.add(new Rule(new TopicFilter(pattern), new NodeNames(names)));
            } catch (IllegalArgumentException e) {
                throw section.invalid(
                        settingName, "has an invalid entry " + ConfigUtil.quoteString(pattern) + ": " + e.getMessage());
            }
        });
        if (rules.size() > RULES_MAX) {
            throw section.invalid(settingName, "must have at most " + RULES_MAX + " patterns, had " + rules.size());
        }
        return new TopicRules(rules);
    }

    public boolean isEmpty() {
        return rules.isEmpty();
    }

    /**
     * Whether a rule applies to at least one topic that matches {@code key}, a topic name or an {@linkplain
     * TopicFilter#key encoded pattern}.
     */
    public boolean restricts(String key) {
        return !rules.isEmpty()
                && rules.stream().anyMatch(rule -> rule.pattern().overlaps(key));
    }

    /** Whether a single rule applies to every topic that matches {@code key}, a topic name or an encoded pattern. */
    public boolean restrictsAll(String key) {
        return rules.stream().anyMatch(rule -> rule.pattern().covers(key));
    }

    /** Whether a node is permitted for every topic that matches {@code key}, a topic name or an encoded pattern. */
    public boolean permits(String key, String node) {
        List<Rule> matching =
                rules.stream().filter(rule -> rule.pattern().overlaps(key)).toList();
        return matching.stream()
                .allMatch(rule -> rule.nodes().contains(node)
                        || matching.stream().anyMatch(other -> overrides(other, rule, key)));
    }

    private static boolean overrides(Rule narrow, Rule wide, String key) {
        return !narrow.pattern().equals(wide.pattern())
                && narrow.pattern().covers(key)
                && wide.pattern().covers(narrow.pattern().key());
    }
}
