package dev.banyan.overlay.files.transfers;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.OverlayException.Reason;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.SendOptions.Allow;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferTracer;
import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.platform.NameRules;
import dev.banyan.overlay.base.text.UnreachableNote;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.disk.ChunkFile;
import dev.banyan.overlay.engine.bulk.disk.SourceContent;
import dev.banyan.overlay.engine.bulk.disk.SourceFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.disk.StreamedFile;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.ReleasePreflight;
import dev.banyan.overlay.files.release.ReleaseSender;
import dev.banyan.overlay.files.release.ReleaseStamps;
import dev.banyan.overlay.files.release.SentRollback;
import dev.banyan.overlay.files.release.core.RollbackPlan;
import dev.banyan.overlay.files.release.scan.AttributeCheck;
import dev.banyan.overlay.files.release.scan.EmptyContent;
import dev.banyan.overlay.files.release.scan.SecretCheck;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.overlay.files.release.scan.SentFile;
import dev.banyan.overlay.group.Recipients;
import dev.banyan.overlay.net.actor.NodeActors;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Opens the content that the application sends, builds its header and submits it to the group. Any thread. */
public final class FileSender implements ReleaseSender {
    /**
     * The largest chunk size for a directory that consists of small files. Larger chunks delay
     * the start, because sending waits for a page of chunk digests. With 20,000 files and 8 members, chunks of 1 MiB
     * took 8 % longer.
     */
    private static final int DIRECTORY_CHUNK_BYTES_MAX = 256 * 1024;

    /** The ratio of a directory's size to its manifest's size at which its files average about 1 MiB, and so count as large. */
    private static final int LARGE_FILES_RATIO = 32_768;

    /** Recipient names are limited to a quarter of the maximum announcement size, to leave room for a small file. */
    private static final int RECIPIENT_BYTES_DIVISOR = 4;

    private static final int SENT_NAMES_MAX = 1000;
    private static final int OWNER_ONLY = 0600;

    /** The members of the group, as far as this node knows them. */
    public interface Members {
        /** The number of members, including this node. */
        int count();

        /** Whether the members appear to share one LAN: this node has no site label, and has links only to its own LAN. */
        boolean areOnLan();

        List<String> resolve(List<String> recipients);

        /** The sorted names of the members that failed in the last 24 hours and match these names or labels. */
        List<String> unreachable(List<String> recipients);

        /**
         * Captures the recent roots that are members now. The root names the recipients of a send to all, so its successor
         * omits a root that has stopped responding.
         *
         * @return supplies the names of those that have not left the group since
         */
        Supplier<List<String>> recentRoots();
    }

    private final TransferWiring wiring;
    private final SendSettings settings;
    private final Announcer announcer;
    private final Members members;
    private final TransferTraces traces;
    private final ReleaseStamps stamps;
    private final ReleasePreflight preflight;
    private final CompletableFuture<String> sessionEnded;
    private final Spool spool;
    private final PatchHandler.Offers patches;
    /** The file names that this node has sent, least recent first. Members probably have a version of these files. */
    private final Set<String> sentNames = BoundedMap.newSet(SENT_NAMES_MAX);

    public FileSender(
            TransferWiring wiring,
            Announcer announcer,
            Members members,
            ReleaseStamps stamps,
            ReleasePreflight preflight,
            PatchHandler.Offers patches) {
        this.patches = patches;
        this.wiring = wiring;
        this.settings = wiring.settings();
        this.announcer = announcer;
        this.members = members;
        this.traces = wiring.history().traces();
        this.stamps = stamps;
        this.preflight = preflight;
        this.sessionEnded = wiring.group().ended().toCompletableFuture();
        this.spool = new Spool(
                settings.spool(), settings.chunkBytesMax(), wiring.factory().budget());
    }

    /** Sends a file or a directory under its own name. */
    public Transfer send(Path file, SendOptions options) {
        Path name = file.toAbsolutePath().normalize().getFileName();
        if (name == null) {
            throw new OverlayException("cannot send " + file + ": it has no name; specify one with --name");
        }
        return send(file, name.toString(), options);
    }

