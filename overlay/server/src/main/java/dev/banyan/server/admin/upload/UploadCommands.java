package dev.banyan.server.admin.upload;

import dev.banyan.overlay.DeployOptions;
import dev.banyan.overlay.Deployments;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.base.threads.ListenerThreads;
import dev.banyan.overlay.deploy.UploadedDeployments;
import dev.banyan.overlay.deploy.common.UploadedVersion;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.VersionedName;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.RemoteSettings;
import dev.banyan.server.access.Verb;
import dev.banyan.server.admin.backend.AdminBackend;
import dev.banyan.server.admin.json.DeploymentReport;
import dev.banyan.server.admin.json.ImageRequest;
import dev.banyan.server.admin.json.PushReport;
import dev.banyan.server.admin.json.SendReport;
import dev.banyan.server.admin.upload.UploadDescription.Purpose;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Begins uploads and executes the commands that use them, within the permissions of the caller's grant. A command that
 * succeeds deletes its upload, unless it is a dry run. Thread-safe; no method blocks.
 */
public final class UploadCommands {

    private final UploadStore store;
    private final UploadedDeployments deployments;
    private final AdminBackend backend;
    private final RemoteSettings settings;
    private final Executor blocking = ListenerThreads.POOL;
    private final RequestResults<SendReport> sendResults = new RequestResults<>();
    private final RequestResults<PushReport> pushResults = new RequestResults<>();
    private final SentContent sentContent = new SentContent();

    public UploadCommands(UploadStore store, AdminBackend backend, RemoteSettings settings) {
        this.store = store;
        this.deployments = backend.group().deploymentService().uploads();
        this.backend = backend;
        this.settings = settings;
    }

    /**
     * Returns the owner of the caller's uploads. It includes the grant's ID, so that a later grant of the same name
     * cannot see an upload, which can hold chunks of any content that the earlier grant was allowed to read.
     */
    private static Upload.Owner ownerOf(Caller caller) {
        return new Upload.Owner(caller.grant().name(), caller.grant().id() + " " + caller.subject());
    }

    /** The verb that the caller's grant must allow on the names of an upload with this purpose. */
    public static Verb verb(Purpose purpose) {
        return switch (purpose) {
            case DEPLOY -> Verb.DEPLOY;
            case SEND -> Verb.SEND;
            case PUSH -> Verb.PUSH;
        };
    }

    /** Begins an upload. Reuses only content that the grant may read, as the list of missing chunks reveals reuse. */
    public CompletionStage<Upload> begin(Caller caller, UploadDescription description) {
        Verb verb = verb(description.purpose());
        List<UploadStore.Base> bases = description.names().stream()
                .filter(name -> caller.can(verb, name))
                .flatMap(name -> basesFor(caller, description.purpose(), name))
                .toList();
        return CompletableFuture.supplyAsync(() -> store.begin(ownerOf(caller), description, bases), blocking);
    }

    private Stream<UploadStore.Base> basesFor(Caller caller, Purpose purpose, String name) {
        return switch (purpose) {
            case DEPLOY ->
                deployments.versions(name, caller::hasEnvironment, caller::coversSelector).stream()
                        .map(base -> base::open);
            case PUSH ->
                deployments.images(name, caller::coversSelector).stream().map(base -> base::open);
            // The last sent version may have any name in the family, such as app-*.jar. A grant matches that pattern
            // only if it allows every name of the family.
            case SEND ->
                caller.can(Verb.SEND, VersionedName.family(name))
                        ? Stream.of(() -> sentContent.openFor(
                                caller, () -> backend.group().sender().lastSent(name)))
                        : Stream.empty();
        };
    }

    /** See {@link UploadStore#get}. */
    public Upload get(Caller caller, String id) {
        return store.get(ownerOf(caller), id);
    }

    /** Appends a batch of chunks, and returns the maximum size of the client's next batch, in bytes. */
    public CompletionStage<Integer> append(Upload upload, InputStream batch) {
        return CompletableFuture.runAsync(() -> upload.append(batch), blocking).thenApply(_ -> store.nextBatchBytes());
    }

    /** See {@link UploadStore#remove}. */
    public CompletionStage<Void> remove(Upload upload) {
        return CompletableFuture.runAsync(() -> store.remove(upload), blocking);
    }

