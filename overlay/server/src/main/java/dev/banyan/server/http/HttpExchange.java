package dev.banyan.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** One request to an {@link HttpServer} and its response, written to a Netty channel. See {@link Exchange} for threading. */
public final class HttpExchange implements Exchange {
    /** The length of a body that is not known in advance. */
    public static final long UNKNOWN_LENGTH = -1;

    /** The size limit of a request body. */
    public static final int BODY_BYTES_MAX = 4 << 20;

    /** Clients send these unescaped, but {@link URI} rejects or misreads them. The same holds for [ ] in the path. */
    private static final Pattern CHARS_TO_ESCAPE = Pattern.compile("[\"<>\\\\^`{|}\\x80-\\xff]");

    /** A timed-out write is aborted only if the server is out of workers or connections, checked at this interval. */
    private static final Duration SERVER_FULL_CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final AttributeKey<OptionalInt> CLIENT_UID = AttributeKey.valueOf(HttpExchange.class, "uid");

    private final Channel channel;
    private final HttpRequest request;
    private final Optional<byte[]> requestBody;
    private final Duration writeTimeout;
    private final BooleanSupplier isServerFull;
    private final HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    private final CompletableFuture<Void> disconnected = new CompletableFuture<>();
    private final ChannelFutureListener onClose = _ -> disconnected.complete(null);

    private URI uri = URI.create("/");
    private boolean keepAlive;
    private boolean isCommitted;
    private boolean hasBody;
    private boolean isCloseDelimited;
    private long remainingBytes;

    /** The latest write; at most one is in progress. */
    private ChannelFuture lastWrite;

    HttpExchange(
            Channel channel,
            HttpRequest request,
            Optional<byte[]> requestBody,
            Duration writeTimeout,
            BooleanSupplier isServerFull) {
        this.channel = channel;
        this.lastWrite = channel.newSucceededFuture();
        this.request = request;
        this.requestBody = requestBody;
        this.writeTimeout = writeTimeout;
        this.isServerFull = isServerFull;
        this.keepAlive = HttpUtil.isKeepAlive(request) && isHttp11();
        channel.closeFuture().addListener(onClose);
    }

    public String method() {
        return request.method().name();
    }

    @Override
    public boolean isHead() {
        return request.method().equals(HttpMethod.HEAD);
    }

    @Override
    public URI uri() {
        return uri;
    }

    @Override
    public Optional<String> header(String name) {
        return Optional.ofNullable(request.headers().get(name));
    }

    /** The user ID of the client; empty unless it runs on this machine under Linux. The first call for a connection blocks. */
    public OptionalInt clientUid() {
        Attribute<OptionalInt> known = channel.attr(CLIENT_UID);
        if (known.get() == null) {
            known.set(
                    channel.remoteAddress() instanceof InetSocketAddress client
                                    && channel.localAddress() instanceof InetSocketAddress server
                            ? SocketOwners.uid(client, server)
                            : OptionalInt.empty());
        }
        return known.get();
    }

    /** All request header fields with this name, in order. */
    public List<String> headers(String name) {
        return request.headers().getAll(name);
    }

    public byte[] requestBody() {
        return requestBody.orElse(new byte[0]);
    }

    public Set<String> headerNames() {
        return request.headers().names();
    }

    @Override
    public HttpHeaders responseHeaders() {
        return response.headers();
    }

    /** Completes, on the event loop, if the connection closes before the response is complete. */
    public CompletionStage<Void> disconnected() {
        return disconnected;
    }

    @Override
    public boolean isCommitted() {
        return isCommitted;
    }

    /**
     * Sends the status and the header.
     *
     * @param bodyBytes the length of the body (for HEAD: of the body of a GET), or {@link #UNKNOWN_LENGTH}
     * @throws IOException if the client has disconnected
     */
    @Override
    public void respond(int status, long bodyBytes) throws IOException {
        commit(status, bodyBytes);
        send(response);
    }

    /** As {@link #respond(int, long)} and then {@link #write}, with one write to the socket. */
    @SuppressWarnings("FutureReturnValueIgnored") // if writing the header fails, writing the body fails too
    public void respond(int status, long bodyBytes, byte[] firstPart, int length) throws IOException {
        commit(status, bodyBytes);
        if (hasBody && length > 0) {
            channel.write(response);
            write(firstPart, length);
        } else {
            send(response);
        }
    }

