package dev.banyan.overlay.engine.bulk;

import static dev.banyan.overlay.FileAssertions.assertSameContent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.disk.FileOpener;
import dev.banyan.overlay.engine.bulk.disk.ForwardingChannel;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.link.emulation.EmulatedNetwork;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Files that are large enough for direct I/O, write-back and links on several event loops. */
@Tag("long")
class LargeFileTest extends TransferNodes {
    private static final int FILE_BYTES = (80 << 20) + 77;
    private static final Config SPREADING =
            ConfigFactory.parseString("banyan.link.threads = 3").withFallback(TransferNode.CONFIG);

    private Path original;
    private TransferNode source;
    private TransferHeader header;

    @BeforeEach
    void send() throws Exception {
        byte[] content = new byte[FILE_BYTES];
        new SplittableRandom(1).nextBytes(content);
        original = Files.write(root.resolve("file"), content);
        source = node("source", SPREADING, EmulatedNetwork.NONE);
        header = source.send(original, 2 << 20);
    }

    private TransferNode receive(String name, TransferNode parent, FileOpener opener) throws Exception {
        TransferNode node = node(name, SPREADING, EmulatedNetwork.NONE);
        node.receive(header, node.directory, parent.id, opener);
        node.dial(parent);
        return node;
    }

    @Test
    void aLeafWritesEachByteOnceAndReadsBackOnlyOneChunk() throws Exception {
        AtomicLong written = new AtomicLong();
        AtomicLong read = new AtomicLong();
        TransferNode relay = receive("relay", source, FileOpener.SYSTEM);
        TransferNode leaf = receive(
                "leaf",
                relay,
                (path, options, attributes) -> new ForwardingChannel(FileChannel.open(path, options, attributes)) {
                    @Override
                    public int write(ByteBuffer bytes, long position) throws IOException {
                        int count = super.write(bytes, position);
                        written.addAndGet(path.toString().endsWith(".part") ? count : 0);
                        return count;
                    }

                    @Override
                    public int read(ByteBuffer bytes, long position) throws IOException {
                        read.addAndGet(bytes.remaining());
                        return super.read(bytes, position);
                    }
                });

        awaitVerified(relay, leaf);

        assertSameContent(relay.file(), original);
        assertSameContent(leaf.file(), original);
        assertThat(written).hasValue(FILE_BYTES);
        assertThat(read).hasValue(header.chunkBytes());
    }

    @Test
    void aCopyThatIsTruncatedDuringAWriteIsNotCommitted() throws Exception {
        AtomicBoolean truncated = new AtomicBoolean();
        TransferNode member = receive(
                "member",
                source,
                (path, options, attributes) -> new ForwardingChannel(FileChannel.open(path, options, attributes)) {
                    @Override
                    public int write(ByteBuffer bytes, long position) throws IOException {
                        int count = super.write(bytes, position);
                        if (position > FILE_BYTES / 2 && !bytes.hasRemaining() && !truncated.getAndSet(true)) {
                            truncate(0);
                        }
                        return count;
                    }
                });

        await().until(() -> member.state().isFinal());

        assertThat(member.state()).isInstanceOf(MemberState.Failed.class);
        assertThat(member.file()).doesNotExist();
    }

    @Test
    void aFailedWriteBackFailsTheCopyAlthoughTheNextSyncWouldSucceed() throws Exception {
        AtomicBoolean reported = new AtomicBoolean();
        TransferNode member = receive(
                "member",
                source,
                (path, options, attributes) -> new ForwardingChannel(FileChannel.open(path, options, attributes)) {
                    @Override
                    public void force(boolean metaData) throws IOException {
                        if (!metaData && !reported.getAndSet(true)) {
                            throw new IOException("Input/output error");
                        }
                        super.force(metaData);
                    }
                });

        await().until(() -> member.state().isFinal());

        assertThat(member.state())
                .isInstanceOfSatisfying(
                        MemberState.Failed.class,
                        failed -> assertThat(failed.reason()).contains("Input/output error"));
        assertThat(member.file()).doesNotExist();
    }
}
