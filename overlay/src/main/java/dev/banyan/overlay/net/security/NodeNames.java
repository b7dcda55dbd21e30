package dev.banyan.overlay.net.security;

import dev.banyan.overlay.base.text.Wildcards;
import dev.banyan.tree.config.Names;
import java.util.List;

/**
 * A list of node names, in which {@code *} stands for any characters. Names are compared without regard to case, as in certificates.
 *
 * @param patterns the entries; an empty list matches no node
 */
public record NodeNames(List<String> patterns) {
    /** @throws IllegalArgumentException if an entry cannot match any valid name; the message names it */
    public NodeNames {
        for (String pattern : patterns) {
            if (!Names.NODE.matcher(pattern.replace('*', 'x')).matches()) {
                throw new IllegalArgumentException(
                        "'" + pattern + "' is neither a node name nor a pattern such as \"build-*\"");
            }
        }
        patterns =
                patterns.stream().map(CertificateNames::normalized).distinct().toList();
    }

    /** Whether the list has the entry {@code *}, which matches every node. */
    public boolean matchesEveryNode() {
        return patterns.contains("*");
    }

    /** Whether an entry matches the name. */
    public boolean contains(String node) {
        return Wildcards.anyMatches(patterns, CertificateNames.normalized(node));
    }

    @Override
    public String toString() {
        return patterns.toString();
    }
}
