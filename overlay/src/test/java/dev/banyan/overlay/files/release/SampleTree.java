package dev.banyan.overlay.files.release;

import dev.banyan.overlay.base.platform.FileStatus;
import dev.banyan.overlay.base.platform.RawNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Directories with everything that a file system allows, and how they look. */
public final class SampleTree {
    private static final List<String> PARTS = List.of(
            "a",
            "A",
            "-rf",
            "*",
            "new\nline",
            "tab\t",
            " ",
            "ü",
            "名",
            "\u00FF\u00FE",
            "%41",
            "a\\b",
            "'\"$(id)",
            ".hidden",
            "con",
            "~",
            "#!");

    private final Random random;
    private final List<Path> directories = new ArrayList<>();
    private final List<Path> files = new ArrayList<>();

    private SampleTree(Random random) {
        this.random = random;
    }

    /** Makes a tree of about so many names; the same for the same seed, but for when it was made. */
    public static Path make(Path root, int names, long seed) throws IOException {
        SampleTree tree = new SampleTree(new Random(seed));
        tree.directories.add(Files.createDirectories(root));
        for (int number = 0; number < names; number++) {
            tree.add(number);
        }
        // Last, since each new name changes the time of its directory, and closed directories take none.
        for (int at = tree.directories.size() - 1; at >= 0; at--) {
            tree.metadata(tree.directories.get(at), 0700);
        }
        return root;
    }

    private void add(int number) throws IOException {
        Path directory = directories.get(random.nextInt(directories.size()));
        Path path = directory.resolve(RawNames.toPath(name(number)));
        int kind = random.nextInt(20);
        if (kind < 3 && directory.getNameCount() < 30) {
            directories.add(Files.createDirectory(path));
        } else if (kind == 3) {
            String[] targets = {"nowhere", "../..", "/etc/passwd", ".", "\u00FF/x", "a/b"};
            Files.createSymbolicLink(path, RawNames.toPath(targets[random.nextInt(targets.length)]));
            Files.getFileAttributeView(path, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .setTimes(time(), null, null);
        } else if (kind == 4 && !files.isEmpty()) {
            Files.createLink(path, files.get(random.nextInt(files.size())));
        } else {
            write(path, kind);
            files.add(path);
            metadata(path, 0400);
        }
    }

    /** Raw: some of them are no text. */
    private String name(int number) {
        String part = PARTS.get(random.nextInt(PARTS.size()));
        boolean isRaw = part.chars().allMatch(c -> c <= 0xFF) && part.charAt(0) >= 0xF0;
        String raw = isRaw
                ? part
                : new String(
                        part.getBytes(java.nio.charset.StandardCharsets.UTF_8),
                        java.nio.charset.StandardCharsets.ISO_8859_1);
        String name = raw + number;
        return random.nextInt(50) == 0 ? name + "x".repeat(255 - name.length()) : name;
    }

    private void write(Path file, int kind) throws IOException {
        if (kind == 5) {
            Files.createFile(file);
        } else if (kind == 6) {
            try (FileChannel sparse = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                sparse.write(ByteBuffer.wrap(new byte[] {1}), random.nextInt(1 << 20));
                sparse.write(ByteBuffer.wrap(new byte[] {0}), 1 << 20);
            }
        } else {
            byte[] content = new byte[random.nextInt(kind == 7 ? 200_000 : 3_000)];
            random.nextBytes(content);
            Files.write(file, content);
        }
    }

    private void metadata(Path path, int atLeast) throws IOException {
        Files.setLastModifiedTime(path, time());
        Files.setAttribute(path, "unix:mode", random.nextInt(01000) | atLeast | (random.nextInt(9) == 0 ? 01000 : 0));
    }

    private FileTime time() {
        return FileTime.from(random.nextLong() >> 2, TimeUnit.NANOSECONDS);
    }

    /** What is below a directory, and the directory itself: by name the kind, mode, time, links and content. */
    public static Map<String, String> listing(Path root) throws IOException {
        Map<String, String> listing = new TreeMap<>();
        list(root.toRealPath(), "", listing, new TreeMap<>());
        return listing;
    }

    private static void list(Path path, String name, Map<String, String> listing, Map<String, String> firstNames)
            throws IOException {
        FileStatus facts = FileStatus.of(path);
        String text = facts.type() + " " + Integer.toOctalString(facts.mode()) + " " + facts.modified();
        switch (facts.type()) {
            case LINK -> text += " " + Files.readSymbolicLink(path).toUri();
            case FILE -> {
                String first = facts.identity() == null
                        ? name
                        : firstNames.computeIfAbsent(String.valueOf(facts.identity()), i -> name);
                text += " " + facts.sizeBytes() + " " + Arrays.hashCode(Files.readAllBytes(path)) + " " + first;
            }
            case DIRECTORY -> {
                List<Path> below = new ArrayList<>();
                try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
                    files.forEach(below::add);
                }
                below.sort(null);
                for (Path file : below) {
                    list(file, name + "/" + RawNames.of(file), listing, firstNames);
                }
            }
            case OTHER -> {}
        }
        listing.put(name, text);
    }
}
