package dev.banyan.overlay.transfers;

import dev.banyan.overlay.DirectoryOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Selector;
import dev.banyan.overlay.SendOptions;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferTracer;
import dev.banyan.overlay.bulk.coordinator.InlineContent;
import dev.banyan.overlay.bulk.disk.ChunkFile;
import dev.banyan.overlay.bulk.disk.FileOpener;
import dev.banyan.overlay.bulk.disk.SourceContent;
import dev.banyan.overlay.bulk.disk.SourceFile;
import dev.banyan.overlay.bulk.disk.StoreException;
import dev.banyan.overlay.bulk.disk.StreamedFile;
import dev.banyan.overlay.bulk.transfer.FileMetadata;
import dev.banyan.overlay.bulk.transfer.RecipientSet;
import dev.banyan.overlay.bulk.transfer.Release;
import dev.banyan.overlay.bulk.transfer.TransferHeader;
import dev.banyan.overlay.bulk.transfer.TransferId;
import dev.banyan.overlay.group.GroupCommand;
import dev.banyan.overlay.group.GroupHost;
import dev.banyan.overlay.member.MemberLabels;
import dev.banyan.overlay.membership.ControlSystem;
import dev.banyan.overlay.recipients.Recipients;
import dev.banyan.overlay.release.ReleaseStamps;
import dev.banyan.overlay.release.Rollback;
import dev.banyan.overlay.release.SentDirectory;
import dev.banyan.overlay.release.core.RollbackPlan;
import dev.banyan.tree.protocol.NodeId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Opens what the application sends to one group, describes it in a header and hands it to the group. Any thread. */
public final class FileSender {
    /**
     * A chunk of a directory is many files to open, and the first byte waits for a page of chunks. Measured with 20,000 files and 8 members:
     * chunks of 1 MiB take 8 % longer.
     */
    private static final int DIRECTORY_CHUNK_BYTES_MAX = 256 * 1024;

    /** Names of receivers may take one part in so many of an announcement, which may also hold a small file. */
    private static final int TAKERS_PART = 4;

    private static final int NAMES_MAX = 1000;

    private final String name;
    private final GroupHost host;
    private final Consumer<GroupCommand> group;
    private final IntSupplier receivers;
    private final MemberLabels labels;
    private final TransferTraces traces;
    private final ReleaseStamps stamps;
    private final CompletableFuture<String> ended;
    private final Spool spool;
    /** What this node has sent: its receivers have an earlier version then. What was not sent for longest goes first. */
    private final Set<String> sentNames = new LinkedHashSet<>();

    /**
     * @param receivers how many members besides this node are known
     * @param labels of all members
     * @param traces of what this node sends
     * @param ended completes with the reason when nothing of the group runs at this node any more
     */
    public FileSender(
            String name,
            GroupHost host,
            Consumer<GroupCommand> group,
            IntSupplier receivers,
            MemberLabels labels,
            TransferTraces traces,
            ReleaseStamps stamps,
            CompletableFuture<String> ended) {
        this.name = name;
        this.host = host;
        this.group = group;
        this.receivers = receivers;
        this.labels = labels;
        this.traces = traces;
        this.stamps = stamps;
        this.ended = ended;
        this.spool = new Spool(host.settings().spool(), host.settings().chunkBytesMax());
    }

    /** Sends a file or a directory under its own name. */
    public Transfer send(Path file, SendOptions options) {
        Path name = file.toAbsolutePath().normalize().getFileName();
        if (name == null) {
            throw new OverlayException("cannot send " + file + ": it has no name; give it one with --name");
        }
        return send(file, name.toString(), options);
    }

