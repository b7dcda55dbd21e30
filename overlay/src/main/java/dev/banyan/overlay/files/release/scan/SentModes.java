package dev.banyan.overlay.files.release.scan;

import dev.banyan.overlay.base.platform.FileModes;
import dev.banyan.overlay.base.platform.RawNames;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.files.release.manifest.ManifestEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the POSIX modes of the files that are sent. The sender can mark files as executable. If the sender's file
 * system has no modes, scripts and Linux programs are recognized by their first bytes and made executable, and the
 * other bits are those that the usual umask gives. These modes are written into the manifest, so they are the same on
 * all recipients, whichever Banyan release they run. Used for one scan, on one thread.
 */
final class SentModes {
    private static final int DEFAULT_DIRECTORY_MODE = 0755;
    private static final int DEFAULT_FILE_MODE = 0644;
    private static final int OWNER_EXECUTES = 0100;
    private static final int ALL_READ = 0444;

    /** The number of leading bytes to inspect. Linux reads at most this much of a script's first line. */
    private static final int HEAD_BYTES = 256;

    private static final String SHEBANG = "#!";
    private static final String ELF_MAGIC = "\177ELF";

    private final Map<String, IgnorePattern> patterns = new LinkedHashMap<>();
    private final Set<String> unmatchedGlobs;
    private final ScanFindings crlfScripts = new ScanFindings();

    /** @param globs the files, or whole directories, to mark as executable, in {@code .gitignore} syntax */
    SentModes(List<String> globs) {
        unmatchedGlobs = new LinkedHashSet<>(globs);
        for (String glob : globs) {
            IgnorePattern.of(RawNames.ofText(glob))
                    .filter(pattern -> !pattern.isNegated())
                    .ifPresent(pattern -> patterns.put(glob, pattern));
        }
    }

    int ofDirectory(int localMode) {
        return localMode == FileModes.NONE ? DEFAULT_DIRECTORY_MODE : localMode;
    }

    /** Returns the mode to send, and may record a CRLF warning. {@code path} is raw, relative to the sent directory. */
    int ofFile(Path file, String path, int localMode) throws IOException {
        boolean isMarkedExecutable = isMarkedExecutable(path);
        if (!isMarkedExecutable && localMode != FileModes.NONE) {
            return localMode;
        }
        String head;
        try (InputStream in = Files.newInputStream(file)) {
            head = new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
        }
        if (head.startsWith(SHEBANG) && head.startsWith("\r\n", head.indexOf('\n') - 1)) {
            crlfScripts.add(RawNames.printable(path));
        }
        int mode = localMode == FileModes.NONE ? DEFAULT_FILE_MODE : localMode;
        return isMarkedExecutable || head.startsWith(SHEBANG) || head.startsWith(ELF_MAGIC)
                ? mode | OWNER_EXECUTES | (mode & ALL_READ) >> 2
                : mode;
    }

    /** A hard link gets the mode of {@code firstPath}, the path under which the scan first found the file. */
    int ofHardLink(Path file, String path, String firstPath, int localMode) throws IOException {
        if (isMarkedExecutable(path) && !isMarkedExecutable(firstPath) && (localMode & OWNER_EXECUTES) == 0) {
            throw new StoreException(
                    StoreException.Kind.IO,
                    "--executable matches " + RawNames.printable(path) + ", a hard link to "
                            + RawNames.printable(firstPath) + "; name that file too");
        }
        return ofFile(file, firstPath, localMode);
    }

    static boolean isExecutable(int mode) {
        return (mode & OWNER_EXECUTES) != 0;
    }

    /** Whether a pattern matches the path. Also removes each matching pattern from {@link #unmatchedGlobs}. */
    private boolean isMarkedExecutable(String path) {
        boolean isMarkedExecutable = false;
        for (Map.Entry<String, IgnorePattern> pattern : patterns.entrySet()) {
            if (matches(pattern.getValue(), path)) {
                unmatchedGlobs.remove(pattern.getKey());
                isMarkedExecutable = true;
            }
        }
        return isMarkedExecutable;
    }

    private static boolean matches(IgnorePattern pattern, String file) {
        for (String path = file; !path.isEmpty(); path = ManifestEntry.parentOf(path)) {
            if (pattern.matches(path, path.length() < file.length())) {
                return true;
            }
        }
        return false;
    }

    /** Ends the scan, and returns its warnings. Fails if a pattern has matched no file. */
    List<String> finish(Path sentPath) throws StoreException {
        if (!unmatchedGlobs.isEmpty()) {
            String glob = unmatchedGlobs.iterator().next();
            throw new StoreException(
                    StoreException.Kind.IO,
                    "cannot send " + sentPath + ": --executable '" + glob + "' matches no file that is sent; "
                            + (glob.contains("\\")
                                    ? "separate directories with '/'"
                                    : "patterns are case-sensitive and relative to the directory"));
        }
        return crlfScripts.warning("scripts with CRLF line ends do not start on Linux", "convert them to LF").stream()
                .toList();
    }
}
