package dev.banyan.overlay.member;

import dev.banyan.overlay.bulk.disk.DiskPool;
import dev.banyan.overlay.deploy.DeploymentRecords;
import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.overlay.hook.Hooks;
import dev.banyan.overlay.patch.PatchResources;
import dev.banyan.overlay.release.receive.ReceivedDirectories;
import dev.banyan.overlay.release.receive.ReceivedFiles;
import dev.banyan.overlay.signing.SourcePolicy;
import dev.banyan.overlay.transfers.SendSettings;
import dev.banyan.overlay.transfers.TransferFactory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The node's resources for the features of its groups.
 *
 * @param transferNumbers numbers the node's transfers, across all groups
 */
public record NodeServices(
        TransferFactory transfers,
        SendSettings sendSettings,
        AtomicLong transferNumbers,
        ReceivedDirectories directories,
        ReceivedFiles files,
        Hooks hooks,
        DiskPool disk,
        FetchResources fetch,
        PatchResources patches,
        SourcePolicy sources,
        DeploymentRecords deployments,
        Optional<Path> stateDirectory) {}
