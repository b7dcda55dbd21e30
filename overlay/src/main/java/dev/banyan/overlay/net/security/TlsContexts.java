package dev.banyan.overlay.net.security;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;

/** The contexts of one TLS implementation, for accepted connections (server side) and dialled ones (client side). */
record TlsContexts(SslContext accepting, SslContext dialling) {
    SslHandler newServerHandler(ByteBufAllocator allocator) {
        return withoutTimeout(accepting.newHandler(allocator));
    }

    SslHandler newClientHandler(ByteBufAllocator allocator) {
        return withoutTimeout(dialling.newHandler(allocator));
    }

    /** Disables Netty's handshake timeout, because the connection's own timeout covers the TLS handshake. */
    private static SslHandler withoutTimeout(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    void release() {
        ReferenceCountUtil.release(accepting);
        ReferenceCountUtil.release(dialling);
    }
}
