package dev.banyan.overlay.node;

import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.deploy.records.DeploymentWatch;
import dev.banyan.overlay.engine.bulk.disk.DiskPool;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.files.fetch.FetchResources;
import dev.banyan.overlay.files.hook.Hooks;
import dev.banyan.overlay.files.patch.PatchResources;
import dev.banyan.overlay.files.release.receive.ReceivedDirectories;
import dev.banyan.overlay.files.release.receive.ReceivedFiles;
import dev.banyan.overlay.files.signing.SourcePolicy;
import dev.banyan.overlay.files.transfers.TransferFactory;
import dev.banyan.overlay.group.records.RecordService;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.overlay.node.config.NodeSettings;
import dev.banyan.overlay.node.member.NodeServices;
import dev.banyan.overlay.node.member.TransferServices;
import dev.banyan.overlay.topic.signing.SigningDirectory;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Composes the services that a node's groups share. Each service starts on first use, or at start-up if it has files from an earlier run. */
final class NodeFeatures {
    private static final String HOOKS_DIRECTORY = "hooks";
    private static final String RECEIPTS_DIRECTORY = "received";

    private NodeFeatures() {}

    static NodeServices services(
            NodeSettings settings,
            Supplier<TransferFactory> factory,
            DiskPool disk,
            NodeStorage storage,
            Optional<NodeTls> tls,
            RecordService recordService,
            List<DurableRecord> storedRecords) {
        return new NodeServices(
                new Lazy<>(() -> transfers(settings, factory.get(), disk, storage, tls)),
                new Lazy<>(() -> new FetchResources(settings.origin(), settings.name(), storage.budget())),
                new Lazy<>(() -> new PatchResources(
                        settings.name(),
                        settings.bulk().patch(),
                        settings.send(),
                        settings.stateDirectory(),
                        storage.budget())),
                new DeploymentWatch(settings.name(), settings.deploy(), recordService, storedRecords),
                settings.topic(),
                signingDirectory(settings, recordService, storedRecords),
                disk,
                storage.budget(),
                settings.stateDirectory(),
                settings.mainGroup(),
                storage::usageForMembers);
    }

    private static SigningDirectory signingDirectory(
            NodeSettings settings, RecordService recordService, List<DurableRecord> storedRecords) {
        CompletableFuture<?> recordsReceived =
                !settings.hasSeeds() ? CompletableFuture.completedFuture(true) : recordService.received();
        SigningDirectory directory = new SigningDirectory(
                settings.name(), settings.topic().permissions().publishers(), new SigningDirectory.Records() {
                    @Override
                    public CompletableFuture<?> write(String key, byte[] body) {
                        return recordService.write(key, body, _ -> false);
                    }

                    @Override
                    public CompletableFuture<?> received() {
                        return recordsReceived;
                    }
                });
        if (settings.security().credentials().isPresent()) {
            storedRecords.forEach(record ->
                    directory.recordChanged(record.id().author(), record.id().key(), record.body()));
            recordService.watch((id, record) -> directory.recordChanged(
                    id.author(), id.key(), record.map(DurableRecord::body).orElse(new byte[0])));
            directory.start();
        }
        return directory;
    }

    private static TransferServices transfers(
            NodeSettings settings, TransferFactory factory, DiskPool disk, NodeStorage storage, Optional<NodeTls> tls) {
        ReceivedDirectories directories = new ReceivedDirectories(
                settings.bulk().receiveOwners(), FileOpener.SYSTEM, storage.pruning(), storage.budget());
        // The fallback path is never used, because a hook cannot be configured without a state directory.
        Hooks hooks = new Hooks(
                settings.hook(),
                inStateDirectory(settings, HOOKS_DIRECTORY).orElse(Path.of(HOOKS_DIRECTORY)),
                settings.name(),
                directories::recordHookSuccess);
        return new TransferServices(
                factory,
                settings.send(),
                new AtomicLong(),
                directories,
                new ReceivedFiles(inStateDirectory(settings, RECEIPTS_DIRECTORY), disk::offer),
                hooks,
                disk,
                settings.bulk().patch(),
                new SourcePolicy(
                        settings.sources(),
                        settings.cluster(),
                        tls,
                        inStateDirectory(settings, "signed"),
                        InstantSource.system()));
    }

    /** Starts the services that have files from an earlier run, and schedules their pending work, such as hooks and pruning. Blocking. */
    static void resume(NodeSettings settings, NodeServices services) {
        Optional<Path> receiveDirectory = settings.group().receiveDirectory();
        if (hasFiles(receiveDirectory)) {
            ReceivedDirectories directories = services.transfers().get().directories();
            services.disk().offer(() -> directories.pruneAndIdentifyAll(receiveDirectory.orElseThrow()));
        }
        if (hasFiles(inStateDirectory(settings, RECEIPTS_DIRECTORY))) {
            // Start now, because a start on first use would read the records of received files on an event loop.
            services.transfers().start();
        }
        if (hasFiles(inStateDirectory(settings, HOOKS_DIRECTORY))) {
            services.transfers().get().hooks().resume();
        }
        if (hasFiles(inStateDirectory(settings, PatchResources.SENT_DIRECTORY))) {
            services.patches().start();
        }
        if (hasFiles(settings.origin().directory())) {
            services.fetch().start();
        }
    }

    private static Optional<Path> inStateDirectory(NodeSettings settings, String name) {
        return settings.stateDirectory().map(directory -> directory.resolve(name));
    }

    private static boolean hasFiles(Optional<Path> directory) {
        if (directory.isEmpty() || !Files.isDirectory(directory.get())) {
            return false;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory.get())) {
            return entries.iterator().hasNext();
        } catch (IOException | DirectoryIteratorException e) {
            // The caller then starts the service, which will report the error.
            return true;
        }
    }
}
