package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.OriginException.Kind;
import dev.banyan.overlay.net.url.HttpUrl;
import dev.banyan.tree.config.Durations;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apache.hc.client5.http.ConnectTimeoutException;
import org.apache.hc.client5.http.RequestRetryStrategy;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.config.TlsConfig;
import org.apache.hc.client5.http.impl.IdleConnectionEvictor;
import org.apache.hc.client5.http.impl.auth.BasicCredentialsProvider;
import org.apache.hc.client5.http.impl.auth.BasicScheme;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManager;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.DefaultHostnameVerifier;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.TlsSocketStrategy;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.HttpResponse;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.NoHttpResponseException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.HttpRequestExecutor;
import org.apache.hc.core5.http.io.HttpClientConnection;
import org.apache.hc.core5.http.io.HttpResponseInformationCallback;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.net.URIAuthority;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/** Sends requests with a pooling Apache HttpClient. The caller handles redirects, cookies and most retries. */
final class ApacheTransport implements HttpTransport {
    /** Applies separately to each address of a host. */
    private static final Timeout CONNECT_TIMEOUT = Timeout.ofSeconds(10);

    private static final Timeout HANDSHAKE_TIMEOUT = Timeout.ofSeconds(30);
    /** Covers the attempts on all addresses of a host, the proxy tunnel and the TLS handshake. */
    private static final Duration TOTAL_CONNECT_TIMEOUT = Duration.ofMinutes(1);

    private static final TimeValue IDLE_MAX = TimeValue.ofSeconds(30);
    /** Exceeds the number of concurrent downloads, mirror requests and admin streams of a node together. */
    private static final int CONNECTIONS_MAX = 1024;

    private static final int HEADER_LINE_BYTES_MAX = 24 * 1024;
    private static final int HEADER_COUNT_MAX = 100;

    /** The current request. It is thread-local, because HttpClient's resolver has no other way to learn the route's addresses. */
    private static final class Exchange {
        final HttpUrl url;
        final Routes.Route route;
        /** The connection that carried the request; null if it was not sent, as when a proxy refuses the tunnel. */
        @Nullable
        HttpClientConnection connection;

        Exchange(HttpUrl url, Routes.Route route) {
            this.url = url;
            this.route = route;
        }

        /**
         * Returns the proxy or origin at this address. The result selects the client certificate and the trusted CAs;
         * those of the origin must not be used for a proxy.
         */
        HttpUrl tlsPeer(String host, int port) {
            return route.httpProxy()
                    .filter(proxy -> proxy.bareHost().equalsIgnoreCase(host) && proxy.port() == port)
                    .orElse(url);
        }

        Optional<Socket> socksSocket() {
            return route.socksProxy().map(proxy -> new SocksSocket(proxy, url));
        }
    }

    private static final ThreadLocal<Exchange> CURRENT_EXCHANGE = new ThreadLocal<>();

    private final CloseableHttpClient client;
    private final IdleConnectionEvictor evictor;

    ApacheTransport(HttpSettings settings, TlsFiles.Source tlsFiles) {
        this(settings, tlsFiles, () -> new Socket(Proxy.NO_PROXY));
    }

    ApacheTransport(HttpSettings settings, TlsFiles.Source tlsFiles, Supplier<Socket> sockets) {
        PoolingHttpClientConnectionManager pool = connectionPool(new OriginTrust(settings, tlsFiles), sockets);
        this.client = HttpClients.custom()
                .setConnectionManager(pool)
                .setRoutePlanner(new ProxyPlanner())
                // By default, any origin could ask for the passwords of the application's Authenticator.
                .setDefaultCredentialsProvider(new BasicCredentialsProvider())
                .setRequestExecutor(new ConnectionRecordingExecutor())
                .setRequestRetryStrategy(new StaleConnectionRetry())
                .disableRedirectHandling()
                .disableContentCompression()
                .disableCookieManagement()
                .disableAuthCaching()
                .build();
        // The client's own evictor runs only once a minute, and keeps a connection for as long as the server offers.
        this.evictor = new IdleConnectionEvictor(pool, IDLE_MAX);
        evictor.start();
    }

