package dev.banyan.overlay.node.member;

import dev.banyan.overlay.engine.bulk.PatchMode;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.files.hook.Hooks;
import dev.banyan.overlay.files.release.receive.ReceiveStorage;
import dev.banyan.overlay.files.release.receive.ReceivedDirectories;
import dev.banyan.overlay.files.release.receive.ReceivedFiles;
import dev.banyan.overlay.files.signing.SourcePolicy;
import dev.banyan.overlay.files.transfers.SendSettings;
import dev.banyan.overlay.files.transfers.TransferFactory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The node's resources for sending, relaying and storing files.
 *
 * @param numbers the counter that numbers the node's transfers, across all groups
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
    ReceiveStorage storage(Supplier<Optional<Path>> receiveDirectory) {
        return new ReceiveStorage(directories, files, hooks, disk, receiveDirectory);
    }
}
