package dev.banyan.overlay.files.release.manifest;

import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Checks with the {@link NameRules} that this file system can store all names in a manifest, before any file is created. */
public final class ManifestNameCheck {
    private ManifestNameCheck() {}

    /** Tests whether the file system treats two {@linkplain RawNames raw names} as one. */
    @FunctionalInterface
    public interface CollisionTest {
        boolean collide(String raw, String otherRaw) throws IOException;
    }

    /**
     * Checks all entries, but only if the file system may fold names. Keeps in memory only the names in the current
     * entry's ancestor directories, so the manifest's size bounds the memory use.
     *
     * @param collisionTest is asked only about names that differ in case or normalization
     * @throws StoreException if a name cannot be stored, or two would be one file
     */
    public static void requireStorable(ManifestReader entries, NameRules rules, CollisionTest collisionTest)
            throws IOException {
        if (!rules.mayFoldNames()) {
            return;
        }
        Deque<Siblings> ancestors = new ArrayDeque<>();
        ancestors.push(new Siblings(entries.next().path(), new HashMap<>()));
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            while (!ancestors.element().parent().equals(entry.parent())) {
                ancestors.pop();
            }
            String name = entry.path().substring(entry.path().lastIndexOf('/') + 1);
            Optional<String> violation = rules.rawViolation(name);
            if (violation.isPresent()) {
                throw refused(entry, violation.get());
            }
            String similar =
                    ancestors.element().namesByFoldedName().put(NameRules.folded(RawNames.decoded(name)), name);
            if (similar != null && collisionTest.collide(similar, name)) {
                throw refused(
                        entry,
                        "the recipient's file system treats it as '" + RawNames.printable(similar)
                                + "'; rename one of them");
            }
            if (entry.kind() == ManifestEntry.Kind.DIRECTORY) {
                ancestors.push(new Siblings(entry.path(), new HashMap<>()));
            }
        }
    }

    private record Siblings(String parent, Map<String, String> namesByFoldedName) {}

    private static StoreException refused(ManifestEntry entry, String reason) {
        return StoreException.nameRefused("rejected the directory because of '" + entry.displayPath() + "': " + reason);
    }
}
