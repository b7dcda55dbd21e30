package dev.banyan.overlay.net.security;

import dev.banyan.tree.config.Names;
import java.util.List;

/**
 * A list of node names, in which {@code *} stands for any characters. Names are compared without regard to case, as certificates compare them.
 *
 * @param patterns empty for no node
 */
public record NodeNames(List<String> patterns) {
    /** @throws IllegalArgumentException if an entry can match no name; the message says which */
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
    public boolean containsAll() {
        return patterns.contains("*");
    }

    /** Whether an entry matches the name. */
    public boolean contains(String node) {
        String name = CertificateNames.normalized(node);
        return patterns.stream().anyMatch(pattern -> matches(pattern, name));
    }

    /** Unlike a regular expression, this never backtracks. */
    private static boolean matches(String pattern, String name) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1) {
            return pattern.equals(name);
        }
        int at = name.startsWith(parts[0]) ? parts[0].length() : -1;
        for (int i = 1; i < parts.length - 1 && at >= 0; i++) {
            int found = name.indexOf(parts[i], at);
            at = found < 0 ? -1 : found + parts[i].length();
        }
        String last = parts[parts.length - 1];
        return at >= 0 && name.length() - last.length() >= at && name.endsWith(last);
    }

    @Override
    public String toString() {
        return patterns.toString();
    }
}
