package dev.banyan.server;

import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** Copies the jars for the release archive that bundles Java, omitting native libraries of other platforms. Maven runs it. */
public final class PlatformJars {
    private static final Pattern NATIVE_LIBRARY = Pattern.compile(".*\\.(so|dll|dylib|jnilib)");

    /** Matches the paths of each architecture's Linux libraries. For an unlisted one, jars are copied unchanged. */
    private static final Map<String, Pattern> LIBRARY_PATH_PATTERNS = Map.of(
            "amd64", Pattern.compile("linux.*(amd64|x86_64)"), "aarch64", Pattern.compile("linux.*(aarch_?64|arm64)"));

    private PlatformJars() {}

    /** Copies the jars on the class path. The arguments are the output directory and the {@code os.arch} value. */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of(args[0]));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar")) {
                copy(Path.of(entry), directory, args[1]);
            }
        }
    }

    /**
     * Copies a jar reproducibly, without native libraries of other platforms. Skips a jar that has only such libraries
     * and no classes.
     *
     * @throws IOException if a jar with classes would lose all native libraries: the patterns are then outdated
     */
    static void copy(Path jar, Path directory, String architecture) throws IOException {
        Path target = directory.resolve(jar.getFileName());
        Pattern platform = LIBRARY_PATH_PATTERNS.get(architecture);
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            List<String> names = zip.stream().map(ZipEntry::getName).toList();
            List<String> libraries =
                    names.stream().filter(NATIVE_LIBRARY.asMatchPredicate()).toList();
            // Netty states the operating system only in the name of the jar, not in that of the library.
            List<String> otherPlatformLibraries = libraries.stream()
                    .filter(name -> platform != null
                            && !platform.matcher((jar.getFileName() + "/" + name).toLowerCase(Locale.ROOT))
                                    .find())
                    .toList();
            if (otherPlatformLibraries.isEmpty()) {
                Files.copy(jar, target);
            } else if (otherPlatformLibraries.size() < libraries.size()) {
                copyWithout(zip, otherPlatformLibraries, target);
            } else if (names.stream()
                    .anyMatch(name -> name.endsWith(".class") && !name.endsWith("module-info.class"))) {
                throw new IOException(
                        jar + " has no native library for Linux on " + architecture + " among " + libraries);
            }
        }
    }

    private static void copyWithout(ZipFile zip, List<String> omitted, Path target) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
            for (ZipEntry entry : zip.stream()
                    .filter(entry -> !omitted.contains(entry.getName()))
                    .toList()) {
                ZipEntry copy = new ZipEntry(entry);
                copy.setCompressedSize(-1);
                out.putNextEntry(copy);
                try (InputStream in = zip.getInputStream(entry)) {
                    in.transferTo(out);
                }
            }
        }
    }
}
