package dev.banyan.dist.stored;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.banyan.overlay.FreePorts;
import dev.banyan.overlay.base.digest.Checksum;
import dev.banyan.overlay.engine.bulk.disk.Digests;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * The files of a recorded cluster, as if it had just stopped in another directory. Only paths, ports, inodes and the times of short-lived entries
 * differ from the recording; each file keeps its format.
 */
final class Fixture {
    private static final Pattern PORT = Pattern.compile("(?<=127\\.0\\.0\\.1:|port = |\\{ \")24\\d{3}\\b");
    private static final Pattern TARGET = Pattern.compile("\"target\":\"([^\"]+)\"");

    private final Path root;
    private final String recordedRoot;
    private final Map<String, Integer> ports = new HashMap<>();

    /** Unpacks the recording of a commit into an empty directory. */
    Fixture(String commit, Path root) throws IOException {
        this.root = root;
        this.recordedRoot = "/tmp/banyan-fixture-" + commit;
        unpack("/stored/" + commit + ".tar.gz");
        for (Path file : find(".*(\\.conf|/state/(contacts|cores|members))")) {
            edit(file, this::relocated);
        }
        for (Path file : find(".*/state/(hooks|received)/.*\\.json")) {
            relocateRecord(file);
        }
        renew(Instant.now());
    }

    /** No setting keeps public images, sent versions, failed members and idempotency keys for years. */
    private void renew(Instant now) throws IOException {
        ContentCache cache = new ContentCache(root.resolve("hub/cache"), Long.MAX_VALUE);
        for (Path file : find("hub/cache/\\w+")) {
            String entry = Files.readString(file);
            if (entry.contains("/v2/public/")) {
                String key = Files.readAllLines(file.resolveSibling("." + file.getFileName() + ".label"))
                        .get(0);
                String renewed =
                        withTime(withTime(entry, "receivedMillis", now), "expiryMillis", now.plus(Duration.ofDays(1)));
                cache.removeEntry(key);
                cache.put(key, renewed.getBytes(UTF_8));
            }
        }
        for (Path file : find(".*/state/sent/.*|hub/cache/.*")) {
            Files.setLastModifiedTime(file, FileTime.from(now));
        }
        for (Path file : find(".*/state/unreachable")) {
            edit(file, text -> text.replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", now.toString()));
        }
        for (Path file : find(".*/state/idempotency-keys.*")) {
            edit(file, text -> withTime(text, "writtenMillis", now));
        }
    }

    private static String withTime(String json, String field, Instant time) {
        return json.replaceAll("(?<=\"" + field + "\":)\\d+", Long.toString(time.toEpochMilli()));
    }

    /** Replaces the directory and the ports of the recording. */
    String relocated(String text) {
        return PORT.matcher(text.replace(recordedRoot, root.toString()))
                .replaceAll(port -> ports.computeIfAbsent(port.group(), _ -> FreePorts.next())
                        .toString());
    }

    /** Returns the regular files whose relative paths match. */
    List<Path> find(String pattern) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> root.relativize(file).toString().matches(pattern) && Files.isRegularFile(file))
                    .toList();
        }
    }

    private void unpack(String resource) throws IOException {
        Deque<TarArchiveEntry> childrenFirst = new ArrayDeque<>();
        try (TarArchiveInputStream tar =
                new TarArchiveInputStream(new GZIPInputStream(Fixture.class.getResourceAsStream(resource)))) {
            for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                Path path = root.resolve(entry.getName());
                if (entry.isSymbolicLink()) {
                    Files.createSymbolicLink(path, Path.of(relocated(entry.getLinkName())));
                    continue;
                }
                if (entry.isLink()) {
                    Files.createLink(path, root.resolve(entry.getLinkName()));
                } else if (entry.isDirectory()) {
                    Files.createDirectory(path);
                } else {
                    Files.copy(tar, path);
                }
                childrenFirst.push(entry);
            }
        }
        for (TarArchiveEntry entry : childrenFirst) {
            Path path = root.resolve(entry.getName());
            Files.setLastModifiedTime(path, entry.getLastModifiedTime());
            Files.setAttribute(path, "unix:mode", entry.getMode());
        }
    }

    /** The record of a received file has that file's path and inode, and is named after the path. */
    private void relocateRecord(Path file) throws IOException {
        Matcher recorded = TARGET.matcher(Files.readString(file));
        if (!recorded.find()) {
            return;
        }
        String target = relocated(recorded.group(1));
        Object inode = Files.getAttribute(Path.of(target), "unix:ino");
        edit(file, text -> relocated(text).replaceAll("(?<=\"inode\":)\\d+", inode.toString()));
        String name = file.getFileName().toString();
        Files.move(
                file,
                file.resolveSibling(
                        name.replace(Digests.fileNameToken(recorded.group(1)), Digests.fileNameToken(target))));
    }

    /** A file gets a checksum only if it had one. */
    private static void edit(Path file, UnaryOperator<String> change) throws IOException {
        byte[] stored = Files.readAllBytes(file);
        byte[] value = Checksum.verifyAndStrip(stored);
        byte[] changed = change.apply(new String(value, UTF_8)).getBytes(UTF_8);
        Files.write(
                file, value.length == stored.length ? changed : Checksum.append(changed, (char) stored[value.length]));
    }
}
