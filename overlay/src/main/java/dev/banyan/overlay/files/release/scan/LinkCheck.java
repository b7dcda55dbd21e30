package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds symbolic links that will resolve differently on the recipients, which keep each version in a directory of its own. */
final class LinkCheck {
    /** The maximum number of links followed in one path, as in Linux. More indicate a loop. */
    private static final int HOPS_MAX = 40;

    private final Path root;
    /** The whole working tree rather than only the sent directory, because build tools may link anywhere in it. */
    private final List<Path> senderOnlyDirectories;

    private final Set<String> excluded;
    private final ScanFindings leavingRoot = new ScanFindings();
    private final ScanFindings absoluteIntoSource = new ScanFindings();
    private final ScanFindings toExcluded = new ScanFindings();

    /**
     * @param root real path of the directory that is sent
     * @param given its absolute path as the user wrote it
     * @param excluded the relative paths that are not sent, in the encoding of {@link RawNames}
     */
    LinkCheck(Path root, Path given, Set<String> excluded) {
        this.root = root;
        this.senderOnlyDirectories = List.of(workingTreeOf(root), workingTreeOf(given));
        this.excluded = excluded;
    }

    /** The root of the Git working tree that contains the directory; the directory itself if there is none. */
    static Path workingTreeOf(Path directory) {
        for (Path above = directory; above != null && above.getParent() != null; above = above.getParent()) {
            if (Files.exists(above.resolve(".git"))) {
                return above;
            }
        }
        return directory;
    }

    void check(ManifestEntry link) throws IOException {
        String shown = link.displayPath() + " -> " + RawNames.printable(link.target());
        if (!link.target().startsWith("/")) {
            classifyRelativeLink(link).ifPresent(findings -> findings.add(shown));
            return;
        }
        Path target = RawNames.toPath(link.target()).normalize();
        if (senderOnlyDirectories.stream().anyMatch(target::startsWith)) {
            absoluteIntoSource.add(shown);
        }
    }

    /**
     * Returns the findings to which a relative link belongs; empty if it is harmless. Resolves the target one path
     * component at a time, as the kernel does, because ".." after another link leads to the parent of that link's
     * target.
     */
    private Optional<ScanFindings> classifyRelativeLink(ManifestEntry link) throws IOException {
        String resolvedPath = link.parent();
        Deque<String> remainingNames = new ArrayDeque<>(List.of(link.target().split("/")));
        int hops = 0;
        while (!remainingNames.isEmpty() && hops < HOPS_MAX) {
            String name = remainingNames.removeFirst();
            if (name.equals("..")) {
                if (resolvedPath.isEmpty()) {
                    return Optional.of(leavingRoot);
                }
                resolvedPath = ManifestEntry.parentOf(resolvedPath);
            } else if (!name.isEmpty() && !name.equals(".")) {
                String next = resolvedPath.isEmpty() ? name : resolvedPath + "/" + name;
                if (excluded.contains(next)) {
                    return Optional.of(toExcluded);
                }
                Path file = root.resolve(RawNames.toPath(next));
                if (!Files.isSymbolicLink(file)) {
                    resolvedPath = next;
                    continue;
                }
                String target = RawNames.ofTarget(Files.readSymbolicLink(file));
                if (target.startsWith("/")) {
                    break; // The absolute link is checked separately, as an entry of its own.
                }
                String[] names = target.split("/", 0);
                for (int index = names.length - 1; index >= 0; index--) {
                    remainingNames.addFirst(names[index]);
                }
                hops++;
            }
        }
        return Optional.empty();
    }

    List<String> warnings() {
        return Stream.of(
                        leavingRoot.warning(
                                "relative links that leave the directory will not resolve on the recipients",
                                "use absolute targets for paths outside a release"),
                        absoluteIntoSource.warning(
                                "absolute links into the directory or its checkout will point to the sender's path, not to the release",
                                "copy the targets or link to them relatively"),
                        toExcluded.warning("links to excluded files will not resolve on the recipients", ""))
                .flatMap(Optional::stream)
                .toList();
    }
}
