package dev.banyan.overlay.release.scan;

import dev.banyan.overlay.bulk.disk.Positional;
import dev.banyan.overlay.release.manifest.ManifestEntry;
import dev.banyan.overlay.release.manifest.ManifestReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Finds the ways in which a directory will differ on its recipients from what its sender probably expects. */
final class SendWarnings {
    private SendWarnings() {}

    /**
     * One sentence for each kind of finding.
     *
     * @param root real path of the directory
     * @param given its path as the user wrote it
     * @param manifest what the scan wrote
     */
    static List<String> of(Path root, Path given, FileChannel manifest, DirectoryScan.Found found, IgnoreRules rules)
            throws IOException {
        Path absolute = given.toAbsolutePath().normalize();
        LinkCheck links = new LinkCheck(root, absolute, found.excluded());
        Examples misnamed = new Examples();
        boolean hasFiles = false;
        ManifestReader entries = entries(manifest);
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            String name = entry.path().substring(entry.path().lastIndexOf('/') + 1);
            hasFiles |= entry.kind() != ManifestEntry.Kind.DIRECTORY && !isPlaceholder(name);
            if (isMisnamedIgnoreFile(name)) {
                misnamed.add(entry.text());
            }
            if (entry.kind() == ManifestEntry.Kind.SYMBOLIC_LINK) {
                links.check(entry);
            }
        }
        List<String> warnings = new ArrayList<>();
        if (!hasFiles) {
            warnings.add(given + " has no files" + (found.excluded().isEmpty() ? "" : " that are not excluded")
                    + ": an empty release replaces the current version; 'banyan rollback' restores it");
        }
        misnamed.warning("not used as ignore files", "rename them to " + IgnoreRules.FILE)
                .ifPresent(warnings::add);
        rules.check().warning(absolute, found.excluded()).ifPresent(warnings::add);
        found.devices()
                .warning("not sent, since they are sockets, pipes or devices", "")
                .ifPresent(warnings::add);
        if (found.specialCount() > 0) {
            warnings.add("not sent: the setuid and setgid bits of " + found.specialCount()
                    + (found.specialCount() == 1 ? " file" : " files") + "; --owner sends them");
        }
        warnings.addAll(links.warnings());
        warnings.addAll(AttributeCheck.of(root, sink -> {
            for (ManifestReader all = entries(manifest); all.hasNext(); ) {
                ManifestEntry entry = all.next();
                if (entry.kind() != ManifestEntry.Kind.SYMBOLIC_LINK) {
                    sink.accept(entry.path().isEmpty() ? "." : entry.path());
                }
            }
        }));
        return List.copyOf(warnings);
    }

    /** What a build directory contains before the build has run. */
    private static boolean isPlaceholder(String name) {
        return switch (name) {
            case IgnoreRules.FILE, ".gitignore", ".gitkeep", ".keep", ".DS_Store" -> true;
            default -> false;
        };
    }

    /** Notepad appends ".txt" and Explorer hides it. */
    private static boolean isMisnamedIgnoreFile(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case IgnoreRules.FILE -> !name.equals(IgnoreRules.FILE);
            case IgnoreRules.FILE + ".txt", IgnoreRules.FILE + " ", "banyanignore" -> true;
            default -> false;
        };
    }

    private static ManifestReader entries(FileChannel manifest) throws IOException {
        return new ManifestReader(
                (position, length, into) -> Positional.read(manifest, position, length, into), 0, manifest.size(), 0);
    }
}
