package dev.banyan.overlay.files.release.manifest;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Validates an untrusted manifest. The parent of every entry must be a directory in the manifest, not a link; no path
 * may escape the root; no name may occur twice. Entries must be sorted by name, with each directory immediately before
 * its contents.
 */
final class ManifestRules {
    private static final int NAME_BYTES_MAX = 255;

    /** The ancestors of the previous entry, innermost first, preceded by that entry if it is a directory. */
    private final Deque<String> openDirectories = new ArrayDeque<>();

    private String previousPath = "";
    private boolean hasSeenRoot;

    /** @throws StoreException if the entry is invalid or out of order */
    void check(ManifestEntry entry) throws StoreException {
        if (!hasSeenRoot) {
            if (entry.kind() != ManifestEntry.Kind.DIRECTORY || !entry.path().isEmpty()) {
                throw ManifestReader.corruptManifest("its first entry is not the root directory");
            }
            hasSeenRoot = true;
            openDirectories.push("");
            return;
        }
        checkNames(entry.path());
        if (entry.kind() == ManifestEntry.Kind.HARD_LINK) {
            checkNames(entry.target());
        } else if (entry.kind() == ManifestEntry.Kind.SYMBOLIC_LINK
                && (entry.target().isEmpty() || entry.target().indexOf('\0') >= 0)) {
            throw ManifestReader.corruptManifest(entry.displayPath() + " has an invalid link target");
        }
        if (compare(previousPath, entry.path()) >= 0) {
            throw ManifestReader.corruptManifest(entry.displayPath() + " is duplicated or out of order");
        }
        String parent = entry.parent();
        while (!openDirectories.isEmpty() && !openDirectories.peek().equals(parent)) {
            openDirectories.pop();
        }
        if (openDirectories.isEmpty()) {
            throw ManifestReader.corruptManifest(entry.displayPath() + " has no parent directory");
        }
        if (entry.kind() == ManifestEntry.Kind.DIRECTORY) {
            openDirectories.push(entry.path());
        }
        previousPath = entry.path();
    }

    private static void checkNames(String path) throws StoreException {
        int from = 0;
        while (from <= path.length()) {
            int slash = path.indexOf('/', from);
            int to = slash < 0 ? path.length() : slash;
            String name = path.substring(from, to);
            if (name.isEmpty() || name.equals(".") || name.equals("..") || name.indexOf('\0') >= 0) {
                throw ManifestReader.corruptManifest(
                        "'" + RawNames.printable(path) + "' is not a path inside the directory");
            }
            if (name.length() > NAME_BYTES_MAX) {
                throw ManifestReader.corruptManifest(
                        "a name has " + name.length() + " bytes, the maximum is " + NAME_BYTES_MAX);
            }
            from = to + 1;
        }
    }

    /** Compares paths component by component, so that the contents of a directory directly follow it. */
    private static int compare(String one, String other) {
        int end = Math.min(one.length(), other.length());
        for (int at = 0; at < end; at++) {
            int difference = rank(one.charAt(at)) - rank(other.charAt(at));
            if (difference != 0) {
                return difference;
            }
        }
        return one.length() - other.length();
    }

    /** Ranks the separator before all other characters. Rank 0 is free, because no name contains a zero byte. */
    private static int rank(char c) {
        return c == '/' ? 0 : c;
    }
}