    private Upload get(Caller caller, String id, Purpose purpose) {
        Upload upload = get(caller, id);
        if (upload.description().purpose() != purpose) {
            throw UploadException.invalid("the upload was made for '"
                    + verb(upload.description().purpose()) + "', not for '" + verb(purpose) + "'");
        }
        return upload;
    }

    /**
     * Starts a deployment and returns its report. A dry run only returns the plan.
     *
     * @param view the deployments as accessed on behalf of the caller; the view detects a repeated request, so this
     *     method needs no request key
     */
    public CompletionStage<?> deploy(
            Caller caller, String id, Deployments view, String name, DeployOptions options, boolean isDryRun) {
        Upload upload = get(caller, id, Purpose.DEPLOY);
        UploadDescription description = upload.description();
        if (!description.names().contains(name)) {
            throw UploadException.invalid("the upload was made for " + description.label() + ", not for this name");
        }
        return withContent(upload, !isDryRun, content -> {
            UploadedVersion version = new UploadedVersion(
                    content, description.manifestBytes(), description.singleFile(), description.notes());
            return isDryRun
                    ? deployments.plan(view, version, name, options).thenApply(Object.class::cast)
                    : deployments.deploy(view, version, name, options).thenApply(DeploymentReport::of);
        });
    }

    private <T> CompletionStage<T> withContent(
            Upload upload, boolean removeOnSuccess, Function<Upload.Content, CompletionStage<T>> command) {
        return CompletableFuture.supplyAsync(upload::open, blocking)
                .thenCompose(content -> CompletableFuture.completedFuture(content)
                        .thenComposeAsync(command, blocking)
                        .whenCompleteAsync(
                                (_, failure) -> {
                                    content.close();
                                    if (removeOnSuccess && failure == null) {
                                        store.remove(upload);
                                    }
                                },
                                blocking));
    }

    /**
     * Starts a transfer.
     *
     * @param options the options, whose recipients must already be limited to the grant
     * @param authorise is called with the name under which the upload is sent, and throws to refuse the transfer
     */
    public CompletionStage<SendReport> send(
            Caller caller, String requestKey, String id, SendOptions options, Consumer<String> authorise) {
        return sendResults.executeOnce(ownerOf(caller), requestKey, () -> {
            Upload upload = get(caller, id, Purpose.SEND);
            authorise.accept(upload.description().label());
            return CompletableFuture.supplyAsync(() -> startTransfer(caller, upload, options), blocking);
        });
    }

    private SendReport startTransfer(Caller caller, Upload upload, SendOptions options) {
        UploadDescription description = upload.description();
        Upload.Content content = upload.open();
        try {
            Optional<DirectoryHeader> directory = description.manifestBytes() == 0
                    ? Optional.empty()
                    : Optional.of(SentDirectory.ofStream(
                                    content,
                                    description.manifestBytes(),
                                    options.directory().withOwners(),
                                    0, // The sender sets the retention.
                                    List.of())
                            .header());
            SendReport report = backend.transfers()
                    .sendUploaded(description.label(), content, directory, description.notes(), options);
            if (!options.rehearsal()) {
                sentContent.add(caller, description.index());
                store.remove(upload);
            }
            return report;
        } catch (IOException e) {
            content.close();
            throw new OverlayException(
                    String.valueOf(StoreException.of("send", content.path(), e).getMessage()), e);
        } catch (RuntimeException e) {
            content.close();
            throw e;
        }
    }

    /**
     * Pushes the images of an archive.
     *
     * @param request the options of the push; a selector in them must already be limited to the grant
     * @param authorise as in {@link Node#push}
     */
    public CompletionStage<PushReport> push(
            Caller caller, String requestKey, String id, ImageRequest request, Consumer<String> authorise) {
        return pushResults.executeOnce(
                ownerOf(caller),
                requestKey,
                () -> withContent(
                        get(caller, id, Purpose.PUSH),
                        true,
                        content -> CompletableFuture.completedFuture(backend.images()
                                .push(
                                        new ContentStream(content),
                                        settings.uploadBytesMax(),
                                        settings.addresses(),
                                        request,
                                        caller.grant().permissions().selector(),
                                        authorise))));
    }
}
