package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Loopback;
import dev.banyan.bench.harness.Parallel;
import dev.banyan.overlay.base.digest.Sha256;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One host of a plain copy over TCP. A recipient writes the incoming data to a file, and can forward and hash it on arrival. */
public final class SocketCopy implements Crew.Recipient {
    private static final Logger LOG = LoggerFactory.getLogger(SocketCopy.class);
    private static final HexFormat HEX = HexFormat.of();
    private static final int BUFFER_BYTES = 256 * 1024;

    /** A file to receive, and whether its SHA-256 is computed. */
    public record Expected(Path path, long bytes, boolean hashed) {}

    private CompletableFuture<Long> arrivalNanos = new CompletableFuture<>();

    /** Starts sending a file to all targets at once, and returns the {@link System#nanoTime} of the start. */
    public long send(Path file, List<InetSocketAddress> targets, boolean computeSha256) {
        long startNanos = System.nanoTime();
        for (InetSocketAddress target : targets) {
            Parallel.startDaemon(
                    "to-" + target, computeSha256 ? () -> sendHashing(file, target) : () -> sendPlain(file, target));
        }
        return startNanos;
    }

    /**
     * Prepares to receive a file, and returns the address to send it to.
     *
     * @param next the recipient to forward it to; null for none
     */
    public InetSocketAddress listen(String address, Expected file, @Nullable InetSocketAddress next)
            throws IOException {
        ServerSocketChannel listening = ServerSocketChannel.open().bind(new InetSocketAddress(address, 0));
        MessageDigest digest = file.hashed() ? Sha256.create() : null;
        CompletableFuture<Long> complete = new CompletableFuture<>();
        arrivalNanos = complete;
        Parallel.startDaemon("receiver", () -> {
            try (listening;
                    SocketChannel from = listening.accept()) {
                receive(from, file.path(), file.bytes(), digest, next);
                LOG.info(
                        "received {}, SHA-256 {}",
                        file.path(),
                        digest == null ? "not computed" : HEX.formatHex(digest.digest()));
                complete.complete(System.nanoTime());
            }
        });
        return new InetSocketAddress(address, Loopback.port(listening));
    }

    /** Waits for the file of the latest {@link #listen} call. Ignores {@code name}. */
    @Override
    public long awaitFile(String name) {
        return arrivalNanos.join();
    }

    private static void receive(
            SocketChannel from, Path path, long bytes, @Nullable MessageDigest digest, @Nullable InetSocketAddress next)
            throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                SocketChannel to = next == null ? null : SocketChannel.open(next)) {
            for (long left = bytes; left > 0; ) {
                buffer.clear();
                int read = from.read(buffer);
                if (read < 0) {
                    throw new IOException(left + " bytes are missing");
                }
                left -= read;
                buffer.flip();
                if (to != null) {
                    Loopback.writeAll(to, buffer.duplicate());
                }
                if (digest != null) {
                    digest.update(buffer.duplicate());
                }
                Loopback.writeAll(file, buffer);
            }
            file.force(true);
        }
    }

    private static void sendPlain(Path path, InetSocketAddress address) throws IOException {
        try (FileChannel file = FileChannel.open(path);
                SocketChannel to = SocketChannel.open(address)) {
            for (long at = 0; at < file.size(); ) {
                at += file.transferTo(at, file.size() - at, to);
            }
        }
    }

    private static void sendHashing(Path path, InetSocketAddress address) throws IOException {
        MessageDigest digest = Sha256.create();
        ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        try (FileChannel file = FileChannel.open(path);
                SocketChannel to = SocketChannel.open(address)) {
            while (file.read(buffer.clear()) >= 0) {
                digest.update(buffer.flip().duplicate());
                Loopback.writeAll(to, buffer);
            }
        }
        LOG.info("sent {}, SHA-256 {}", path, HEX.formatHex(digest.digest()));
    }
}