    private void commit(int status, long bodyBytes) {
        if (isCommitted) {
            throw new IllegalStateException("the status has already been sent");
        }
        isCommitted = true;
        hasBody = !isHead()
                && status != HttpResponseStatus.NO_CONTENT.code()
                && status != HttpResponseStatus.NOT_MODIFIED.code();
        remainingBytes = hasBody ? bodyBytes : 0;
        response.setStatus(HttpResponseStatus.valueOf(status));
        if (bodyBytes != UNKNOWN_LENGTH) {
            HttpUtil.setContentLength(response, bodyBytes);
        } else if (hasBody && isHttp11()) {
            HttpUtil.setTransferEncodingChunked(response, true);
        } else {
            isCloseDelimited = hasBody;
        }
        if (!keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, "close");
        }
    }

    @Override
    public void respond(int status, byte[] body) throws IOException {
        respond(status, body.length, body, body.length);
    }

    /**
     * @throws IOException if the client has disconnected or stopped reading, or the body exceeds its announced length
     */
    @Override
    public void write(byte[] bytes, int length) throws IOException {
        if (!isCommitted) {
            throw new IllegalStateException("the status has not been sent");
        }
        if (!hasBody || length == 0) {
            return;
        }
        if (remainingBytes != UNKNOWN_LENGTH) {
            if (length > remainingBytes) {
                throw new IOException("the body is longer than announced");
            }
            remainingBytes -= length;
        }
        awaitWritable();
        // Netty would copy the bytes anyway. Copying them now lets the handler refill its array during the write.
        lastWrite = channel.writeAndFlush(
                new DefaultHttpContent(channel.alloc().ioBuffer(length).writeBytes(bytes, 0, length)));
    }

    /** Returns an unbuffered stream that calls {@link #write}. Closing it has no effect. */
    public OutputStream responseBody() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                HttpExchange.this.write(
                        offset == 0 ? bytes : Arrays.copyOfRange(bytes, offset, offset + length), length);
            }
        };
    }

    private void send(HttpObject part) throws IOException {
        awaitWritable();
        lastWrite = channel.writeAndFlush(part);
        awaitWritten();
    }

    private void awaitWritable() throws IOException {
        awaitWritten();
        if (!channel.isActive()) {
            throw new IOException("the client has disconnected");
        }
    }

    private void awaitWritten() throws IOException {
        Duration wait = writeTimeout;
        while (!lastWrite.awaitUninterruptibly(wait.toMillis())) {
            if (isServerFull.getAsBoolean()) {
                throw new IOException(
                        "the client has not read for " + writeTimeout.toSeconds() + " s, and others are waiting");
            }
            wait = SERVER_FULL_CHECK_INTERVAL;
        }
        if (!lastWrite.isSuccess()) {
            throw new IOException("the client has disconnected", lastWrite.cause());
        }
    }

    private boolean isHttp11() {
        return request.protocolVersion().equals(HttpVersion.HTTP_1_1);
    }

    /** Parses the request target. If the request is invalid, responds with an error and returns true. */
    boolean rejectIfMalformed() throws IOException {
        Throwable fault = request.decoderResult().cause();
        if (fault == null && requestBody.isEmpty()) {
            // A client that waits for permission will not send the body that the decoder expects.
            keepAlive &= !HttpUtil.is100ContinueExpected(request);
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, "text/plain");
            String text = "the request body exceeds " + BODY_BYTES_MAX + " bytes or this port's free buffers\n";
            respond(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE.code(), text.getBytes(StandardCharsets.US_ASCII));
            return true;
        }
        if (fault == null && parseTarget()) {
            return false;
        }
        HttpResponseStatus status = HttpResponseStatus.BAD_REQUEST;
        if (fault instanceof TooLongHttpHeaderException) {
            status = HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE;
        } else if (fault instanceof TooLongHttpLineException) {
            status = HttpResponseStatus.REQUEST_URI_TOO_LONG;
        }
        keepAlive = false;
        respond(status.code(), 0);
        return true;
    }

    private boolean parseTarget() {
        try {
            String[] parts = request.uri().split("\\?", 2);
            parts[0] = parts[0].replace("[", "%5B").replace("]", "%5D");
            uri = new URI(CHARS_TO_ESCAPE
                    .matcher(String.join("?", parts))
                    .replaceAll(found -> "%%%02X".formatted((int) found.group().charAt(0))));
            return !uri.isOpaque();
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /**
     * Completes the response.
     *
     * @throws IOException if the body is shorter than announced
     */
    void finishResponse() throws IOException {
        if (!isCommitted) {
            throw new IllegalStateException("the handler sent no response");
        }
        awaitWritten();
        if (remainingBytes > 0) {
            throw new IOException("the body is " + remainingBytes + " bytes shorter than announced");
        }
        if (remainingBytes == UNKNOWN_LENGTH) {
            send(LastHttpContent.EMPTY_LAST_CONTENT);
        }
    }

    /** Closes the connection unless it can carry another request. On the event loop, after the handler has returned. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
    void end(boolean isComplete) {
        channel.closeFuture().removeListener(onClose);
        if (isComplete && remainingBytes == 0) {
            // Netty's encoder needs the end marker. It adds no bytes here, so finishResponse() has not sent it.
            channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT);
        }
        if (!isComplete && isCloseDelimited && channel.isActive()) {
            // An orderly close would mark the body as complete; a reset does not.
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
        }
        if (!isComplete || !keepAlive) {
            channel.close();
        }
    }
}
