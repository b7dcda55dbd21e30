package dev.banyan.server.cli.client;

import dev.banyan.overlay.net.proxy.ConnectExchange;
import dev.banyan.overlay.net.proxy.HttpProxy;
import dev.banyan.overlay.net.proxy.ProxyException;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;

/**
 * Makes {@code HttpsURLConnection} connect to one target, directly or through a proxy, and gives its writes a timeout.
 * This class opens the proxy tunnel itself, because the JDK's tunnels disable Basic authentication and give few details
 * when the proxy refuses. Thread-safe.
 */
final class TunnelSocketFactory extends SSLSocketFactory {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(60);

    private final SSLSocketFactory tls;
    private final InetSocketAddress target;
    private final Optional<HttpProxy> proxy;

    /** @param target unresolved, so that a proxy resolves it */
    TunnelSocketFactory(SSLSocketFactory tls, InetSocketAddress target, Optional<HttpProxy> proxy) {
        this.tls = tls;
        this.target = target;
        this.proxy = proxy;
    }

    /** Returns a plain socket. The caller connects it, and then adds TLS with {@link #createSocket(Socket, String, int, boolean)}. */
    @Override
    public Socket createSocket() {
        return new TunnelSocket();
    }

    @Override
    public Socket createSocket(Socket connected, String host, int port, boolean autoClose) throws IOException {
        return tls.createSocket(connected, host, port, autoClose);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        throw bypassRefusal();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        throw bypassRefusal();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        throw bypassRefusal();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        throw bypassRefusal();
    }

    /** The overloads that connect by themselves would bypass the proxy, so they throw this exception instead. */
    private static SocketException bypassRefusal() {
        return new SocketException("the connection was closed before the TLS handshake");
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return tls.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return tls.getSupportedCipherSuites();
    }

    private final class TunnelSocket extends Socket {
        TunnelSocket() {
            super(Proxy.NO_PROXY);
        }

        @Override
        public void connect(SocketAddress resolved, int timeoutMillis) throws IOException {
            try {
                setTcpNoDelay(true);
                if (proxy.isPresent()) {
                    tunnel(proxy.get(), timeoutMillis);
                } else {
                    super.connect(resolved, timeoutMillis);
                }
            } catch (IOException e) {
                close();
                throw e;
            }
        }

        private void tunnel(HttpProxy httpProxy, int timeoutMillis) throws IOException {
            InetSocketAddress address = httpProxy.address();
            try {
                super.connect(new InetSocketAddress(address.getHostString(), address.getPort()), timeoutMillis);
            } catch (IOException e) {
                throw ProxyException.unreachable(httpProxy, HttpsEndpoint.describe(e));
            }
            ConnectExchange exchange = new ConnectExchange(httpProxy, target);
            setSoTimeout(timeoutMillis);
            getOutputStream().write(exchange.request());
            try {
                InputStream in = getInputStream();
                for (int next = in.read(); next >= 0; next = in.read()) {
                    if (exchange.consume((byte) next)) {
                        return;
                    }
                }
            } catch (SocketTimeoutException e) {
                throw exchange.timedOut(Duration.ofMillis(timeoutMillis));
            }
            throw exchange.closed();
        }

        /** The stream closes the socket on a write timeout. A write would otherwise block until the peer reads. */
        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    CompletableFuture<Boolean> written = new CompletableFuture<>();
                    var _ = written.completeOnTimeout(false, WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .thenAccept(TunnelSocket.this::closeUnlessWritten);
                    try {
                        out.write(bytes, from, length);
                    } finally {
                        written.complete(true);
                    }
                }
            };
        }

        private void closeUnlessWritten(boolean isWritten) {
            try {
                if (!isWritten) {
                    close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
