package dev.banyan.overlay.base.platform;

import dev.banyan.overlay.engine.bulk.disk.ForwardingChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Tracks which content and names below a directory have been synced, and injects faults. Every write is short. */
final class SimulatedDisk implements AtomicFile.Opener {
    static final String MISSING = "(missing)";
    static final String TORN = "(torn)";

    enum Fault {
        NONE,
        OPEN,
        WRITE,
        FILE_SYNC,
        DIRECTORY_SYNC
    }

    Fault fault = Fault.NONE;

    /** The possible contents of the watched file after a power failure before any write or sync so far. */
    final Set<String> crashOutcomes = new HashSet<>();

    private final Path root;
    private final Path watched;
    private final Map<Path, Object> syncedInodes = new HashMap<>();
    private final Map<Object, String> syncedContent = new HashMap<>();

    SimulatedDisk(Path root, Path watched) {
        this.root = root;
        this.watched = watched;
    }

    /** The possible contents of the watched file if power fails now. An unsynced name may or may not persist. */
    Set<String> afterPowerFailure() throws IOException {
        Set<String> outcomes = new HashSet<>();
        outcomes.add(Files.exists(watched, LinkOption.NOFOLLOW_LINKS) ? contentOf(inode(watched)) : MISSING);
        outcomes.add(syncedInodes.containsKey(watched) ? contentOf(syncedInodes.get(watched)) : MISSING);
        for (Path parent = watched.getParent(); !root.equals(parent); parent = parent.getParent()) {
            if (!syncedInodes.containsKey(parent)) {
                outcomes.add(MISSING);
            }
        }
        return outcomes;
    }

    private String contentOf(Object inode) {
        return syncedContent.getOrDefault(inode, TORN);
    }

    private static Object inode(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
    }

    private void step(Fault kind) throws IOException {
        crashOutcomes.addAll(afterPowerFailure());
        if (fault == kind) {
            throw new IOException("injected " + kind);
        }
    }

    private void syncNames(Path directory) throws IOException {
        syncedInodes.keySet().removeIf(name -> directory.equals(name.getParent()));
        try (Stream<Path> names = Files.list(directory)) {
            for (Path name : names.toList()) {
                syncedInodes.put(name, inode(name));
                if (Files.isSymbolicLink(name)) {
                    syncedContent.put(inode(name), "link to " + Files.readSymbolicLink(name));
                }
            }
        }
    }

    @Override
    public FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        step(Fault.OPEN);
        return new ForwardingChannel(FileChannel.open(path, options, attributes)) {
            @Override
            public int write(ByteBuffer source, long position) throws IOException {
                int count = super.write(ByteBuffer.wrap(new byte[] {source.get()}), position);
                syncedContent.remove(inode(path));
                step(Fault.WRITE);
                return count;
            }

            @Override
            public void force(boolean metaData) throws IOException {
                if (Files.isDirectory(path)) {
                    step(Fault.DIRECTORY_SYNC);
                    syncNames(path);
                } else {
                    step(Fault.FILE_SYNC);
                    syncedContent.put(inode(path), Files.readString(path));
                }
            }
        };
    }
}
