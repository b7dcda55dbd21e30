package dev.banyan.overlay.group.enrol;

import dev.banyan.overlay.group.enrol.EnrolResponse.Cause;
import dev.banyan.overlay.net.link.DataAddress;
import dev.banyan.overlay.net.link.EnrolmentPort;
import dev.banyan.overlay.net.link.frame.Frame;
import dev.banyan.overlay.net.link.frame.FrameTypes;
import dev.banyan.overlay.net.proxy.ConnectExchange;
import dev.banyan.overlay.net.proxy.HttpProxy;
import dev.banyan.overlay.net.proxy.ProxyException;
import dev.banyan.overlay.net.proxy.ProxySettings;
import dev.banyan.overlay.net.security.Certificates;
import dev.banyan.overlay.net.security.NodeTls;
import dev.banyan.tree.backoff.Backoff;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Sends requests to the certificate issuer. No request is sent before the server has proved that it has the pinned key.
 * All methods block.
 */
public final class IssuerClient {
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int READ_TIMEOUT_MILLIS = 10_000;
    private static final Duration TUNNEL_TIMEOUT = Duration.ofSeconds(10);
    private static final int RESPONSE_BYTES_MAX = 1 << 20;
    private static final Backoff BACKOFF = Backoff.of(Duration.ofMillis(500), Duration.ofSeconds(8));

    private final IssuerLocation issuer;
    private final ProxySettings proxySettings;

    /** A client that connects directly. */
    public IssuerClient(IssuerLocation issuer) {
        this(issuer, ProxySettings.DIRECT);
    }

    /** A client that uses the given proxy settings. */
    public IssuerClient(IssuerLocation issuer, ProxySettings proxySettings) {
        this.issuer = issuer;
        this.proxySettings = proxySettings;
    }

    interface Attempt<T> {
        T run() throws EnrolException;
    }

    /** An operation on an authenticated connection to the issuer. */
    private interface Exchange<T> {
        T run(SSLSocket socket) throws IOException;
    }

    /** Completes a handshake with the issuer, or throws the reason why that fails. */
    public void probe() throws EnrolException {
        withConnection(_ -> true);
    }

    /** Sends a request to the issuer's addresses in turn until one responds. Does not retry. */
    public EnrolResponse.Granted request(byte[] request) throws EnrolException {
        return requireGranted(withConnection(socket -> exchange(socket, request)));
    }

    /**
     * Sends a request until it is granted, is refused permanently, or the timeout expires.
     *
     * @param onFirstRetry receives the reason for the first retry
     */
    public EnrolResponse.Granted request(byte[] request, Duration timeout, Consumer<String> onFirstRetry)
            throws EnrolException {
        return retrying(() -> request(request), timeout, onFirstRetry);
    }

    static <T> T retrying(Attempt<T> work, Duration timeout, Consumer<String> onFirstRetry) throws EnrolException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        for (int attempt = 0; ; attempt++) {
            try {
                return work.run();
            } catch (EnrolException e) {
                long leftNanos = endNanos - System.nanoTime();
                if (!e.mayRetry() || leftNanos <= 0 || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (attempt == 0) {
                    onFirstRetry.accept(String.valueOf(e.getMessage()));
                }
                long pauseNanos = BACKOFF.delayNanos(attempt);
                // Randomised, because a whole fleet may have started at once.
                LockSupport.parkNanos(
                        Math.min(leftNanos, ThreadLocalRandom.current().nextLong(pauseNanos, 2 * pauseNanos)));
            }
        }
    }

    static EnrolResponse.Granted requireGranted(EnrolResponse response) throws EnrolException {
        if (response instanceof EnrolResponse.Refused refused) {
            throw new EnrolException(refused.cause(), "the issuer refused: " + refused.text());
        }
        return (EnrolResponse.Granted) response;
    }

    private <T> T withConnection(Exchange<T> exchange) throws EnrolException {
        List<String> failures = new ArrayList<>();
        boolean onlyKeyMismatches = true;
        boolean onlyProxyFailures = true;
        boolean mayRetry = false;
        for (String address : issuer.addresses()) {
            PinnedKeyTrustManager pin = new PinnedKeyTrustManager();
            try (Socket plain = open(DataAddress.parse(address));
                    SSLSocket socket = handshake(plain, pin)) {
                return exchange.run(socket);
            } catch (IOException e) {
                onlyKeyMismatches &= pin.mismatched;
                onlyProxyFailures &= e instanceof ProxyException;
                mayRetry |= !(e instanceof ProxyException refusal && refusal.isPermanent());
                String via = proxySettings
                        .proxyFor(DataAddress.parse(address))
                        .filter(_ -> !(e instanceof ProxyException))
                        .map(proxy -> " through the proxy " + proxy)
                        .orElse("");
                failures.add(address + via + ": "
                        + (pin.mismatched ? "the server does not have the issuer's key" : describe(e)));
            }
        }
        String allFailures = String.join("; ", failures);
        throw onlyKeyMismatches
                ? new EnrolException(
                        Cause.DENIED,
                        "no issuer found, and no secret was sent: " + allFailures
                                + "; if the issuer has moved or was set up again, create a new token there")
                : new EnrolException(
                        Cause.RETRY,
                        "cannot reach the issuer: " + allFailures
                                + (onlyProxyFailures
                                        ? ""
                                        : "; check that its node is running and that firewalls allow this port"),
                        mayRetry);
    }

