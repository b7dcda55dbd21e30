package dev.banyan.overlay.hook;

import dev.banyan.overlay.bulk.transfer.HookRun;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a node notes of the hook for something that has arrived, from before that has its name. The note outlives the node.
 *
 * @param format of this note
 * @param target name of what has arrived, with its path
 * @param transfer that brought it
 * @param source node that sent it
 * @param version of a directory; empty for a file
 * @param inode tells whether it has the name still; 0 where the file system does not say
 * @param wasThere whether it was here before it was sent
 * @param run names the processes of the last run that has begun; empty before
 * @param result how the hook has ended; empty as long as it is owed
 */
record HookRecord(
        int format,
        String target,
        String transfer,
        String source,
        String version,
        long inode,
        boolean wasThere,
        String run,
        Optional<HookRun> result) {
    static final int FORMAT = 1;

    /** @param what is about to get the name */
    static HookRecord owed(TransferHeader header, Path target, Path what, String version, boolean wasThere)
            throws IOException {
        return new HookRecord(
                FORMAT,
                target.toString(),
                header.id().toString(),
                header.source().name(),
                version,
                inode(what),
                wasThere,
                "",
                Optional.empty());
    }

    HookRecord begun(String newRun) {
        return new HookRecord(format, target, transfer, source, version, inode, wasThere, newRun, Optional.empty());
    }

    HookRecord ended(HookRun how) {
        return new HookRecord(format, target, transfer, source, version, inode, wasThere, run, Optional.of(how));
    }

    Path path() {
        return Path.of(target);
    }

    /** Whether this is a version of a directory that another one has replaced since. */
    boolean isReplacedVersion() {
        return !version.isEmpty() && !hasItsName();
    }

    /** Whether what arrived has the name now. */
    boolean hasItsName() {
        try {
            return inode(path()) == inode;
        } catch (IOException e) {
            return false;
        }
    }

    /** Of the file or directory, not of a link to it. */
    private static long inode(Path path) throws IOException {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? (long) Files.getAttribute(path, "unix:ino")
                : 0;
    }
}
