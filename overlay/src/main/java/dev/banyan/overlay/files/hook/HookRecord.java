package dev.banyan.overlay.files.hook;

import dev.banyan.overlay.base.platform.UnixAttributes;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The durable record of a hook run. For a transfer, it is first written before the content is renamed to its target.
 * The components are JSON fields on disk.
 *
 * @param format the version of this record's format
 * @param target path of the received file or directory
 * @param transfer ID of the transfer that delivered it
 * @param source name of the node that sent it
 * @param version the ID of a directory's version; empty for a file
 * @param inode the content's inode, to detect that the target was replaced; 0 if the file system has no inodes
 * @param wasThere whether the target already had this content
 * @param run identifies the processes of the last run that started; empty before the first
 * @param result the result of the hook; empty while it is pending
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

    /**
     * For a deployment's hook, {@link #transfer} holds this prefix and the run's ID. Transfer IDs cannot clash with it,
     * because they start with a node name, which has no colon.
     */
    static final String DEPLOYMENT_PREFIX = "deployment:";

    /** @param staged the current location of the content */
    static HookRecord pending(
            String transfer, String source, Path target, Path staged, String version, boolean wasThere)
            throws IOException {
        return new HookRecord(
                FORMAT,
                target.toString(),
                transfer,
                source,
                version,
                UnixAttributes.inode(staged),
                wasThere,
                "",
                Optional.empty());
    }

    HookRecord withRunStarted(String newRun) {
        return new HookRecord(format, target, transfer, source, version, inode, wasThere, newRun, Optional.empty());
    }

    HookRecord withResult(HookRun outcome) {
        return new HookRecord(format, target, transfer, source, version, inode, wasThere, run, Optional.of(outcome));
    }

    Path path() {
        return Path.of(target);
    }

    /** Whether the hook is for a version of a directory, and another version has since replaced that one. */
    boolean isReplacedVersion() {
        return !version.isEmpty() && !targetHasSameInode();
    }

    /** Whether the target still is the file or directory that arrived. */
    boolean targetHasSameInode() {
        try {
            return UnixAttributes.inode(path()) == inode;
        } catch (IOException e) {
            return false;
        }
    }
}
