package dev.banyan.overlay.node;

import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.TransferSchema;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.tree.actor.CborCodec;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/**
 * Turns a real node into a malicious relay. It stands in front of the node's link port, with the node's key, and rewrites the frames that the node
 * sends to one child.
 */
final class TamperingRelay implements AutoCloseable {
    private static final int TRANSFER_MESSAGE = 17;
    private static final int PAGE = 38;
    private static final int CHUNK = 48;

    private final CborCodec<TransferMessage> codec = TransferSchema.codec(1 << 20);
    private final SSLServerSocket server;
    private final SSLContext asChild;
    private final Map<Certificate, SSLContext> asOthers = new ConcurrentHashMap<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile UnaryOperator<TransferMessage> messages = UnaryOperator.identity();
    private volatile byte[] content;
    private volatile DataOutputStream treeLink;

    /** The parameters are the sections {@code banyan.security} of the node and of its child. */
    TamperingRelay(Map<String, Object> node, Map<String, Object> child, int nodePort) throws Exception {
        server = (SSLServerSocket)
                context(node).getServerSocketFactory().createServerSocket(0, 50, InetAddress.getLoopbackAddress());
        asChild = context(child);
        server.setNeedClientAuth(true);
        background(() -> {
            while (true) {
                SSLSocket inbound = (SSLSocket) server.accept();
                sockets.add(inbound);
                background(() -> forward(inbound, nodePort));
            }
        });
    }

    /** Lets another member reach the node under its own name. The parameter is its section {@code banyan.security}. */
    void admit(Map<String, Object> member) throws Exception {
        asOthers.put(signer(member).certificate(), context(member));
    }

    private void forward(SSLSocket inbound, int nodePort) throws IOException {
        SSLContext asPeer = asOthers.getOrDefault(inbound.getSession().getPeerCertificates()[0], asChild);
        try (Socket outbound = asPeer.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), nodePort)) {
            sockets.add(outbound);
            background(() -> rewrite(outbound, inbound));
            inbound.getInputStream().transferTo(outbound.getOutputStream());
        }
    }

    private static Signer signer(Map<String, Object> files) throws IOException {
        return Signer.read(Path.of((String) files.get("key")), Path.of((String) files.get("certificate")));
    }

    private static SSLContext context(Map<String, Object> files) throws Exception {
        Signer signer = signer(files);
        return ((JdkSslContext) SslContextBuilder.forServer(signer.key(), signer.chain())
                        .sslProvider(SslProvider.JDK)
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build())
                .context();
    }

    int port() {
        return server.getLocalPort();
    }

    /** Rewrites transfer messages from now on; null drops one. */
    void rewrite(UnaryOperator<TransferMessage> how) {
        messages = how;
    }

    /** Replaces the chunks and their digests by those of this content, which has one page of the smallest chunks; null for none. */
    void substitute(byte[] other) {
        content = other;
    }

    /** Sends a message of its own to the child. */
    void inject(TransferMessage message) throws IOException {
        write(treeLink, TRANSFER_MESSAGE, codec.encode(message));
    }

    private void rewrite(Socket from, Socket to) throws IOException {
        try (to) {
            DataInputStream in = new DataInputStream(from.getInputStream());
            DataOutputStream out = new DataOutputStream(to.getOutputStream());
            while (true) {
                int length = in.readInt() - 1;
                int type = in.readUnsignedByte();
                byte[] payload = in.readNBytes(length);
                byte[] other = content;
                if (type == TRANSFER_MESSAGE) {
                    treeLink = out;
                    TransferMessage message = codec.decode(payload);

                    payload = Optional.ofNullable(messages.apply(message))
                            .map(codec::encode)
                            .orElse(null);
                } else if (type == CHUNK && other != null) {
                    System.arraycopy(
                            other,
                            ByteBuffer.wrap(payload).getInt() * TransferHeader.CHUNK_BYTES_MIN,
                            payload,
                            Integer.BYTES,
                            length - Integer.BYTES);
                } else if (type == PAGE && other != null) {
                    forgePage(payload, other);
                }
                if (payload != null) {
                    write(out, type, payload);
                }
            }
        }
    }

    private static void forgePage(byte[] page, byte[] content) {
        ByteBuffer digests = ByteBuffer.wrap(page).position(Integer.BYTES);
        MessageDigest all = Sha256.create();
        for (int from = 0; from < content.length; from += TransferHeader.CHUNK_BYTES_MIN) {
            byte[] digest = Sha256.create()
                    .digest(Arrays.copyOfRange(
                            content, from, Math.min(content.length, from + TransferHeader.CHUNK_BYTES_MIN)));
            digests.put(digest);
            all.update(digest);
        }
        digests.put(all.digest());
        CRC32C check = new CRC32C();
        check.update(page, 0, page.length - Integer.BYTES);
        digests.putInt(page.length - Integer.BYTES, (int) check.getValue());
    }

    private synchronized void write(DataOutputStream out, int type, byte[] payload) throws IOException {
        out.write(ByteBuffer.allocate(5 + payload.length)
                .putInt(payload.length + 1)
                .put((byte) type)
                .put(payload)
                .array());
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void background(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException e) {
                        // The link or the test has ended.
                    }
                },
                "tampering-relay");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