    private static PoolingHttpClientConnectionManager connectionPool(OriginTrust trust, Supplier<Socket> sockets) {
        // Use HttpClient's host name verifier, because the JDK's rejects names with an underscore.
        TlsSocketStrategy tls = (socket, host, port, attachment, context) -> new DefaultClientTlsStrategy(
                        trust.context(CURRENT_EXCHANGE.get().tlsPeer(host, port)),
                        HostnameVerificationPolicy.CLIENT,
                        new DefaultHostnameVerifier())
                .upgrade(socket, host, port, attachment, context);
        return PoolingHttpClientConnectionManagerBuilder.create()
                .setDetachedSocketFactory(
                        _ -> CURRENT_EXCHANGE.get().socksSocket().orElseGet(sockets))
                .setDnsResolver(new RouteAddressResolver())
                .setTlsSocketStrategy(tls)
                // Parallel attempts would connect on other threads, which have no current exchange.
                .setHappyEyeballsEnabled(false)
                .setConnectionFactory(ManagedHttpClientConnectionFactory.builder()
                        .http1Config(Http1Config.custom()
                                .setMaxLineLength(HEADER_LINE_BYTES_MAX)
                                .setMaxHeaderCount(HEADER_COUNT_MAX)
                                .build())
                        .build())
                .setMaxConnTotal(CONNECTIONS_MAX)
                .setMaxConnPerRoute(CONNECTIONS_MAX)
                .setDefaultConnectionConfig(ConnectionConfig.custom()
                        .setConnectTimeout(CONNECT_TIMEOUT)
                        .build())
                .setDefaultTlsConfig(TlsConfig.custom()
                        .setHandshakeTimeout(HANDSHAKE_TIMEOUT)
                        .build())
                .build();
    }