    private static String describe(IOException failure) {
        if (failure instanceof UnknownHostException) {
            return "unknown host";
        }
        return failure instanceof EOFException ? "the connection was closed" : NodeTls.rootCauseMessage(failure);
    }

    private Socket open(InetSocketAddress address) throws IOException {
        HttpProxy proxy = proxySettings.proxyFor(address).orElse(null);
        if (proxy == null) {
            return connect(address);
        }
        Socket socket;
        try {
            socket = connect(proxy.address());
        } catch (IOException e) {
            throw ProxyException.unreachable(proxy, describe(e));
        }
        try {
            tunnel(socket, new ConnectExchange(proxy, address));
            return socket;
        } catch (ProxyException e) {
            socket.close();
            throw e;
        }
    }

    /** Performs the HTTP CONNECT exchange. Reads one byte at a time, so as not to consume data that follows the proxy's response. */
    private static void tunnel(Socket socket, ConnectExchange exchange) throws ProxyException {
        long endNanos = System.nanoTime() + TUNNEL_TIMEOUT.toNanos();
        try {
            socket.getOutputStream().write(exchange.request());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            do {
                long leftMillis = TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime());
                if (leftMillis <= 0) {
                    throw exchange.timedOut(TUNNEL_TIMEOUT);
                }
                socket.setSoTimeout((int) leftMillis);
            } while (!exchange.consume(in.readByte()));
            socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        } catch (ProxyException e) {
            throw e;
        } catch (IOException e) {
            throw e instanceof SocketTimeoutException ? exchange.timedOut(TUNNEL_TIMEOUT) : exchange.closed();
        }
    }

    private static Socket connect(InetSocketAddress address) throws IOException {
        IOException failure = new UnknownHostException(address.getHostString());
        for (InetAddress host : InetAddress.getAllByName(address.getHostString())) {
            Socket socket = new Socket(Proxy.NO_PROXY);
            try {
                socket.connect(new InetSocketAddress(host, address.getPort()), CONNECT_TIMEOUT_MILLIS);
                socket.setSoTimeout(READ_TIMEOUT_MILLIS);
                socket.setTcpNoDelay(true);
                return socket;
            } catch (IOException e) {
                socket.close();
                failure = e;
            }
        }
        throw failure;
    }

    private static SSLSocket handshake(Socket plain, PinnedKeyTrustManager pin) throws IOException {
        SSLContext context;
        try {
            context = SSLContext.getInstance("TLSv1.3");
            context.init(new KeyManager[0], new TrustManager[] {pin}, null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support TLS 1.3", e);
        }
        SSLSocket socket = (SSLSocket)
                context.getSocketFactory().createSocket(plain, EnrolmentPort.SERVER_NAME, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setServerNames(List.of(new SNIHostName(EnrolmentPort.SERVER_NAME)));
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private static EnrolResponse exchange(SSLSocket socket, byte[] request) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Frame.HEADER_BYTES + request.length)
                        .putInt(request.length + 1)
                        .put((byte) FrameTypes.HELLO)
                        .put(request)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int length = in.readInt() - 1;
        if (in.readUnsignedByte() != FrameTypes.WELCOME || length < 0 || length > RESPONSE_BYTES_MAX) {
            throw new IOException("it is busy");
        }
        byte[] response = new byte[length];
        in.readFully(response);
        try {
            return EnrolResponse.decode(response);
        } catch (IllegalArgumentException e) {
            throw new IOException("its response is malformed; use the same Banyan version as the issuer");
        }
    }

    /** Checks only the issuer's key, not the certificate's dates, so a wrong clock cannot fail the handshake. */
    private final class PinnedKeyTrustManager implements X509TrustManager {
        private boolean mismatched;

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            mismatched = chain.length == 0
                    || !Certificates.keyId(chain[0].getPublicKey()).equals(issuer.keyId());
            if (mismatched) {
                throw new CertificateException("the key is not the issuer's");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("this end is the client");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
