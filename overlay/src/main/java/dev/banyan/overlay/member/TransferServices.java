package dev.banyan.overlay.member;

import dev.banyan.overlay.bulk.PatchMode;
import dev.banyan.overlay.bulk.disk.DiskPool;
import dev.banyan.overlay.hook.Hooks;
import dev.banyan.overlay.release.receive.ReceiveStorage;
import dev.banyan.overlay.release.receive.ReceivedDirectories;
import dev.banyan.overlay.release.receive.ReceivedFiles;
import dev.banyan.overlay.signing.SourcePolicy;
import dev.banyan.overlay.transfers.SendSettings;
import dev.banyan.overlay.transfers.TransferFactory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The node's resources for sending, relaying and storing files.
 *
 * @param numbers numbers the node's transfers, across all groups
 */
public record TransferServices(
        TransferFactory factory,
        SendSettings sendSettings,
        AtomicLong numbers,
        ReceivedDirectories directories,
        ReceivedFiles files,
        Hooks hooks,
        DiskPool disk,
        PatchMode patchMode,
        SourcePolicy sources) {
    /** Returns the storage of one group. */
    ReceiveStorage storage(Supplier<Optional<Path>> receiveDirectory) {
        return new ReceiveStorage(directories, files, hooks, disk, receiveDirectory);
    }
}
