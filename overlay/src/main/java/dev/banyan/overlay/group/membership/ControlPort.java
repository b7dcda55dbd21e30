package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.group.membership.core.PortState;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;

/**
 * Diagnoses another node's control port with plain sockets, because Pekko retries silently when a peer is incompatible.
 * Each method blocks for a few seconds at most.
 */
final class ControlPort {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int PROXY_CLOSE_WAIT_MILLIS = 100;

    /** The TLS record types with which a server can respond to a ClientHello. */
    private static final int TLS_HANDSHAKE = 22;

    private static final int TLS_ALERT = 21;

    /**
     * A TLS 1.3 ClientHello without a key share, which a server answers with a HelloRetryRequest (RFC 8446). Creating one
     * with an SSLEngine would load 700 classes into a node that has no other use for TLS.
     */
    private static final String CLIENT_HELLO_HEX = "160301005c010000580303" // headers and version
            + "00".repeat(33) // random, and an empty session ID
            + "000613011302130301000029" // cipher suites, no compression, length of the extensions
            + "002b0003020304000a00060004001d0017" // supported_versions, supported_groups
            + "000d000e000c040305030603080408070808003300020000"; // signature_algorithms, key_share

    private ControlPort() {}

    /** Connects to {@code host:port} to find out whether a process listens there. */
    static PortState checkPort(String address) {
        try (Socket socket = connect(address)) {
            return staysOpen(socket) ? PortState.OPEN : PortState.UNCERTAIN;
        } catch (ConnectException e) {
            return PortState.REFUSED;
        } catch (IOException | IllegalArgumentException e) {
            String host = address.substring(0, address.lastIndexOf(':'));
            boolean isIpLiteral = NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
            return isIpLiteral ? PortState.CLOSED : PortState.UNCERTAIN;
        }
    }

    /** A node waits for the client's first bytes, whereas a proxy without a backend closes the connection. */
    private static boolean staysOpen(Socket socket) {
        try {
            socket.setSoTimeout(PROXY_CLOSE_WAIT_MILLIS);
            var _ = socket.getInputStream().read();
            return false;
        } catch (IOException e) {
            return e instanceof SocketTimeoutException;
        }
    }

    /**
     * Runs {@code handshake} with the node at {@code address}, and returns why a certificate was rejected, if one was.
     * A node that stops or rebuilds its control plane closes the connection like one that rejects a certificate, so a
     * second handshake must confirm the result.
     */
    static Optional<String> certificateRejection(String address, Function<Socket, Optional<String>> handshake) {
        return tryHandshake(address, handshake).flatMap(_ -> tryHandshake(address, handshake));
    }

    private static Optional<String> tryHandshake(String address, Function<Socket, Optional<String>> handshake) {
        try {
            return handshake.apply(connect(address));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Describes the mismatch if exactly one of the two nodes uses TLS; empty if there is none, or the test fails.
     *
     * @param encrypted whether this node uses TLS
     */
    static Optional<String> tlsMismatch(String address, boolean encrypted) {
        try {
            // A stopping node closes the connection just like a node without TLS, so a second attempt must confirm the
            // absence of TLS.
            boolean peerUsesTls = answersTls(address) || (encrypted && answersTls(address));
            if (peerUsesTls == encrypted) {
                return Optional.empty();
            }
            return Optional.of(
                    peerUsesTls
                            ? address + " uses TLS and this node does not: set banyan.security.certificate,"
                                    + " key and trusted on this node, with a certificate from a CA that the"
                                    + " cluster trusts"
                            : address + " does not use TLS and this node does: set"
                                    + " banyan.security.certificate, key and trusted on all nodes of the"
                                    + " cluster or on none");
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Whether the peer answers a ClientHello with TLS. Throws if connecting fails or the answer times out. */
    private static boolean answersTls(String address) throws IOException {
        try (Socket socket = connect(address)) {
            int first;
            try {
                socket.getOutputStream().write(HexFormat.of().parseHex(CLIENT_HELLO_HEX));
                first = socket.getInputStream().read();
            } catch (SocketTimeoutException e) {
                throw e;
            } catch (IOException reset) {
                return false;
            }
            return first == TLS_HANDSHAKE || first == TLS_ALERT;
        }
    }

    static Socket connect(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        int port = Integer.parseInt(address.substring(colon + 1));
        Socket socket = new Socket();
        try {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.connect(new InetSocketAddress(host, port), (int) TIMEOUT.toMillis());
            return socket;
        } catch (IOException | IllegalArgumentException e) {
            socket.close();
            throw e;
        }
    }
}
