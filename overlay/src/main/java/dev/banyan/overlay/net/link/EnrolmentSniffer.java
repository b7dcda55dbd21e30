package dev.banyan.overlay.net.link;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Reads an accepted connection's TLS server name, runs a callback if the name selects enrolment, and removes itself. */
final class EnrolmentSniffer extends AbstractSniHandler<Boolean> {
    private static final int CLIENT_HELLO_BYTES_MAX = 16_384;

    private final Runnable onEnrolment;

    EnrolmentSniffer(Runnable onEnrolment) {
        // 0 disables Netty's timeout, because the connection has its own handshake timeout.
        super(CLIENT_HELLO_BYTES_MAX, 0);
        this.onEnrolment = onEnrolment;
    }

    @Override
    protected Future<Boolean> lookup(ChannelHandlerContext context, @Nullable String serverName) {
        return context.executor().newSucceededFuture(EnrolmentPort.SERVER_NAME.equals(serverName));
    }

    @Override
    protected void onLookupComplete(
            ChannelHandlerContext context, @Nullable String serverName, Future<Boolean> isEnrolment) {
        if (isEnrolment.isSuccess() && isEnrolment.getNow()) {
            onEnrolment.run();
        }
        context.pipeline().remove(this);
    }
}
