package dev.banyan.server.cli.download;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.base.platform.AtomicFile;
import dev.banyan.overlay.base.platform.AtomicRenamer;
import dev.banyan.server.cli.CommandFailedException;
import dev.banyan.server.cli.Console;
import dev.banyan.server.cli.Json;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The output directory of a Hugging Face repository, which never mixes files of different commits. New files are staged until all are
 * verified; then the outdated files are deleted, and only then do the new ones appear.
 */
final class HubDirectory {
    private static final String STATE_DIRECTORY = ".banyan-hub";
    private static final int FORMAT = 1;

    /**
     * The content of {@code .banyan-hub/files.json}.
     *
     * @param files the digests of the files that {@code banyan get} has written, by path. A file that is not listed
     *     here is deleted only if a download replaces it
     */
    record Contents(int format, String repository, String commit, Map<String, String> files) {}

    private final Console console;
    private final Path root;
    private final OutputDirectory output;
    private final HubSnapshot snapshot;

    /** The verified files that are not in place yet, by path. */
    private final Map<String, Path> staged = new ConcurrentHashMap<>();

    HubDirectory(Console console, Path root, HubSnapshot snapshot) {
        this.console = console;
        this.root = root.toAbsolutePath().normalize();
        this.output = new OutputDirectory(this.root);
        this.snapshot = snapshot;
    }

    /**
     * Brings the directory to the snapshot's commit. Waits while another process updates it.
     *
     * @param stageAll calls {@link #stage} for every selected file, and throws if any fails
     */
    void update(Runnable stageAll) {
        for (DownloadList.Entry entry : snapshot.selected()) {
            if (!ListLine.isSafeRelativePath(entry.name())
                    || entry.name().split("/", 2)[0].equalsIgnoreCase(STATE_DIRECTORY)) {
                throw new CommandFailedException("cannot write '" + entry.name() + "' here; omit it with --exclude");
            }
        }
        Path contentsFile = output.prepare(STATE_DIRECTORY + "/files.json");
        try (FileChannel lock = FileChannel.open(
                output.prepare(STATE_DIRECTORY + "/lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                console.notice("waiting for another download into " + root);
                lock.lock();
            }
            Map<String, String> digests = readRecordedDigests(contentsFile);
            stageAll.run();
            deleteOutdated(digests);
            snapshot.selected()
                    .forEach(entry ->
                            digests.put(entry.name(), snapshot.file(entry).digest()));
            // Request headers may be credentials. Only the owner may then read the digests, because each gives access
            // to the content in the cache.
            boolean isPrivate =
                    !snapshot.selected().getFirst().options().headers().isEmpty();
            (isPrivate ? AtomicFile.at(contentsFile).withPermissions("rw-------") : AtomicFile.at(contentsFile))
                    .write(Json.line(
                            new Contents(FORMAT, snapshot.reference().toString(), snapshot.commit(), digests)));
            for (Map.Entry<String, Path> file : staged.entrySet()) {
                AtomicRenamer.system().move(file.getValue(), output.prepare(file.getKey()));
            }
            try (DirectoryStream<Path> abandoned =
                    Files.newDirectoryStream(root.resolve(STATE_DIRECTORY), "{staged,.banyan}-*")) {
                for (Path file : abandoned) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            throw new CommandFailedException("cannot update " + root + ": " + e + "; repeat the command", e);
        }
    }

    private Map<String, String> readRecordedDigests(Path contentsFile) throws IOException {
        if (!Files.exists(contentsFile)) {
            return new TreeMap<>();
        }
        Contents known = Json.read(Files.readString(contentsFile), Contents.class);
        if (known.format() != FORMAT || !snapshot.reference().toString().equals(known.repository())) {
            throw new CommandFailedException(root + " holds " + known.repository() + " in format " + known.format()
                    + "; delete it, or choose another --output-dir");
        }
        return new TreeMap<>(known.files());
    }

    /**
     * Downloads a selected file for staging, unless the file is already in place or was staged by an interrupted command. Thread-safe.
     *
     * @param download writes the file to the given path, and verifies it if the entry's options have a digest
     */
    void stage(DownloadList.Entry entry, Consumer<Path> download) {
        String digest = snapshot.file(entry).digest();
        if (hasDigest(root.resolve(entry.name()), digest)) {
            return;
        }
        Path file = root.resolve(STATE_DIRECTORY).resolve("staged-" + Sha256.hex(digest + entry.name()));
        if (!hasDigest(file, digest)) {
            download.accept(file);
            if (entry.options().digest().isEmpty() && !hasDigest(file, digest)) {
                throw new CommandFailedException("the content does not have the listed digest " + digest);
            }
        }
        staged.put(entry.name(), file);
    }

    private static boolean hasDigest(Path file, String digest) {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && OutputDirectory.sizeIfVerified(file, digest).isPresent();
    }

    /**
     * Deletes the files that are about to be replaced, after copying their permissions to the staged files. Removes
     * from {@code recorded} the files that the new commit lacks or has changed, and deletes those that are unmodified.
     */
    private void deleteOutdated(Map<String, String> recorded) throws IOException {
        List<Path> outdated = new ArrayList<>();
        for (Map.Entry<String, Path> file : staged.entrySet()) {
            if (Files.exists(root.resolve(file.getKey())) && !Files.isDirectory(root.resolve(file.getKey()))) {
                outdated.add(output.prepare(file.getKey()));
                ContentTarget.inheritAccess(root.resolve(file.getKey()), file.getValue());
            }
        }
        for (String name : List.copyOf(recorded.keySet())) {
            HubSnapshot.File current = snapshot.files().get(name);
            if (current == null || !current.digest().equals(recorded.get(name))) {
                String digest = Objects.requireNonNull(recorded.remove(name));
                if (!staged.containsKey(name)
                        && ListLine.isSafeRelativePath(name)
                        && hasDigest(root.resolve(name), digest)) {
                    outdated.add(output.prepare(name));
                    console.notice("deleting " + name + ", which belongs to another commit");
                }
            }
        }
        for (Path file : outdated) {
            deleteWithEmptyParents(file);
        }
    }

    private void deleteWithEmptyParents(Path file) throws IOException {
        try {
            for (Path path = file; path != null && !path.equals(root); path = path.getParent()) {
                Files.delete(path);
            }
        } catch (DirectoryNotEmptyException e) {
            // The parent has other files.
        }
    }
}