    /** Sends a file or a directory that the recipients store as {@code fileName}. */
    public Transfer send(Path file, String fileName, SendOptions options) {
        requireMember(file.toString());
        RecipientSet takers = takers(file.toString(), options);
        try {
            TransferHeader.requireFileName(fileName);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("cannot send " + file + ": " + e.getMessage(), e);
        }
        try {
            if (Files.isDirectory(file)) {
                return sendDirectory(file, fileName, takers, options);
            }
            long stamp = options.rehearsal() ? 0 : stamps.nextForFile();
            SourceFile source = SourceFile.open(file, FileOpener.SYSTEM);
            return beginFile(fileName, source, source.traits(), stamp, takers, options);
        } catch (StoreException e) {
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }

    private Transfer sendDirectory(Path directory, String name, RecipientSet takers, SendOptions options)
            throws StoreException {
        // Before the scan, so that a large release does not overtake one that begins while it is read.
        long stamp = options.rehearsal() ? 0 : stamps.next(name, takers.names());
        DirectoryOptions how = options.directory();
        SentDirectory sent = SentDirectory.open(
                directory, how.exclude(), how.include(), how.withOwners(), how.keepVersions(), spool.file(name));
        OutgoingTransfer transfer =
                beginDirectory(name, sent.content(), sent.release().sentAt(stamp), takers, options);
        transfer.note(sent.notes());
        return transfer;
    }

    /**
     * Tells members to roll back a directory.
     *
     * @param selection their names, which may include this node's; empty for all
     */
    public OutgoingTransfer rollBack(String name, RollbackPlan plan, List<String> selection, SendOptions options) {
        requireMember(name);
        NodeId self = host.self();
        RecipientSet takers =
                selection.equals(List.of(self.name())) ? new RecipientSet(selection) : takers(name, options);
        Release release = Release.rollback(plan.version().manifest(), plan.offer(), stamps.next(name, selection));
        SourceFile nothing = SourceFile.nameless(Path.of(name), spool.file(name), 0);
        TransferHeader header = header(name, nothing, FileMetadata.UNKNOWN, Optional.of(release), takers, false);
        OutgoingTransfer transfer = new OutgoingTransfer(header, host.nanoClock(), group);
        transfer.isRollback(new Rollback(plan, self, selection.isEmpty() || selection.contains(self.name())));
        return begin(new GroupTransfers.Sending(nothing, transfer), Optional.empty(), options);
    }

    /** Sends a stored version to a member that needs it for a rollback. */
    public Transfer supply(String fileName, SentDirectory version, String member) {
        requireMember(fileName, version.content());
        return beginDirectory(
                fileName,
                version.content(),
                version.release(),
                new RecipientSet(List.of(member)),
                SendOptions.defaults());
    }

    /**
     * Sends a stream while it comes.
     *
     * @param system runs the stream
     * @param begun told when its transfer has begun, on the thread of the stream
     * @return completes when all of it has come
     */
    public CompletionStage<Transfer> send(
            String fileName,
            Source<ByteString, ?> content,
            SendOptions options,
            ControlSystem system,
            Consumer<Transfer> begun) {
        requireMember(fileName);
        if (options.rehearsal()) {
            throw new OverlayException("cannot rehearse to send a stream: nobody knows what it will be");
        }
        try {
            TransferHeader.requireFileName(fileName);
        } catch (IllegalArgumentException e) {
            throw new OverlayException("cannot send a stream: " + e.getMessage(), e);
        }
        RecipientSet takers = takers(fileName, options);
        // Now, so that slow input does not overtake a send that begins before its first chunk is complete.
        long stamp = stamps.nextForFile();
        TransferTracer.Caller caller = traces.caller();
        return spool.take(fileName, content, system, new Spool.Sender() {
                    @Override
                    public OutgoingTransfer begin(StreamedFile stream) {
                        requireMember(fileName, stream);
                        OutgoingTransfer transfer = caller.call(() -> FileSender.this.begin(
                                new GroupTransfers.Sending(null, stream, transfer(fileName, stream, takers, stamp)),
                                Optional.empty(),
                                options));
                        begun.accept(transfer);
                        return transfer;
                    }

                    @Override
                    public OutgoingTransfer begin(SourceFile whole) {
                        requireMember(fileName, whole);
                        OutgoingTransfer transfer = caller.call(
                                () -> beginFile(fileName, whole, FileMetadata.UNKNOWN, stamp, takers, options));
                        begun.accept(transfer);
                        return transfer;
                    }
                })
                .thenApply(transfer -> transfer);
    }

    private void requireMember(String fileName, ChunkFile content) {
        if (ended.isDone()) {
            host.transfers().abandon(content);
        }
        requireMember(fileName);
    }

    private OutgoingTransfer transfer(String fileName, StreamedFile stream, RecipientSet takers, long stamp) {
        long most = spool.bytesMax();
        TransferHeader header = new TransferHeader(
                newId(),
                host.self(),
                fileName,
                most,
                FileMetadata.UNKNOWN,
                spool.chunkBytes(),
                stripes(most, takers),
                Optional.of(takers),
                Optional.empty(),
                Optional.empty(),
                Optional.of(most),
                Optional.of(stamp));
        return new OutgoingTransfer(header, stream::sizeBytes, host.nanoClock(), group);
    }

    private void requireMember(String fileName) {
        if (ended.isDone()) {
            throw new OverlayException("cannot send " + fileName + " to group " + name + ": " + ended.join());
        }
    }

    private OutgoingTransfer beginFile(
            String fileName,
            SourceContent source,
            FileMetadata traits,
            long stamp,
            RecipientSet takers,
            SendOptions options) {
        TransferHeader header = header(fileName, source, traits, Optional.empty(), takers, options.rehearsal());
        return begin(header.sentAt(stamp), source, options);
    }

    private OutgoingTransfer beginDirectory(
            String fileName, SourceContent source, Release release, RecipientSet takers, SendOptions options) {
        return begin(
                header(fileName, source, FileMetadata.UNKNOWN, Optional.of(release), takers, options.rehearsal()),
                source,
                options);
    }

    private OutgoingTransfer begin(TransferHeader header, SourceContent source, SendOptions options) {
        Optional<InlineContent> content = options.rehearsal() ? Optional.empty() : inline(source);
        OutgoingTransfer transfer = new OutgoingTransfer(header, host.nanoClock(), group);
        return begin(new GroupTransfers.Sending(source, transfer), content, options);
    }

    private OutgoingTransfer begin(GroupTransfers.Sending send, Optional<InlineContent> content, SendOptions options) {
        OutgoingTransfer transfer = send.transfer();
        traces.sends(transfer.header());
        transfer.completion().whenComplete((result, failure) -> {
            if (failure != null) {
                traces.refused(transfer.header(), String.valueOf(failure.getMessage()));
            }
        });
        // A group that has ended, or that dies with its node, says nothing.
        CompletableFuture.anyOf(ended, transfer.completion().toCompletableFuture())
                .thenRun(() -> {
                    if (!transfer.isDone()) {
                        send.abandon(host.transfers());
                        transfer.fail(ended.join());
                    }
                });
        group.accept(new GroupCommand.SendFile(send, content, options.limitBitsPerSecond()));
        return transfer;
    }

    /** All of a file that is small enough to go out with its announcement. */
    private Optional<InlineContent> inline(SourceContent source) {
        long bytes = source.sizeBytes();
        if (bytes == 0 || bytes > host.settings().directory().inlineMax()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new InlineContent(source.readAll()));
        } catch (StoreException e) {
            host.transfers().abandon(source);
            throw new OverlayException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * The members that are to get the file. A list that is used at every node may name this node too; it is left out.
     *
     * @throws OverlayException if nobody else is named, or more than go into an announcement
     */
    public RecipientSet takers(String fileName, SendOptions options) {
        if (options.receivers().isEmpty()) {
            return RecipientSet.ALL;
        }
        List<String> others = labels.named(options.receivers()).stream()
                .filter(receiver -> !receiver.equals(host.self().name()))
                .toList();
        if (others.isEmpty() && options.receivers().stream().anyMatch(receiver -> receiver.indexOf('=') >= 0)) {
            throw new OverlayException("cannot send " + fileName + ": no other member than "
                    + host.self().name() + ", which sends it, "
                    + (Selector.in(options.receivers()).isPresent() ? "matches " : "has the label ")
                    + Recipients.describe(options.receivers()));
        }
        if (others.isEmpty()) {
            throw new OverlayException("cannot send " + fileName + " to "
                    + host.self().name() + " alone: that is the node that sends it; name others");
        }
        int bytes = others.stream()
                .mapToInt(receiver -> receiver.getBytes(StandardCharsets.UTF_8).length)
                .sum();
        int most = host.settings().controlBytesMax() / TAKERS_PART;
        if (bytes > most) {
            throw new OverlayException("cannot send " + fileName + " to " + others.size()
                    + " members by name: the names have " + bytes + " bytes, and at most " + most
                    + " go into an announcement; send it to all, or in several turns");
        }
        return new RecipientSet(others);
    }

    private TransferId newId() {
        NodeId self = host.self();
        return new TransferId(
                self.name(), self.incarnation(), host.transferNumbers().incrementAndGet());
    }

    private int stripes(long fileBytes, RecipientSet takers) {
        return takers.areAll()
                ? host.settings().stripesFor(fileBytes, receivers.getAsInt())
                : host.settings().stripesForSome(fileBytes, takers.names().size());
    }

    /** Whether this node has sent a file of that name before; remembers it, unless it only rehearses. */
    private boolean isSentAgain(String fileName, boolean rehearsal) {
        synchronized (sentNames) {
            if (rehearsal) {
                return sentNames.contains(fileName);
            }
            boolean again = sentNames.remove(fileName);
            sentNames.add(fileName);
            if (sentNames.size() > NAMES_MAX) {
                sentNames.remove(sentNames.iterator().next());
            }
            return again;
        }
    }

    private TransferHeader header(
            String fileName,
            SourceContent source,
            FileMetadata traits,
            Optional<Release> release,
            RecipientSet takers,
            boolean rehearsal) {
        TransferId id = newId();
        try {
            int stripes = stripes(source.sizeBytes(), takers);
            int preferred = isSentAgain(fileName, rehearsal)
                    ? host.settings().preferredChunkBytesAgain(source.sizeBytes(), stripes)
                    : host.settings().preferredChunkBytes(source.sizeBytes(), stripes);
            int chunk = TransferHeader.chunkBytesFor(
                    source.sizeBytes(),
                    release.isPresent() ? Math.min(preferred, DIRECTORY_CHUNK_BYTES_MAX) : preferred);
            TransferHeader header = new TransferHeader(
                    id,
                    host.self(),
                    fileName,
                    source.sizeBytes(),
                    traits,
                    chunk,
                    stripes,
                    Optional.of(takers),
                    Optional.empty(),
                    release);
            return rehearsal ? header.rehearsal() : header;
        } catch (IllegalArgumentException e) {
            host.transfers().abandon(source);
            throw new OverlayException("cannot send " + source.path() + ": " + e.getMessage(), e);
        }
    }
}
