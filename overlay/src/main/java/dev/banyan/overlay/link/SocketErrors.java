package dev.banyan.overlay.link;

import com.fasterxml.jackson.databind.util.ClassUtil;
import io.netty.channel.ChannelException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.Errors.NativeIoException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;

/** What failures of sockets say of the peer. Their texts are in the language of the system, so numbers decide where there are such. */
final class SocketErrors {
    /** What Netty's own transport writes between the name of the call and what the system says. */
    private static final String NATIVE = "(..) failed";

    private SocketErrors() {}

    /** Whether the peer's system has ended the connection because its process did. */
    static boolean isEndByPeer(IOException cause) {
        if (cause instanceof NativeIoException numbered) {
            return numbered.expectedErr() == Errors.ERRNO_ECONNRESET_NEGATIVE
                    || numbered.expectedErr() == Errors.ERRNO_EPIPE_NEGATIVE;
        }
        // The JDK has its own words for a reset that it reads, and none of its own for the rest.
        String text = String.valueOf(cause.getMessage());
        return text.contains("reset") || text.contains("Broken pipe");
    }

    /** Whether the peer's system answered that nobody listens there. */
    static boolean isRefusal(Throwable cause) {
        if (!(cause instanceof ConnectException) || cause instanceof ConnectTimeoutException) {
            return false;
        }
        String text = String.valueOf(cause.getMessage());
        // Netty makes this exception of almost all errors, such as a lack of local ports, and does not show the number
        // but in its text.
        return !text.contains(NATIVE)
                || text.contains(Errors.newIOException("", Errors.ERROR_ECONNREFUSED_NEGATIVE)
                        .getMessage());
    }

    /** Netty's native transport reports an unreachable host without a message, and wraps the reason why no socket could be created. */
    static String describe(Throwable cause) {
        if (cause instanceof ChannelException) {
            return String.valueOf(ClassUtil.getRootCause(cause).getMessage());
        }
        return cause instanceof NoRouteToHostException ? "no route to host" : String.valueOf(cause.getMessage());
    }
}
