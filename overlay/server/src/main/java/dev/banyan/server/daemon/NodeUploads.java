package dev.banyan.server.daemon;

import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.node.OverlayNode;
import dev.banyan.overlay.node.member.GroupMember;
import dev.banyan.server.admin.image.NodeImages;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.upload.UploadCommands;
import dev.banyan.server.admin.upload.UploadLimits;
import dev.banyan.server.admin.upload.UploadStore;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Connects the uploads of the remote port to a node's transfers and images. Thread-safe. */
record NodeUploads(
        GroupMember group, NodeTransfers transfers, NodeImages images, UploadLimits limits, List<String> addresses)
        implements UploadCommands.Node {
    private static final Duration EXPIRY_INTERVAL = Duration.ofSeconds(30);

    /** Opens the upload store, and returns the commands that use it. Removes expired uploads until the node ends. */
    static UploadCommands start(OverlayNode node, NodeAdmin backend, UploadLimits limits, List<String> addresses) {
        GroupMember group = node.member(node.settings().mainGroup());
        UploadStore store = new UploadStore(
                node.settings().stateDirectory().orElseThrow(),
                limits,
                node.storage().budget(),
                System::nanoTime);
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("banyan-upload-expiry", true));
        var _ = timer.scheduleWithFixedDelay(
                store::removeExpired, EXPIRY_INTERVAL.toSeconds(), EXPIRY_INTERVAL.toSeconds(), TimeUnit.SECONDS);
        var unusedEnd = node.ended().whenComplete((_, _) -> {
            timer.shutdown();
            store.close();
        });
        return new UploadCommands(
                store,
                group.deploymentService().uploads(),
                new NodeUploads(group, backend.transfers(), backend.images(), limits, addresses),
                ListenerThreads.POOL);
    }

    @Override
    public SendReport send(
            String name,
            SourceContent content,
            Optional<DirectoryHeader> directory,
            List<String> notes,
            SendOptions options) {
        return transfers.registerUpload(
                group.sender().sendUploaded(name, content, directory, notes, options), name, options);
    }

    @Override
    public Optional<SourceContent> lastSent(String name) throws IOException {
        return group.sender().lastSent(name);
    }

    @Override
    public PushReport push(
            InputStream archive, ImageRequest request, String grantSelector, Consumer<String> authorise) {
        return images.push(archive, limits.bytesMax(), addresses, request, grantSelector, authorise);
    }
}
