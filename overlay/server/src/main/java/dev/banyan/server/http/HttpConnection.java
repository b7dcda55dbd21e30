package dev.banyan.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes one connection's requests to the workers one at a time, and enforces timeouts. Runs on the event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    /** The most requests that may wait behind the current one. Must exceed apt's pipeline depth, which is 10. */
    private static final int PIPELINED_MAX = 32;
    /** The first byte of a TLS handshake record; no HTTP method starts with it. */
    private static final byte TLS_HANDSHAKE = 0x16;

    private final Channel channel;
    private final HttpLimits limits;
    private final ConnectionLimit connections;
    private final Workers workers;
    private final HttpHandler handler;
    private final RequestBodies bodies;
    private final Queue<HttpExchange> pipelined = new ArrayDeque<>();

    /** The request whose end has not arrived yet. */
    private @Nullable HttpRequest incoming;
    /** The task for the current request; null between requests. */
    private @Nullable Runnable task;

    private @Nullable Future<?> closeTimer;
    /** Whether no byte has arrived since the last response. */
    private boolean isIdle;

    HttpConnection(
            Channel channel,
            HttpLimits limits,
            ConnectionLimit connections,
            Workers workers,
            HttpHandler handler,
            RequestBodies bodies) {
        this.channel = channel;
        this.limits = limits;
        this.connections = connections;
        this.workers = workers;
        this.handler = handler;
        this.bodies = bodies;
    }

    /** Sets up the pipeline of an accepted connection. */
    void install() {
        HttpDecoderConfig sizes = new HttpDecoderConfig()
                .setMaxInitialLineLength(limits.headerBytesMax())
                .setMaxHeaderSize(limits.headerBytesMax());
        channel.pipeline().addLast(new RawByteObserver(), new HttpServerCodec(sizes), this);
    }

    /** Rejects TLS, and starts the request timeout. Precedes the decoder, which reports nothing until a request's header is complete. */
    private final class RawByteObserver extends ChannelInboundHandlerAdapter {
        private boolean isFirstRead = true;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            // Clients that allow an insecure server try TLS first, and containerd falls back to plain HTTP only
            // if the handshake is answered with an HTTP response.
            if (isFirstRead && bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
                bytes.release();
                context.writeAndFlush(ByteBufUtil.writeAscii(context.alloc(), "HTTP/1.1 400 Bad Request\r\n\r\n"))
                        .addListener(_ -> channel.close());
                return;
            }
            isFirstRead = false;
            if (isIdle) {
                isIdle = false;
                closeAfter(limits.requestTimeout());
            }
            context.fireChannelRead(bytes);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        closeAfter(limits.requestTimeout());
        connections.onOpened(channel);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelCloseTimer();
        if (task != null) {
            workers.remove(task);
        }
        bodies.close();
        connections.onClosed(channel);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException)) {
            LOG.warn("closing the HTTP connection from {}", channel.remoteAddress(), cause);
        }
        channel.close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (message instanceof HttpRequest request) {
            incoming = request;
            bodies.begin(request.decoderResult().isFailure() ? 0 : HttpUtil.getContentLength(request, 0L));
        }
        if (message instanceof HttpContent part) {
            bodies.append(part.content());
        }
        HttpRequest request = incoming;
        boolean isMalformed = message.decoderResult().isFailure();
        // A body that is too large is refused at once, and its rest is discarded until the request timeout.
        if (request == null || !(isMalformed || bodies.hasOverflowed() || message instanceof LastHttpContent)) {
            return;
        }
        incoming = null;
        request.setDecoderResult(message.decoderResult());
        HttpExchange exchange = new HttpExchange(
                channel,
                request,
                bodies.take(),
                limits.writeTimeout(),
                () -> workers.hasWaiting() || connections.isFull());
        if (task == null) {
            dispatch(exchange);
        } else if (pipelined.size() < PIPELINED_MAX) {
            pipelined.add(exchange);
        } else {
            channel.close();
        }
    }

    private void dispatch(HttpExchange exchange) {
        if (!channel.isActive()) {
            return;
        }
        cancelCloseTimer();
        connections.markBusy(channel);
        Runnable next = () -> run(exchange);
        task = next;
        workers.execute(next);
    }

    /** Calls the handler, on a worker thread. */
    private void run(HttpExchange exchange) {
        boolean isComplete = false;
        try {
            if (!exchange.rejectIfMalformed()) {
                handler.handle(exchange);
            }
            exchange.finishResponse();
            isComplete = true;
        } catch (IOException e) {
            LOG.debug("aborting the response to {}", channel.remoteAddress(), e);
        } catch (RuntimeException e) {
            LOG.error("the HTTP handler failed for {}", channel.remoteAddress(), e);
        } finally {
            endOnEventLoop(exchange, isComplete);
        }
    }

    /** Passes the ended exchange from its worker thread back to the event loop. */
    private void endOnEventLoop(HttpExchange exchange, boolean isComplete) {
        try {
            channel.eventLoop().execute(() -> {
                bodies.release(exchange.requestBody().length);
                exchange.end(isComplete);
                dispatchNextOrIdle();
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("the server has closed, and the connection with it", e);
        }
    }

    private void dispatchNextOrIdle() {
        task = null;
        HttpExchange next = pipelined.poll();
        if (next != null) {
            dispatch(next);
        } else if (channel.isActive()) {
            isIdle = true;
            closeAfter(limits.idleTimeout());
            connections.markIdle(channel);
        }
    }

    private void closeAfter(Duration timeout) {
        cancelCloseTimer();
        closeTimer = channel.eventLoop().schedule(() -> channel.close(), timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void cancelCloseTimer() {
        if (closeTimer != null) {
            closeTimer.cancel(false);
            closeTimer = null;
        }
    }
}