    @Override
    public Response send(
            String method,
            HttpUrl url,
            Map<String, String> headers,
            Optional<byte[]> body,
            Routes.Route route,
            Duration timeout)
            throws OriginException {
        HttpUriRequestBase request = new HttpUriRequestBase(method, URI.create("/"));
        body.ifPresent(bytes -> request.setEntity(new ByteArrayEntity(bytes, null)));
        request.setScheme(url.scheme());
        request.setAuthority(new URIAuthority(url.bareHost(), url.authority().equals(url.host()) ? -1 : url.port()));
        request.setPath(url.target());
        headers.forEach(request::setHeader);
        request.setConfig(RequestConfig.custom()
                .setResponseTimeout(Timeout.of(timeout))
                .setProtocolUpgradeEnabled(false)
                .build());
        Exchange exchange = new Exchange(url, route);
        CURRENT_EXCHANGE.set(exchange);
        // The response timeout applies to each read, so add an overall deadline against slowly sent headers.
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        var _ = answered.orTimeout(timeout.plus(TOTAL_CONNECT_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> request.cancel());
        try {
            HttpClientContext context = context(route);
            ClassicHttpResponse response = client.executeOpen(host(url), request, context);
            HttpClientConnection connection = exchange.connection;
            if (connection == null
                    || (route.httpProxy().isPresent()
                            && response.getCode() == HttpStatus.SC_PROXY_AUTHENTICATION_REQUIRED)) {
                request.cancel();
                throw refusedByProxy(url, route, response.getCode());
            }
            Map<String, List<String>> responseHeaders = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (Header header : response.getHeaders()) {
                responseHeaders
                        .computeIfAbsent(header.getName(), _ -> new ArrayList<>())
                        .add(header.getValue() == null ? "" : header.getValue());
            }
            OriginTrust.restrictCachingIfClientCertified(context.getSSLSession(), responseHeaders);
            return new Response(
                    response.getCode(),
                    responseHeaders,
                    new ResponseBody(url, request, response.getEntity(), connection));
        } catch (OriginException e) {
            throw e;
        } catch (IOException e) {
            throw toOriginException(url, route, timeout, e);
        } catch (IllegalStateException e) {
            throw OriginException.permanent(url + " cannot be downloaded: " + e.getMessage(), e);
        } finally {
            answered.complete(true);
            CURRENT_EXCHANGE.remove();
        }
    }

    private static HttpHost host(HttpUrl url) {
        return new HttpHost(url.scheme(), url.bareHost(), url.port());
    }

    private static HttpClientContext context(Routes.Route route) {
        HttpClientContext context = HttpClientContext.create();
        // A pooled connection to a private address must not serve a request whose host resolved to a public one.
        // The user token ensures this, because the pool reuses a connection only for requests with the same token.
        context.setUserToken(route.addresses().stream().anyMatch(Routes::isPrivate));
        route.httpProxy()
                .ifPresent(proxy -> proxy.credentials().ifPresent(credentials -> {
                    String[] parts = credentials.split(":", 2);
                    BasicCredentialsProvider provider = new BasicCredentialsProvider();
                    UsernamePasswordCredentials login =
                            new UsernamePasswordCredentials(parts[0], parts[1].toCharArray());
                    provider.setCredentials(new AuthScope(host(proxy)), login);
                    // Authenticate preemptively, because some proxies refuse a request instead of challenging it.
                    BasicScheme basic = new BasicScheme();
                    basic.initPreemptive(login);
                    context.resetAuthExchange(host(proxy), basic);
                    context.setCredentialsProvider(provider);
                }));
        return context;
    }

    private static OriginException refusedByProxy(HttpUrl url, Routes.Route route, int status) {
        return new OriginException(
                status >= HttpStatus.SC_SERVER_ERROR ? Kind.UNREACHABLE : Kind.PERMANENT,
                url + " cannot be downloaded: the proxy "
                        + route.proxy().map(HttpUrl::authority).orElse("")
                        + " responded with status " + status
                        + (status == HttpStatus.SC_PROXY_AUTHENTICATION_REQUIRED
                                ? "; add the user and password to banyan.origin.proxy or https_proxy"
                                : "; check its rules, or add the host to banyan.origin.no-proxy"));
    }

    private static OriginException toOriginException(
            HttpUrl url, Routes.Route route, Duration timeout, IOException failure) {
        if (failure instanceof SSLPeerUnverifiedException) {
            return OriginException.permanent(
                    "the certificate of " + url.authority() + " is not valid for that name: " + failure.getMessage(),
                    failure);
        }
        if (hasCause(failure, CertificateExpiredException.class)
                || hasCause(failure, CertificateNotYetValidException.class)) {
            return OriginException.permanent(
                    "the certificate of " + url.authority()
                            + " has expired or is not valid yet; renew it, or check this" + " machine's clock",
                    failure);
        }
        if (hasCause(failure, CertificateException.class)) {
            return OriginException.permanent(
                    "the certificate of " + url.authority() + " is not trusted; add its CA to the PEM file that"
                            + " banyan.origin.ca-file or SSL_CERT_FILE names",
                    failure);
        }
        // The JDK has no exception type for a peer that answers the TLS hello in plain text.
        if (failure instanceof SSLException
                && !(failure instanceof SSLHandshakeException)
                && String.valueOf(failure.getMessage()).contains("nrecognized SSL message")) {
            return new OriginException(
                    Kind.PLAIN_HTTP,
                    url.authority() + " does not support TLS; if that is intended, use http://",
                    failure);
        }
        Optional<String> via = route.proxy().map(proxy -> " through the proxy " + proxy.authority());
        if (failure instanceof ConnectTimeoutException) {
            return new OriginException(
                    Kind.UNREACHABLE,
                    url + " cannot be reached" + via.orElse("") + ": the connection timed out"
                            + (via.isPresent() ? "" : "; if this network needs a proxy, set banyan.origin.proxy"),
                    failure);
        }
        if (failure instanceof InterruptedIOException) {
            return new OriginException(
                    Kind.TIMEOUT,
                    url + " did not respond in time" + via.orElse("") + " (banyan.origin.first-byte-timeout is "
                            + Durations.format(timeout) + ")",
                    failure);
        }
        return OriginException.disconnected(url, failure);
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        Throwable cause = failure.getCause();
        return cause != null && (type.isInstance(cause) || hasCause(cause, type));
    }

    @Override
    public void close() {
        evictor.shutdown();
        client.close(CloseMode.IMMEDIATE);
    }

    private static final class RouteAddressResolver extends SystemDefaultDnsResolver {
        @Override
        public InetAddress[] resolve(String host) throws UnknownHostException {
            return CURRENT_EXCHANGE.get().route.addresses().toArray(InetAddress[]::new);
        }
    }

    private static final class ProxyPlanner extends DefaultRoutePlanner {
        ProxyPlanner() {
            super(null);
        }

        @Override
        protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) {
            return CURRENT_EXCHANGE
                    .get()
                    .route
                    .httpProxy()
                    .map(ApacheTransport::host)
                    .orElse(null);
        }
    }

    private static final class ConnectionRecordingExecutor extends HttpRequestExecutor {
        @Override
        public ClassicHttpResponse execute(
                ClassicHttpRequest request,
                HttpClientConnection connection,
                @Nullable HttpResponseInformationCallback information,
                HttpContext context)
                throws IOException, HttpException {
            if (!request.getMethod().equals("CONNECT")) {
                CURRENT_EXCHANGE.get().connection = connection;
            }
            return super.execute(request, connection, information, context);
        }
    }

    /** Repeats a request once if the server had closed the pooled connection. */
    private static final class StaleConnectionRetry implements RequestRetryStrategy {
        @Override
        public Optional<TimeValue> retryRequest(
                HttpRequest request, IOException failure, int attempt, HttpContext context) {
            boolean wasClosed = failure instanceof NoHttpResponseException || failure instanceof SocketException;
            return attempt == 1 && wasClosed && CURRENT_EXCHANGE.get().connection != null
                    ? Optional.of(TimeValue.ZERO_MILLISECONDS)
                    : Optional.empty();
        }

        @Override
        public Optional<TimeValue> retryRequest(
                HttpRequest request, HttpResponse response, int attempt, HttpContext context) {
            return Optional.empty();
        }
    }
}
