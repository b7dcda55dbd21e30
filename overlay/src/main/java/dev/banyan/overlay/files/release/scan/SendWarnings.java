package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import dev.banyan.overlay.files.release.manifest.ManifestReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the ways in which a directory will differ on its recipients from what its sender probably expects. */
final class SendWarnings {
    private SendWarnings() {}

    /**
     * Returns one warning for each kind of difference.
     *
     * @param root real path of the directory
     * @param givenPath its path as the user wrote it
     * @param manifest the manifest that the scan wrote
     */
    static List<String> of(Path root, Path givenPath, FileChannel manifest, DirectoryScan.Result scan)
            throws IOException {
        Path absolute = givenPath.toAbsolutePath().normalize();
        LinkCheck links = new LinkCheck(root, absolute, scan.excluded());
        ManifestReader entries = ManifestReader.of(manifest);
        while (entries.hasNext()) {
            ManifestEntry entry = entries.next();
            if (entry.kind() == ManifestEntry.Kind.SYMBOLIC_LINK) {
                links.check(entry);
            }
        }
        List<String> warnings = new ArrayList<>();
        scan.specialFiles()
                .warning("not sent, since they are sockets, pipes or devices", "")
                .ifPresent(warnings::add);
        if (scan.droppedSetIdCount() > 0) {
            warnings.add("not sent: the setuid and setgid bits of " + scan.droppedSetIdCount()
                    + (scan.droppedSetIdCount() == 1 ? " file" : " files") + "; --owner sends them");
        }
        warnings.addAll(links.warnings());
        warnings.addAll(AttributeCheck.warningsFor(root, sink -> {
            for (ManifestReader all = ManifestReader.of(manifest); all.hasNext(); ) {
                ManifestEntry entry = all.next();
                if (entry.kind() != ManifestEntry.Kind.SYMBOLIC_LINK) {
                    sink.accept(entry.path().isEmpty() ? "." : entry.path());
                }
            }
        }));
        return List.copyOf(warnings);
    }
}