    /** Sends a file or a directory that the recipients store as {@code fileName}. */
    public Transfer send(Path file, String fileName, SendOptions options) {
        requireInGroup(file.toString());
        RecipientSet recipients = recipients(file.toString(), options);
        failOnViolation(fileName, NameRules.current().remedyIfGarbled(fileName));
        requireFileName(fileName, file.toString());
        try {
            if (Files.isDirectory(file)) {
                return sendDirectory(file, fileName, recipients, options);
            }
            TransferKind kind = fileKind(options);
            SentFile sent = SentFile.open(file, options.directory().executable());
            OutgoingTransfer transfer =
                    begin(fileName, sent.content(), sent.content().metadata(), kind, recipients, options);
            transfer.addNotes(sent.notes());
            return transfer;
        } catch (StoreException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Sends like {@link #send(Path, String, SendOptions)}, and also warns about attributes of a single file that are
     * not transferred. The check is optional because it starts a process, which is too costly for applications that
     * send many small files.
     *
     * @param fileName empty for the file's own name
     */
    public Transfer sendWithWarnings(Path file, Optional<String> fileName, SendOptions options) {
        Transfer transfer = fileName.map(other -> send(file, other, options)).orElseGet(() -> send(file, options));
        if (transfer instanceof OutgoingTransfer outgoing && Files.isRegularFile(file)) {
            outgoing.addNotes(AttributeCheck.warningsForFile(file));
        }
        return transfer;
    }

    /**
     * Sends content that a client has uploaded. The transfer closes the content. If this method fails, the caller must close it.
     *
     * @param directory present if the content is the validated stream of a directory
     * @param notes warnings for the user
     */
    public Transfer sendUploaded(
            String fileName,
            SourceContent content,
            Optional<DirectoryHeader> directory,
            List<String> notes,
            SendOptions options) {
        requireInGroup(fileName);
        RecipientSet recipients = recipients(fileName, options);
        TransferKind kind;
        if (directory.isPresent()) {
            IntSupplier pendingKeepVersions = preflight.startCheck(fileName, recipients.members(), options);
            long stamp = options.rehearsal() ? 0 : stamps.nextForDirectory(fileName, recipients.members());
            int keepVersions = pendingKeepVersions.getAsInt();
            DirectoryHeader uploaded = directory.get();
            DirectoryHeader header = DirectoryHeader.of(
                    uploaded.version(), uploaded.manifestBytes(), keepVersions, uploaded.withOwners());
            kind = new TransferKind.Release(header, stamp);
        } else {
            kind = fileKind(options);
        }

        OutgoingTransfer transfer = begin(fileName, content, content.metadata(), kind, recipients, options);
        transfer.addNotes(notes);
        // Always keep a copy as a patch base, because it shortens the next upload. Unlike a local file, uploaded
        // content cannot be overwritten while it is copied.
        transfer.retain();
        return transfer;
    }

    public Optional<SourceContent> lastSent(String fileName) throws IOException {
        return patches.lastSent(fileName);
    }

    /** Gives a new transfer a note that names the members that might be recipients if they had not failed. */
    public void warnOfUnreachable(Transfer transfer, SendOptions options) {
        if (transfer instanceof OutgoingTransfer outgoing) {
            outgoing.setUnreachableNotes(UnreachableNote.REPEAT.appendTo(
                    List.of(), members.unreachable(options.receivers()), options.receivers()));
        }
    }

    /**
     * Returns the clock stamp that orders a new file. Unless this node is alone in the group, it first waits to learn
     * of the transfers on offer. An edge node may not know the members yet, so it never counts as alone.
     */
    private long fileStamp() {
        return stamps.nextForFile(members.count() <= 1 && !wiring.self().isEdge());
    }

    private TransferKind fileKind(SendOptions options) {
        return new TransferKind.File(options.rehearsal() ? 0 : fileStamp());
    }

    private Transfer sendDirectory(Path directory, String name, RecipientSet recipients, SendOptions options)
            throws StoreException {
        IntSupplier keepVersions = preflight.startCheck(name, recipients.members(), options);
        // Take the stamp before the scan, so that a large release does not supersede a later one that begins during the
        // scan.
        long stamp = options.rehearsal() ? 0 : stamps.nextForDirectory(name, recipients.members());
        DirectoryOptions directoryOptions = options.directory();
        SentDirectory sent = SentDirectory.open(
                directory,
                directoryOptions.exclude(),
                directoryOptions.reincluded(),
                directoryOptions.executable(),
                directoryOptions.withOwners(),
                keepVersions.getAsInt(),
                spool.createFile(name));
        TransferKind kind = new TransferKind.Release(sent.header(), stamp);
        OutgoingTransfer transfer = begin(name, sent.content(), FileMetadata.UNKNOWN, kind, recipients, options);
        transfer.addNotes(sent.notes());
        return transfer;
    }

    @Override
    public Transfer rollBack(
            String name, RollbackPlan plan, List<String> selection, SendOptions options, List<String> notes) {
        requireInGroup(name);
        failOnViolation(name, NameRules.current().violation(name));
        NodeId self = wiring.self();
        RecipientSet recipients =
                selection.equals(List.of(self.name())) ? new RecipientSet(selection) : recipients(name, options);
        TransferKind kind = TransferKind.Rollback.to(
                plan.version().manifest(), plan.offer(), stamps.nextForDirectory(name, selection));
        SourceFile emptyContent = SourceFile.ofUnlinked(Path.of(name), spool.createFile(name), 0);
        TransferHeader header = header(name, emptyContent, FileMetadata.UNKNOWN, kind, recipients, options);
        OutgoingTransfer transfer = new OutgoingTransfer(header, wiring);
        transfer.markAsRollback(new SentRollback(plan, self, selection.isEmpty() || selection.contains(self.name())));
        transfer.addNotes(notes);
        return begin(new GroupTransfers.Sending(emptyContent, transfer), Optional.empty(), options);
    }

    @Override
    public Transfer sendStoredVersion(String fileName, SentDirectory version, Path directory, List<String> to) {
        requireInGroup(fileName, version.content());
        // Marks the name as sent, which selects small chunks: the recipients probably have another version.
        recordSend(fileName, false);
        TransferHeader header = header(
                fileName,
                version.content(),
                FileMetadata.UNKNOWN,
                new TransferKind.Supply(version.header()),
                announceableRecipients(to, String.join(",", to)),
                SendOptions.defaults());
        OutgoingTransfer transfer = new OutgoingTransfer(
                version.signature()
                        .map(signed -> header.withChunkBytes(signed.chunkBytes()))
                        .orElse(header),
                wiring);
        version.signature().ifPresent(signed -> transfer.originalSignature(signed.signature()));
        patches.offerForSupply(transfer.header(), version.content(), directory);
        return begin(
                new GroupTransfers.Sending(version.content(), transfer),
                inlineContent(version.content(), transfer.header()),
                SendOptions.defaults().allowing(Allow.UNREACHABLE));
    }

    /**
     * Sends piped input while it arrives.
     *
     * @param system runs the stream
     * @param onStarted called on any thread when the transfer has started
     * @return completes at the end of the input
     */
    public CompletionStage<Transfer> send(
            String fileName,
            Source<ByteString, ?> content,
            SendOptions options,
            NodeActors system,
            Consumer<Transfer> onStarted) {
        return spool.consume(fileName, content, system, pipedSender(fileName, options, onStarted))
                .thenApply(transfer -> transfer);
    }

    /** Sends piped input while this thread reads it, and returns at its end. */
    public Transfer send(String fileName, InputStream content, SendOptions options) {
        Objects.requireNonNull(content, "content");
        return spool.consume(fileName, content, pipedSender(fileName, options, _ -> {}));
    }

    private Spool.Sender pipedSender(String fileName, SendOptions options, Consumer<Transfer> onStarted) {
        requireInGroup(fileName);
        if (options.rehearsal()) {
            throw new OverlayException("a dry run is not possible with piped input; send a file instead");
        }
        requireFileName(fileName, "piped input");
        failOnViolation(fileName, NameRules.current().violation(fileName));
        RecipientSet recipients = recipients(fileName, options);
        // Take the stamp now, not when the first chunk is complete. Otherwise, slow input would supersede a later send
        // that begins in the meantime.
        long stamp = fileStamp();
        FileMetadata metadata = FileMetadata.ofStream(options.streamMode());
        TransferTracer.Caller caller = traces.captureCaller();
        return new Spool.Sender() {

            @Override
            public OutgoingTransfer begin(StreamedFile stream) {
                requireInGroup(fileName, stream);
                OutgoingTransfer transfer = caller.call(() -> FileSender.this.begin(
                        new GroupTransfers.Sending(
                                null, stream, newPipedTransfer(fileName, stream, metadata, recipients, stamp)),
                        Optional.empty(),
                        options));
                onStarted.accept(transfer);
                return transfer;
            }

            @Override
            public OutgoingTransfer begin(SourceFile whole) {
                requireInGroup(fileName, whole);
                OutgoingTransfer transfer = caller.call(() -> FileSender.this.begin(
                        fileName, whole, metadata, new TransferKind.File(stamp), recipients, options));
                onStarted.accept(transfer);
                return transfer;
            }
        };
    }

    /** Closes the content and throws if the group's session has ended. */
    private void requireInGroup(String fileName, ChunkFile content) {
        if (sessionEnded.isDone()) {
            wiring.factory().closeUnsent(content);
        }
        requireInGroup(fileName);
    }

    private OutgoingTransfer newPipedTransfer(
            String fileName, StreamedFile stream, FileMetadata metadata, RecipientSet recipients, long stamp) {
        long bytesMax = spool.bytesMax();
        TransferHeader header = new TransferHeader(
                wiring.nextId(),
                wiring.self(),
                fileName,
                bytesMax,
                metadata,
                spool.chunkBytes(),
                stripes(bytesMax, recipients),
                recipients,
                new TransferKind.Piped(bytesMax, stamp));
        return new OutgoingTransfer(header, stream::sizeBytes, wiring);
    }

    private OverlayException closeAndCreateError(SourceContent source, String message, Exception cause) {
        wiring.factory().closeUnsent(source);
        return new OverlayException(message, cause);
    }

    private static void requireFileName(String fileName, String subject) {
        try {
            TransferHeader.requireFileName(fileName);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("cannot send " + subject + ": " + e.getMessage(), e);
        }
    }

    private static void failOnViolation(String fileName, Optional<String> violation) {
        if (violation.isPresent()) {
            throw new OverlayException("cannot send '" + fileName + "': " + violation.get());
        }
    }

    private void requireInGroup(String fileName) {
        if (sessionEnded.isDone()) {
            throw new OverlayException(
                    Reason.CLOSED,
                    "cannot send " + fileName + " to group " + wiring.group().name() + ": " + sessionEnded.join());
        }
    }

    /** Closes the content and throws if the content is empty, unless the options allow empty content. */
    private void requireNotEmpty(
            String fileName, SourceContent source, Optional<DirectoryHeader> directory, SendOptions options) {
        try {
            if (!options.allowed().contains(Allow.EMPTY)
                    && (directory.isPresent()
                            ? EmptyContent.isEmptyDirectory(source, directory.get())
                            : EmptyContent.isEmptyFile(source))) {
                throw new StoreException(
                        StoreException.Kind.IO,
                        "cannot send " + fileName + ": it is empty, so the members keep what they have; check "
                                + (directory.isPresent() ? "the build and the exclude patterns" : "what produced it")
                                + ", or add --allow-empty");
            }
        } catch (IOException e) {
            throw closeAndCreateError(source, String.valueOf(e.getMessage()), e);
        }
    }

    /** Gives mode 0600 to secret content that has no mode (from a pipe or browser); the default is world-readable. */
    private FileMetadata withSecretMode(SourceContent source, FileMetadata metadata) {
        try {
            return !metadata.hasMode() && SecretCheck.isSecret(source)
                    ? new FileMetadata(OWNER_ONLY, metadata.modifiedNanos())
                    : metadata;
        } catch (StoreException e) {
            throw closeAndCreateError(source, String.valueOf(e.getMessage()), e);
        }
    }

    /** Checks the content, builds its header and offers patches, and then submits the transfer. */
    private OutgoingTransfer begin(
            String fileName,
            SourceContent source,
            FileMetadata metadata,
            TransferKind kind,
            RecipientSet recipients,
            SendOptions options) {
        requireNotEmpty(fileName, source, kind.directoryHeader(), options);
        FileMetadata announced = kind.isDirectory() ? FileMetadata.UNKNOWN : withSecretMode(source, metadata);
        TransferHeader header = header(fileName, source, announced, kind, recipients, options);

        Optional<InlineContent> content = options.rehearsal() ? Optional.empty() : inlineContent(source, header);
        OutgoingTransfer transfer = new OutgoingTransfer(header, wiring);
        patches.offerForSend(transfer, source, options.limitBitsPerSecond());
        return begin(new GroupTransfers.Sending(source, transfer), content, options);
    }

    /** Submits a prepared transfer to the group's event loop, which announces it. */
    private OutgoingTransfer begin(GroupTransfers.Sending send, Optional<InlineContent> content, SendOptions options) {
        OutgoingTransfer transfer = send.transfer();
        if (options.allowed().contains(Allow.UNREACHABLE)) {
            warnOfUnreachable(transfer, options);
        } else {
            transfer.setUnreachableRecipients(members.unreachable(options.receivers()));
            if (options.receivers().isEmpty()) {
                transfer.expectRoots(members.recentRoots());
            }
        }
        if (options.allowed().contains(Allow.SKIPPED_HOOK)) {
            transfer.allowSkippedHooks();
        }
        traces.startSendSpan(transfer.header());
        var _ = transfer.completion().whenComplete((_, failure) -> {
            if (failure != null) {
                traces.endRefusedSendSpan(transfer.header(), String.valueOf(failure.getMessage()));
            }
        });
        // Fail the transfer when the session ends, because the task that is enqueued below may then never run.
        var unusedEnd = CompletableFuture.anyOf(
                        sessionEnded, transfer.completion().toCompletableFuture())
                .thenRun(() -> {
                    if (!transfer.isDone()) {
                        send.abandon(wiring.factory());
                        transfer.fail(sessionEnded.join());
                    }
                });
        wiring.group().enqueue(() -> announcer.send(send, content, options.limitBitsPerSecond()));
        return transfer;
    }

    /** The content of a file that is small enough to be part of its announcement. */
    private Optional<InlineContent> inlineContent(SourceContent source, TransferHeader header) {
        int recipientBytes = bytesOf(header.recipients().announced().names());
        long bytes = source.sizeBytes();
        if (bytes == 0 || bytes > wiring.group().host().settings().inlineBytesMax(recipientBytes)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new InlineContent(source.readAll()));
        } catch (StoreException e) {
            throw closeAndCreateError(source, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Resolves the recipients of a send. This node is omitted, so that the same list can be used on every node.
     *
     * @throws OverlayException if the options name recipients, but these match no other member
     */
    public RecipientSet recipients(String fileName, SendOptions options) {
        if (options.receivers().isEmpty()) {
            return RecipientSet.ALL;
        }
        List<String> others = members.resolve(options.receivers()).stream()
                .filter(receiver -> !receiver.equals(wiring.self().name()))
                .toList();
        if (others.isEmpty() && options.receivers().stream().anyMatch(receiver -> receiver.indexOf('=') >= 0)) {
            throw new OverlayException(
                    Reason.NO_SUCH_MEMBER,
                    "cannot send " + fileName + ": no member other than the source, "
                            + wiring.self().name() + ", "
                            + (Selector.in(options.receivers()).isPresent() ? "matches " : "has the label ")
                            + Recipients.describe(options.receivers()));
        }
        if (others.isEmpty()) {
            throw new OverlayException("cannot send " + fileName + " to "
                    + wiring.self().name() + ": it is the source; select other members");
        }
        return announceableRecipients(others, Recipients.describe(options.receivers()));
    }

    /** The recipients as a list of names or, if the names do not fit into an announcement, as a {@link RecipientSet#selection}. */
    private RecipientSet announceableRecipients(List<String> names, String description) {
        return bytesOf(names) <= recipientBytesMax()
                ? new RecipientSet(names)
                : RecipientSet.selection(names, description);
    }

    private static int bytesOf(List<String> names) {
        return names.stream()
                .mapToInt(name -> name.getBytes(StandardCharsets.UTF_8).length)
                .sum();
    }

    private int recipientBytesMax() {
        return wiring.group().host().settings().controlBytesMax() / RECIPIENT_BYTES_DIVISOR;
    }

    /** Creates an unnamed temporary file in the {@link Spool}, as for a manifest. */
    public FileChannel spoolFile(String name) {
        return spool.createFile(name);
    }

    private int stripes(long fileBytes, RecipientSet recipients) {
        return recipients.includesEveryone()
                ? settings.stripesFor(fileBytes, members.count() - 1)
                : settings.stripesForSelected(fileBytes, recipients.size());
    }

    private boolean usesSmallFileMode(long fileBytes, RecipientSet recipients, SendOptions options) {
        return recipients.includesEveryone()
                && isFastLan(options)
                && (wiring.group().host().isOnLoopback()
                        || wiring.factory().smallFiles().isUplinkFast())
                && SmallFilePolicy.isSmall(fileBytes, settings.fanOut());
    }

    /** Whether the members are on a LAN on which sending is neither rate-limited nor known to be slow. */
    private boolean isFastLan(SendOptions options) {
        return options.limitBitsPerSecond() == 0
                && members.areOnLan()
                && wiring.factory().isSendingUnrestricted();
    }

    private int chunkBytesForFirstSend(long fileBytes, int stripes, RecipientSet recipients, SendOptions options) {
        return isFastLan(options)
                ? settings.preferredChunkBytesOnLan(
                        fileBytes, stripes, recipients.includesEveryone() ? members.count() - 1 : recipients.size())
                : settings.preferredChunkBytes(fileBytes, stripes);
    }

    /** Records the name, except in a dry run. Returns whether this node has sent a file of that name before. */
    private boolean recordSend(String fileName, boolean isDryRun) {
        synchronized (sentNames) {
            if (isDryRun) {
                return sentNames.contains(fileName);
            }
            boolean wasSentBefore = sentNames.remove(fileName);
            sentNames.add(fileName);
            return wasSentBefore;
        }
    }

    /** Builds the header, and records the name as sent. Closes the content if the header is invalid. */
    private TransferHeader header(
            String fileName,
            SourceContent source,
            FileMetadata metadata,
            TransferKind kind,
            RecipientSet recipients,
            SendOptions options) {
        TransferId id = wiring.nextId();
        try {
            boolean usesSmallFileMode = usesSmallFileMode(source.sizeBytes(), recipients, options);
            int stripes = usesSmallFileMode ? 1 : stripes(source.sizeBytes(), recipients);
            boolean wasSentBefore = recordSend(fileName, options.rehearsal())
                    || (source.sizeBytes() >= TransferHeader.REUSE_BYTES_MIN && patches.hasSent(fileName));
            int preferred = wasSentBefore
                    ? settings.preferredChunkBytesForDelta(source.sizeBytes(), stripes, isFastLan(options))
                    : usesSmallFileMode
                            ? SmallFilePolicy.chunkBytes(source.sizeBytes())
                            : chunkBytesForFirstSend(source.sizeBytes(), stripes, recipients, options);
            boolean isCapped = kind.directoryHeader()
                    .filter(directory -> source.sizeBytes() / LARGE_FILES_RATIO < directory.manifestBytes())
                    .isPresent();
            int chunkBytes = TransferHeader.chunkBytesFor(
                    source.sizeBytes(), isCapped ? Math.min(preferred, DIRECTORY_CHUNK_BYTES_MAX) : preferred);
            TransferHeader header = new TransferHeader(
                    id,
                    wiring.self(),
                    fileName,
                    source.sizeBytes(),
                    metadata,
                    chunkBytes,
                    stripes,
                    recipients,
                    kind,
                    source.holeBytes());
            return options.rehearsal() ? new TransferKind.DryRun(kind.directoryHeader()).headerFor(header) : header;
        } catch (IllegalArgumentException e) {
            throw closeAndCreateError(source, "cannot send " + source.path() + ": " + e.getMessage(), e);
        }
    }
}
