package dev.banyan.overlay.net.security;

import dev.banyan.tree.config.Section;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Performs a node's TLS handshake with itself, in memory, and checks that the certificate names the node. Credentials
 * that fail this test would fail with every other node.
 */
final class TlsSelfTest {
    /** The maximum number of exchanges between the two ends. Generous, because a large certificate chain may need several. */
    private static final int EXCHANGES_MAX = 100;

    private TlsSelfTest() {}

    static void run(Section security, SecuritySettings.Files files, TlsContexts tls, String node) {
        SslHandler clientHandler = tls.newClientHandler(ByteBufAllocator.DEFAULT);
        Throwable failure = tryHandshake(tls.newServerHandler(ByteBufAllocator.DEFAULT), clientHandler);
        if (failure != null) {
            throw security.unavailable(
                    "certificate",
                    "would be rejected by other nodes: " + NodeTls.rootCauseMessage(failure) + "; '"
                            + files.certificate()
                            + "' must be currently valid, match the key '" + files.key()
                            + "', allow server and client authentication, and be issued by a CA in '" + files.trusted()
                            + "'");
        }
        Set<String> names = CertificateNames.ofPeer(clientHandler.engine().getSession());
        if (!names.contains(node)) {
            throw security.invalid(
                    "certificate",
                    "must name this node, '" + node + "', but '" + files.certificate() + "' names " + names + "; "
                            + findQualifiedName(names, node)
                                    .map(name -> "set banyan.name = \"" + name + "\", or ")
                                    .orElse("")
                            + "issue a certificate with the subject alternative name DNS:" + node);
        }
    }

    /**
     * Finds a fully qualified form of the node's name, to suggest in the error. A certificate for that form does not
     * authenticate the short name, because hosts in other domains may have the same short name.
     */
    private static Optional<String> findQualifiedName(Set<String> names, String node) {
        return names.stream()
                .filter(name -> name.regionMatches(true, 0, node + ".", 0, node.length() + 1))
                .findFirst();
    }

    /** Returns the cause of a failed handshake between the two handlers; null if it succeeds. */
    static @Nullable Throwable tryHandshake(SslHandler serverHandler, SslHandler clientHandler) {
        EmbeddedChannel server = new EmbeddedChannel(serverHandler);
        EmbeddedChannel client = new EmbeddedChannel(clientHandler);
        try {
            return exchange(server, client, serverHandler, clientHandler);
        } finally {
            server.finishAndReleaseAll();
            client.finishAndReleaseAll();
        }
    }

    private static @Nullable Throwable exchange(
            EmbeddedChannel server, EmbeddedChannel client, SslHandler serverHandler, SslHandler clientHandler) {
        try {
            for (int turn = 0; turn < EXCHANGES_MAX; turn++) {
                boolean sent = transferBytes(client, server);
                boolean answered = transferBytes(server, client);
                boolean moved = sent || answered;
                if (!moved
                        && serverHandler.handshakeFuture().isDone()
                        && clientHandler.handshakeFuture().isDone()) {
                    break;
                }
            }
        } catch (RuntimeException e) {
            return e;
        }
        Throwable failure = serverHandler.handshakeFuture().cause();
        return failure == null ? clientHandler.handshakeFuture().cause() : failure;
    }

    private static boolean transferBytes(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        boolean moved = false;
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.writeInbound(bytes);
            moved = true;
        }
        return moved;
    }
}
