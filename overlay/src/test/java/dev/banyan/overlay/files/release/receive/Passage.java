package dev.banyan.overlay.files.release.receive;

import dev.banyan.overlay.base.storage.DiskBudget;
import dev.banyan.overlay.engine.bulk.disk.CommitGuard;
import dev.banyan.overlay.engine.bulk.disk.CommitListener;
import dev.banyan.overlay.engine.bulk.disk.Destination;
import dev.banyan.overlay.engine.bulk.disk.DirectoryStore;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.IncomingFile;
import dev.banyan.overlay.engine.bulk.disk.StoreException;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.files.release.scan.SentDirectory;
import dev.banyan.overlay.files.release.store.Pins;
import dev.banyan.overlay.files.release.store.Pruning;
import dev.banyan.tree.protocol.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** A directory on its way from a source to one receiver, without a network: chunks come in any order. */
public final class Passage {
    private static final NodeId SOURCE = new NodeId("source", 1, "127.0.0.1:1");
    public static final int CHUNK_BYTES = TransferHeader.CHUNK_BYTES_MIN;

    private static long transfers;

    public final SentDirectory sent;
    public final TransferHeader header;

    private Passage(SentDirectory sent, TransferHeader header) {
        this.sent = sent;
        this.header = header;
    }

    public static Passage of(Path directory) throws IOException {
        return of(directory, "app", 1);
    }

    public static Passage of(Path directory, String name, int keepVersions) throws IOException {
        return of(directory, name, keepVersions, false);
    }

    public static Passage of(Path directory, String name, int keepVersions, boolean withOwners) throws IOException {
        FileChannel table = FileChannel.open(
                Files.createTempFile("table", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        SentDirectory sent =
                SentDirectory.open(directory, List.of(), List.of(), List.of(), withOwners, keepVersions, table);
        return new Passage(sent, header(name, sent.content().sizeBytes(), sent.header()));
    }

    /** The same, sent at that time. */
    public Passage sentAt(long millis) {
        return new Passage(
                sent, header.withNameAndKind(header.fileName(), new TransferKind.Release(sent.header(), millis)));
    }

    public static TransferHeader header(String name, long bytes, DirectoryHeader directory) {
        return header(name, bytes, new TransferKind.Release(directory, 0));
    }

    static TransferHeader header(String name, long bytes, TransferKind kind) {
        return new TransferHeader(
                new TransferId(SOURCE.name(), SOURCE.incarnation(), ++transfers),
                SOURCE,
                name,
                bytes,
                FileMetadata.UNKNOWN,
                CHUNK_BYTES,
                1,
                RecipientSet.ALL,
                kind);
    }

    public static ReceivedDirectories receiver(FileOpener opener) {
        return new ReceivedDirectories(
                false,
                opener,
                new Pruning(InstantSource.system(), later -> {}, Pins.NONE, List.of()),
                DiskBudget.withoutLimits());
    }

    public IncomingFile open(Path receiveDirectory, FileOpener opener) throws StoreException {
        return Destination.of(receiveDirectory, header, receiver(opener), opener)
                .open(true);
    }

    /** All chunks, in an order of that seed. */
    public List<Integer> chunks(long seed) {
        List<Integer> chunks = new ArrayList<>();
        for (int index = 0; index < header.chunkCount(); index++) {
            chunks.add(index);
        }
        Collections.shuffle(chunks, new Random(seed));
        return chunks;
    }

    public void bring(int index, IncomingFile store) throws StoreException {
        store.write(header.chunkOffset(index), chunk(index));
    }

    public ByteBuf chunk(int index) throws StoreException {
        ByteBuf chunk = Unpooled.buffer(CHUNK_BYTES);
        sent.content().read(header.chunkOffset(index), header.chunkLength(index), chunk);
        return chunk;
    }

    /** Brings all of it, and lets it appear. */
    public void complete(Path receiveDirectory) throws StoreException {
        complete(open(receiveDirectory, FileOpener.SYSTEM));
    }

    /** The same where the operator lets senders say whom files belong to. */
    public void completeWithOwners(Path receiveDirectory) throws StoreException {
        DirectoryStore directories = new ReceivedDirectories(
                true,
                FileOpener.SYSTEM,
                new Pruning(InstantSource.system(), later -> {}, Pins.NONE, List.of()),
                DiskBudget.withoutLimits());
        complete(Destination.of(receiveDirectory, header, directories, FileOpener.SYSTEM)
                .open(true));
    }

    public void complete(IncomingFile store) throws StoreException {
        for (int index : chunks(1)) {
            bring(index, store);
        }
        store.finish(header.metadata(), CommitListener.NONE, CommitGuard.ALWAYS);
        store.close();
    }
}
