package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.OciImage;
import dev.banyan.bench.harness.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * One build of a generated application: a fat jar of the JDK's classes, and an image with that jar in a gzip layer. Builds differ in one class and in
 * the timestamp of every entry. The nested library jars stay the same.
 */
record AppBuild(Path jar, OciImage image) {
    static final String JAR = "app.jar";
    /** The fraction of the jar that is the application's own classes, as measured in Banyan's fat jar. */
    private static final double OWN_CLASSES_SHARE = 0.07;

    private static final int LIBRARY_BYTES = 1 << 20;
    private static final int GROWTH_BYTES = 23;
    private static final Instant LIBRARY_TIME = Instant.parse("2025-01-01T00:00:00Z");
    private static final Duration BUILD_INTERVAL = Duration.parse("P1DT1H1M2S");

    Path layer() {
        return image.layers().getFirst();
    }

    /** Writes the build with this number (1 is the first) into a new subdirectory of {@code parent}. */
    static AppBuild write(Path parent, int number, long sizeBytes, long changedBytes) throws IOException {
        Path directory = Files.createDirectory(parent.resolve("build-" + number));
        Instant time = LIBRARY_TIME.plus(BUILD_INTERVAL.multipliedBy(number));
        // The changed class also grows with each build, which shifts all later entries.
        byte[] changedClass = new byte[Math.toIntExact(changedBytes) + number * GROWTH_BYTES];
        new Random(number).nextBytes(changedClass);
        Path jar = Files.write(directory.resolve(JAR), fatJar(sizeBytes, changedClass, time));
        Files.setLastModifiedTime(jar, FileTime.from(time));

        Path tar = directory.resolve("layer.tar");
        Shell.run("tar", "-cf", tar.toString(), "-C", directory.toString(), JAR);
        OciImage image = OciImage.write(directory.resolve("image"), List.of(Files.readAllBytes(tar)), true);
        Files.delete(tar);
        return new AppBuild(jar, image);
    }

    private static byte[] fatJar(long sizeBytes, byte[] changedClass, Instant time) throws IOException {
        JdkClasses classes = new JdkClasses();
        ByteArrayOutputStream jar = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(jar)) {
            long halfOwnBytes = (long) (sizeBytes * OWN_CLASSES_SHARE / 2);
            classes.add(zip, "BOOT-INF/classes/", halfOwnBytes, time);
            put(zip, new ZipEntry("BOOT-INF/classes/Changed.class"), time, changedClass);
            classes.add(zip, "BOOT-INF/classes/", halfOwnBytes, time);
            for (long left = sizeBytes - 2 * halfOwnBytes; left > 0; ) {
                ByteArrayOutputStream library = new ByteArrayOutputStream();
                CRC32 checksum = new CRC32();
                try (ZipOutputStream nested = new ZipOutputStream(new CheckedOutputStream(library, checksum))) {
                    classes.add(nested, "", Math.min(left, LIBRARY_BYTES), LIBRARY_TIME);
                }
                ZipEntry entry = new ZipEntry("BOOT-INF/lib/library-" + classes.nextIndex + ".jar");
                entry.setMethod(ZipEntry.STORED);
                entry.setSize(library.size());
                entry.setCrc(checksum.getValue());
                put(zip, entry, time, library.toByteArray());
                left -= library.size();
            }
        }
        return jar.toByteArray();
    }

    private static void put(ZipOutputStream zip, ZipEntry entry, Instant time, byte[] content) throws IOException {
        entry.setTime(time.toEpochMilli());
        zip.putNextEntry(entry);
        zip.write(content);
        zip.closeEntry();
    }

    /**
     * The classes of the running JDK in a fixed order. When they run out, they are used again with every byte
     * incremented, so that no content repeats.
     */
    private static final class JdkClasses {
        private final List<Path> files;
        private int nextIndex;

        JdkClasses() throws IOException {
            try (Stream<Path> all =
                    Files.walk(FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules"))) {
                files = all.filter(file -> file.toString().endsWith(".class"))
                        .distinct()
                        .sorted()
                        .toList();
            }
        }

        void add(ZipOutputStream zip, String prefix, long compressedBytes, Instant time) throws IOException {
            for (long left = compressedBytes; left > 0; nextIndex++) {
                Path file = files.get(nextIndex % files.size());
                int pass = nextIndex / files.size();
                byte[] content = Files.readAllBytes(file);
                for (int i = 0; i < content.length; i++) {
                    content[i] = (byte) (content[i] + pass);
                }
                ZipEntry entry = new ZipEntry(prefix + pass + "/" + file.subpath(1, file.getNameCount()));
                put(zip, entry, time, content);
                left -= entry.getCompressedSize()
                        + ZipEntry.LOCHDR
                        + ZipEntry.CENHDR
                        + 2L * entry.getName().length();
            }
        }
    }
}
