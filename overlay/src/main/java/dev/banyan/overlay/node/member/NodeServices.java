package dev.banyan.overlay.node.member;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.base.storage.StorageUsage;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.deploy.records.DeploymentWatch;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.patch.PatchResources;
import dev.banyan.overlay.topic.TopicSettings;
import dev.banyan.overlay.topic.signing.SigningDirectory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/** The node-wide resources and settings that the features of all groups share. */
public record NodeServices(
        Lazy<TransferServices> transfers,
        Lazy<FetchResources> fetch,
        Lazy<PatchResources> patches,
        DeploymentWatch deployments,
        TopicSettings topic,
        SigningDirectory signing,
        DiskPool disk,
        DiskBudget budget,
        Optional<Path> stateDirectory,
        String mainGroup,
        Supplier<StorageUsage> usage) {}
