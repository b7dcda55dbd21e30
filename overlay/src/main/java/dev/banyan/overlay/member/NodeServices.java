package dev.banyan.overlay.member;

import dev.banyan.overlay.bulk.disk.DiskPool;
import dev.banyan.overlay.deploy.DeploymentWatch;
import dev.banyan.overlay.fetch.FetchResources;
import dev.banyan.overlay.lazy.Lazy;
import dev.banyan.overlay.patch.PatchResources;
import dev.banyan.overlay.storage.DiskBudget;
import dev.banyan.overlay.storage.StorageUsage;
import dev.banyan.overlay.topicsigning.SigningDirectory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** The node's resources for the features of its groups. */
public record NodeServices(
        Lazy<TransferServices> transfers,
        Lazy<FetchResources> fetch,
        Lazy<PatchResources> patches,
        DeploymentWatch deployments,
        SigningDirectory signing,
        DiskPool disk,
        DiskBudget budget,
        Optional<Path> stateDirectory,
        String mainGroup,
        Supplier<StorageUsage> usage) {}
