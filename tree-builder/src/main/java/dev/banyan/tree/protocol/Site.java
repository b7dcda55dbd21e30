package dev.banyan.tree.protocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A set of members with cheap links between them, such as a data centre or a zone. A site is either configured with a
 * node label or inferred.
 *
 * @param path the names of the site's levels, outermost first and separated by slashes, as in {@code eu/zone-a}; empty
 *     for {@link #NONE}. At most {@value #PATH_CHARS_MAX} characters
 * @param inferred whether the site was derived from round-trip times or a public address instead of a label
 */
public record Site(String path, boolean inferred) implements Comparable<Site> {
    /** The site of all members that have neither a label nor an inferred site. */
    public static final Site NONE = new Site("", false);

    public static final int PATH_CHARS_MAX = 128;

    private static final String NAT_PREFIX = "nat-";

    public Site {
        if (path.length() > PATH_CHARS_MAX || path.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "a site must have at most " + PATH_CHARS_MAX + " characters and no control characters");
        }
    }

    /** Returns the site that a label value names. Empty levels and spaces around a level are ignored. */
    public static Site labelled(String value) {
        String path = Arrays.stream(value.split("/", -1))
                .map(String::strip)
                .filter(level -> !level.isEmpty())
                .collect(Collectors.joining("/"));
        return new Site(path, false);
    }

    /** Returns an inferred site with a single level, which is named after the given member. */
    public static Site inferredNear(String member) {
        return inferred("near-", member);
    }

    /**
     * Returns a new site for the local network of a member behind NAT. The path includes the member's name, because
     * unrelated networks can share a public address.
     */
    public static Site behindNat(String publicAddress, String member) {
        return inferred(NAT_PREFIX + publicAddress + "/", member);
    }

    private static Site inferred(String prefix, String member) {
        String name = prefix + member.replaceAll("[/\\p{Cc}]", "-");
        return new Site(name.substring(0, Math.min(name.length(), PATH_CHARS_MAX)), true);
    }

    /** Whether this site was created by {@link #behindNat}. */
    public boolean isNatSite() {
        return inferred && path.startsWith(NAT_PREFIX);
    }

    /**
     * Returns a key that is equal for sites whose members may be on one local network. For a site that {@link
     * #behindNat} created, the key is derived from the public address. For other sites, it is the path.
     */
    public String networkKey() {
        int end = isNatSite() ? path.indexOf('/') : -1;
        return end < 0 ? path : path.substring(0, end);
    }

    /** Whether both sites have the same {@link #networkKey}. */
    public boolean sharesNetworkWith(Site other) {
        return networkKey().equals(other.networkKey());
    }

    /** Whether this is {@link #NONE}. */
    public boolean isNone() {
        return path.isEmpty();
    }

    /** Whether a label names this site. */
    public boolean isLabelled() {
        return !isNone() && !inferred;
    }

    /**
     * Returns a key for each nested set of members that contains this site, innermost first. For {@code eu/zone-a} they
     * are {@code eu/zone-a/} (exactly this site), {@code eu/zone-a} (this site and all sites below it) and {@code eu}.
     * The first two differ because a site can have other sites below it, as the site {@code eu} has {@code eu/zone-a}.
     */
    public List<String> scopes() {
        List<String> scopes = new ArrayList<>();
        scopes.add(path + "/");
        for (int end = path.length(); end > 0; end = path.lastIndexOf('/', end - 1)) {
            scopes.add(path.substring(0, end));
        }
        return scopes;
    }

    /**
     * Returns how many of this site's {@link #scopes} do not contain the other site: 0 for the same site, and more for
     * a more distant one.
     */
    public int distanceTo(Site other) {
        if (path.equals(other.path)) {
            return 0;
        }
        int distance = 1;
        for (int end = path.length();
                end > 0 && !other.startsWithLevelsOf(path, end);
                end = path.lastIndexOf('/', end - 1)) {
            distance++;
        }
        return distance;
    }

    private boolean startsWithLevelsOf(String otherPath, int end) {
        return path.regionMatches(0, otherPath, 0, end) && (path.length() == end || path.charAt(end) == '/');
    }

    /** Orders by path, so that each site is followed directly by the sites below it. */
    @Override
    public int compareTo(Site other) {
        int byPath = path.equals(other.path) ? 0 : path.concat("/").compareTo(other.path.concat("/"));
        return byPath != 0 ? byPath : Boolean.compare(inferred, other.inferred);
    }

    /**
     * Compares the path and the {@code inferred} flag. This method is written out because the generated one is slow
     * until the JIT compiles it. In a large group, that would delay the first planning of data routes, because planning
     * compares the sites of every pair of siblings.
     */
    @Override
    public boolean equals(Object other) {
        return other instanceof Site site && inferred == site.inferred && path.equals(site.path);
    }

    @Override
    public int hashCode() {
        return 31 * path.hashCode() + Boolean.hashCode(inferred);
    }

    @Override
    public String toString() {
        return path;
    }
}
