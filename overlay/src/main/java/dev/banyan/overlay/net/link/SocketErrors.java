package dev.banyan.overlay.net.link;

import com.fasterxml.jackson.databind.util.ClassUtil;
import io.netty.channel.ChannelException;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.Errors.NativeIoException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;

/** Classifies socket errors, by error number where available, because their messages depend on the system's locale. */
final class SocketErrors {
    /** The text that Netty's native transport puts between the name of the system call and the system's message. */
    private static final String NATIVE_ERROR_MARKER = "(..) failed";

    private SocketErrors() {}

    /** Whether the peer's kernel ended the connection because its process closed the socket or exited. */
    static boolean isEndByPeer(IOException cause) {
        if (cause instanceof NativeIoException nativeError) {
            return nativeError.expectedErr() == Errors.ERRNO_ECONNRESET_NEGATIVE
                    || nativeError.expectedErr() == Errors.ERRNO_EPIPE_NEGATIVE;
        }
        // The JDK uses a fixed message for a reset during a read, and the system's message for other errors.
        String text = String.valueOf(cause.getMessage());
        return text.contains("reset") || text.contains("Broken pipe");
    }

    /**
     * Whether the peer's host refused the connection because no process listens on the port. If the error does not come
     * from Netty's native transport, it has no error number, and every {@link ConnectException} other than a {@link
     * ConnectTimeoutException} counts as a refusal.
     */
    static boolean isRefusal(Throwable cause) {
        if (!(cause instanceof ConnectException) || cause instanceof ConnectTimeoutException) {
            return false;
        }
        String text = String.valueOf(cause.getMessage());
        // Netty throws ConnectException for almost all errors, such as exhausted local ports, and exposes the error
        // number only in the message.
        return !text.contains(NATIVE_ERROR_MARKER)
                || text.contains(Errors.newIOException("", Errors.ERROR_ECONNREFUSED_NEGATIVE)
                        .getMessage());
    }

    /**
     * Returns a message for the error. Netty's native transport reports an unreachable host without a message, and
     * wraps a failure to create a socket in a {@link ChannelException}.
     */
    static String describe(Throwable cause) {
        if (cause instanceof ChannelException) {
            return String.valueOf(ClassUtil.getRootCause(cause).getMessage());
        }
        return cause instanceof NoRouteToHostException ? "no route to host" : String.valueOf(cause.getMessage());
    }
}
