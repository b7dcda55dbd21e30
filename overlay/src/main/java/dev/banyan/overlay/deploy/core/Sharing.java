package dev.banyan.overlay.deploy.core;

import java.util.List;
import java.util.stream.Stream;

/**
 * The shared paths of a deployment, which are linked to storage outside the versions so that their data survives a switch. A path stays
 * shared until an operator unshares it. A trailing slash does not distinguish paths.
 *
 * @param shared sorted; none contains another
 * @param unshared the paths that were unshared and not shared again, the latest first
 */
public record Sharing(List<String> shared, List<String> unshared) {
    public static final Sharing NONE = new Sharing(List.of(), List.of());

    /** The maximum number of shared paths, and of unshared paths, in a deployment's stored record. */
    public static final int PATHS_MAX = 32;

    public Sharing {
        shared = List.copyOf(shared);
        unshared = List.copyOf(unshared);
    }

    /** Returns a copy that also shares these paths. A path inside another shared path is dropped. */
    public Sharing share(List<String> paths) {
        List<String> all =
                Stream.concat(shared.stream(), minus(paths, shared).stream()).toList();
        return new Sharing(
                all.stream()
                        .filter(path ->
                                all.stream().noneMatch(outer -> !outer.equals(path) && isSameOrAncestor(outer, path)))
                        .sorted()
                        .toList(),
                minus(unshared, paths));
    }

    Sharing unshare(List<String> paths) {
        return new Sharing(
                minus(shared, paths),
                Stream.concat(paths.stream(), minus(unshared, paths).stream())
                        .limit(PATHS_MAX)
                        .toList());
    }

    /** Whether {@code path} equals {@code outer} or lies below it. */
    public static boolean isSameOrAncestor(String outer, String path) {
        return asDirectory(path).startsWith(asDirectory(outer));
    }

    /** The paths of the first list that are not in the second. */
    public static List<String> minus(List<String> paths, List<String> others) {
        List<String> excluded = others.stream().map(Sharing::asDirectory).toList();
        return paths.stream()
                .filter(path -> !excluded.contains(asDirectory(path)))
                .toList();
    }

    private static String asDirectory(String path) {
        return path.endsWith("/") ? path : path + "/";
    }
}
