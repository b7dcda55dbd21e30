package dev.banyan.overlay.files.fetch.origin;

import dev.banyan.overlay.files.fetch.origin.OriginException.Kind;
import dev.banyan.overlay.net.proxy.ProxyUrls;
import dev.banyan.overlay.net.url.HttpUrl;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;

/**
 * A connection through a SOCKS5 proxy (RFC 1928 and RFC 1929). The proxy resolves the target's host name. The JDK's
 * client is not used: it takes its password only from the JVM-wide authenticator, which belongs to the application.
 */
final class SocksSocket extends Socket {
    static final String SCHEME = ProxyUrls.SOCKS_SCHEME;

    private static final int VERSION = 5;
    private static final int AUTH_NONE = 0;
    private static final int AUTH_PASSWORD = 2;
    private static final int PASSWORD_VERSION = 1;
    private static final int COMMAND_CONNECT = 1;
    private static final int ADDRESS_IPV4 = 1;
    private static final int ADDRESS_DOMAIN = 3;
    private static final int ADDRESS_IPV6 = 4;
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;
    private static final int FIELD_BYTES_MAX = 255;
    private static final int REPLY_NOT_ALLOWED = 2;

    private final HttpUrl proxy;
    private final HttpUrl target;

    SocksSocket(HttpUrl proxy, HttpUrl target) {
        super(Proxy.NO_PROXY);
        this.proxy = proxy;
        this.target = target;
    }

    /** Connects to the target. The endpoint gives the proxy's IP address; the port comes from the proxy's URL. */
    @Override
    public void connect(SocketAddress endpoint, int timeoutMillis) throws IOException {
        int readTimeoutMillis = getSoTimeout();
        try {
            super.connect(
                    new InetSocketAddress(((InetSocketAddress) endpoint).getAddress(), proxy.port()), timeoutMillis);
            setSoTimeout(timeoutMillis);
            DataInputStream in = new DataInputStream(getInputStream());
            authenticate(in);
            requestConnection();
            readReply(in);
        } catch (OriginException | SocketTimeoutException e) {
            throw e;
        } catch (IOException e) {
            throw failure(
                    Kind.UNREACHABLE,
                    "failed: " + Objects.requireNonNullElse(e.getMessage(), "it closed the connection"));
        }
        setSoTimeout(readTimeoutMillis);
    }

    private void authenticate(DataInputStream in) throws IOException {
        Optional<String> login = proxy.credentials();
        getOutputStream()
                .write(
                        login.isPresent()
                                ? new byte[] {VERSION, 2, AUTH_NONE, AUTH_PASSWORD}
                                : new byte[] {VERSION, 1, AUTH_NONE});
        if (in.readUnsignedByte() != VERSION) {
            throw failure(Kind.PERMANENT, "does not support SOCKS5; check banyan.origin.proxy or https_proxy");
        }
        int method = in.readUnsignedByte();
        if (method != AUTH_NONE && !(method == AUTH_PASSWORD && login.isPresent() && logIn(in, login.get()))) {
            throw failure(
                    Kind.PERMANENT, "denied access; check the user and password in banyan.origin.proxy or https_proxy");
        }
    }

    private boolean logIn(DataInputStream in, String login) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        message.write(PASSWORD_VERSION);
        for (String field : login.split(":", 2)) {
            writeField(message, field);
        }
        message.writeTo(getOutputStream());
        in.skipNBytes(1);
        return in.readUnsignedByte() == 0;
    }

    private void requestConnection() throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        message.writeBytes(new byte[] {VERSION, COMMAND_CONNECT, 0});
        if (target.hasLiteralHost()) {
            byte[] address = Routes.Resolver.SYSTEM
                    .addresses(target.bareHost())
                    .getFirst()
                    .getAddress();
            message.write(address.length == IPV4_BYTES ? ADDRESS_IPV4 : ADDRESS_IPV6);
            message.writeBytes(address);
        } else {
            message.write(ADDRESS_DOMAIN);
            writeField(message, target.host());
        }
        new DataOutputStream(message).writeShort(target.port());
        message.writeTo(getOutputStream());
    }

    private void readReply(DataInputStream in) throws IOException {
        in.skipNBytes(1);
        int reply = in.readUnsignedByte();
        if (reply == REPLY_NOT_ALLOWED) {
            throw failure(
                    Kind.PERMANENT,
                    "forbids the connection; check its rules, or add the host to banyan.origin.no-proxy");
        }
        if (reply != 0) {
            throw failure(Kind.UNREACHABLE, "cannot reach the host (reply " + reply + ")");
        }
        in.skipNBytes(1);
        long addressBytes = switch (in.readUnsignedByte()) {
            case ADDRESS_IPV4 -> IPV4_BYTES;
            case ADDRESS_IPV6 -> IPV6_BYTES;
            case ADDRESS_DOMAIN -> in.readUnsignedByte();
            default -> throw failure(Kind.PERMANENT, "sent a malformed reply");
        };
        in.skipNBytes(addressBytes + Short.BYTES);
    }

    private void writeField(ByteArrayOutputStream message, String text) throws OriginException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > FIELD_BYTES_MAX) {
            throw failure(Kind.PERMANENT, "accepts no host, user or password above " + FIELD_BYTES_MAX + " bytes");
        }
        message.write(bytes.length);
        message.writeBytes(bytes);
    }

    private OriginException failure(Kind kind, String problem) {
        return new OriginException(
                kind, target + " cannot be downloaded: the SOCKS proxy " + proxy.authority() + " " + problem);
    }
}
