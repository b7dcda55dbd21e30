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

    /** The names that the libraries use for each architecture. On other architectures, the jars are copied unchanged. */
    private static final Map<String, Pattern> ARCHITECTURES = Map.of(
            "amd64", Pattern.compile("linux.*(amd64|x86_64)"), "aarch64", Pattern.compile("linux.*(aarch_?64|arm64)"));

    private PlatformJars() {}

    /** Takes the output directory and Java's name of the architecture. The jars are those of the class path. */
    public static void main(String[] args) throws IOException {
        Path directory = Files.createDirectories(Path.of(args[0]));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (entry.endsWith(".jar")) {
                copy(Path.of(entry), directory, args[1]);
            }
        }
    }

    /**
     * Copies a jar without the native libraries of other platforms, or skips it if it has nothing else. The output is reproducible.
     *
     * @throws IOException if a jar with classes would lose all its native libraries, which means that their names have changed
     */
    static void copy(Path jar, Path directory, String architecture) throws IOException {
        Path target = directory.resolve(jar.getFileName());
        Pattern platform = ARCHITECTURES.get(architecture);
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            List<String> names = zip.stream().map(ZipEntry::getName).toList();
            List<String> libraries =
                    names.stream().filter(NATIVE_LIBRARY.asMatchPredicate()).toList();
            // Netty states the operating system only in the name of the jar, not in that of the library.
            List<String> foreign = libraries.stream()
                    .filter(name -> platform != null
                            && !platform.matcher((jar.getFileName() + "/" + name).toLowerCase(Locale.ROOT))
                                    .find())
                    .toList();
            if (foreign.isEmpty()) {
                Files.copy(jar, target);
            } else if (foreign.size() < libraries.size()) {
                copyWithout(zip, foreign, target);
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
