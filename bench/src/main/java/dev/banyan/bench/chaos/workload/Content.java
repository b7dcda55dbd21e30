package dev.banyan.bench.chaos.workload;

import dev.banyan.bench.chaos.cluster.StoredFiles;
import dev.banyan.bench.chaos.history.Copy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates and verifies the versions of a test file or directory. The first line of a file, or of a directory's
 * {@code VERSION}, is a label with the version. Successive versions share most bytes, so patches are small.
 *
 * @param bytes the size of the file, or of each large file of the directory; at least 1 KiB
 */
record Content(String name, int bytes, boolean directory) {
    /** Every n-th deployed version is broken: it fails its health check if its number is odd, or else its hook. */
    private static final int BROKEN_EVERY = 3;

    /** A size just above the minimum for which nodes make patches. */
    static final int PATCHABLE_BYTES = 1_050 << 10;

    /** Recipients write a file of this size with direct I/O. Its versions share no bytes, so each is sent in full. */
    static final int DIRECT_IO_BYTES = 28 << 20;

    private static final Pattern LABEL = Pattern.compile("\\S+ v(\\d{1,9})\\b");
    private static final String LABEL_FILE = "VERSION";
    private static final int LABEL_BYTES_MAX = 64;
    private static final int EDITS_PER_VERSION = 3;

    boolean isBroken(int version) {
        return name.equals(Deployer.NAME) && version % BROKEN_EVERY == 0;
    }

    /** Returns the version that a label names; {@link Copy#UNKNOWN} if it names none. */
    static int versionOf(String label) {
        Matcher matcher = LABEL.matcher(label);
        return matcher.lookingAt() ? Integer.parseInt(matcher.group(1)) : Copy.UNKNOWN;
    }

    private static int versionOf(byte[] data) {
        return versionOf(new String(data, 0, Math.min(data.length, LABEL_BYTES_MAX), StandardCharsets.ISO_8859_1));
    }

    /** Returns the bytes of a version of the file. */
    byte[] file(int version) {
        byte[] data = new byte[bytes];
        new SplittableRandom(name.hashCode() + (bytes < DIRECT_IO_BYTES ? 0 : version)).nextBytes(data);
        SplittableRandom editRandom = new SplittableRandom(version);
        byte[] edit = new byte[bytes / 100];
        for (int i = 0; i < EDITS_PER_VERSION; i++) {
            editRandom.nextBytes(edit);
            System.arraycopy(edit, 0, data, editRandom.nextInt(bytes - edit.length), edit.length);
        }
        byte[] label = label(version);
        System.arraycopy(label, 0, data, 0, label.length);
        return data;
    }

    private byte[] label(int version) {
        String defect = version % 2 == 0 ? " broken" : " unhealthy";
        return (name + " v" + version + (isBroken(version) ? defect : "") + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /** Each version changes the app and replaces the note; every third changes the library; none, the runtime. */
    private Map<String, byte[]> directoryFiles(int version) {
        return new TreeMap<>(Map.of(
                LABEL_FILE,
                label(version),
                "bin/app",
                new Content(name + "-app", bytes, false).file(version),
                "lib/library",
                new Content(name + "-library", bytes, false).file(1 + version / 3),
                "lib/runtime",
                new Content(name + "-runtime", bytes, false).file(1),
                "notes/" + version,
                label(version)));
    }

    /** Writes a version of the file or directory into {@code parent}, and returns its path. */
    Path write(Path parent, int version) throws IOException {
        Path path = parent.resolve(name + "-" + version);
        if (!directory) {
            return Files.write(path, file(version));
        }
        for (Map.Entry<String, byte[]> entry : directoryFiles(version).entrySet()) {
            Path file = path.resolve(entry.getKey());
            Files.createDirectories(file.resolveSibling(""));
            Files.write(file, entry.getValue());
        }
        return path;
    }

    /** Compares bytes with the version of the file that they claim to be. */
    Copy verify(byte[] data) {
        return verify(data, "");
    }

    private Copy verify(byte[] data, String fileIdentity) {
        int version = versionOf(data);
        return new Copy(
                version,
                version == Copy.UNKNOWN ? List.of(unlabelled(data)) : defects(name, file(version), data, fileIdentity));
    }

    /** Reads a file or directory as an application would, and compares it with the version that it claims to be. */
    Copy read(Path path) throws IOException {
        if (!directory) {
            try {
                byte[] data = Files.readAllBytes(path);
                return verify(data, StoredFiles.identity(path, data));
            } catch (NoSuchFileException e) {
                return Copy.NONE;
            }
        }
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return Copy.NONE;
        }
        try {
            return readDirectory(path.toRealPath());
        } catch (NoSuchFileException e) {
            return new Copy(Copy.UNKNOWN, List.of(new Copy.Defect(e.getFile() + " is missing", "")));
        }
    }

    private Copy readDirectory(Path root) throws IOException {
        byte[] label = Files.readAllBytes(root.resolve(LABEL_FILE));
        int version = versionOf(label);
        if (version == Copy.UNKNOWN) {
            return new Copy(version, List.of(unlabelled(label)));
        }
        Map<String, byte[]> expected = directoryFiles(version);
        TreeSet<String> found = new TreeSet<>();
        StoredFiles.listRecursively(root)
                .keySet()
                .forEach(file -> found.add(root.relativize(file).toString()));
        if (!found.equals(expected.keySet())) {
            return new Copy(version, List.of(new Copy.Defect("it has the files " + found, "")));
        }
        List<Copy.Defect> defects = new ArrayList<>();
        for (Map.Entry<String, byte[]> entry : expected.entrySet()) {
            Path file = root.resolve(entry.getKey());
            byte[] data = Files.readAllBytes(file);
            defects.addAll(defects(entry.getKey(), entry.getValue(), data, StoredFiles.identity(file, data)));
        }
        return new Copy(version, defects);
    }

    private static Copy.Defect unlabelled(byte[] data) {
        return new Copy.Defect(data.length + " bytes without a version", "");
    }

    private static List<Copy.Defect> defects(String fileName, byte[] expected, byte[] data, String fileIdentity) {
        int offset = Arrays.mismatch(expected, data);
        return offset < 0
                ? List.of()
                : List.of(new Copy.Defect(
                        fileName + " differs at byte " + offset + ", and has " + data.length + " of " + expected.length
                                + " bytes",
                        fileIdentity));
    }
}
