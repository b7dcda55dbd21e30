package dev.banyan.overlay.net.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.Errors.NativeIoException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import org.junit.jupiter.api.Test;

class SocketErrorsTest {
    /** Of Linux: no free local port. */
    private static final int ADDRESS_NOT_AVAILABLE = -99;

    @Test
    void numbersTellAnEndByThePeer() {
        assumeTrue(Epoll.isAvailable());
        assertThat(SocketErrors.isEndByPeer(new NativeIoException("read", Errors.ERRNO_ECONNRESET_NEGATIVE)))
                .isTrue();
        assertThat(SocketErrors.isEndByPeer(new NativeIoException("write", Errors.ERRNO_EPIPE_NEGATIVE)))
                .isTrue();
        // The text of this one says "reset", as that of another language may by chance.
        assertThat(SocketErrors.isEndByPeer(new NativeIoException("reset", Errors.ERROR_EHOSTUNREACH_NEGATIVE)))
                .isFalse();
    }

    @Test
    void theJdkTellsItInWords() {
        assertThat(SocketErrors.isEndByPeer(new SocketException("Connection reset")))
                .isTrue();
        assertThat(SocketErrors.isEndByPeer(new IOException("Broken pipe"))).isTrue();
        assertThat(SocketErrors.isEndByPeer(new IOException("No route to host")))
                .isFalse();
        assertThat(SocketErrors.isEndByPeer(new IOException())).isFalse();
    }

    @Test
    void onlyARefusalMeansThatNobodyListens() {
        assertThat(SocketErrors.isRefusal(new ConnectException("Connection refused")))
                .isTrue();
        assertThat(SocketErrors.isRefusal(new ConnectTimeoutException("late"))).isFalse();
        assertThat(SocketErrors.isRefusal(new NoRouteToHostException("No route to host")))
                .isFalse();
    }

    @Test
    void nettysOwnTransportMakesTheSameExceptionOfOtherErrors() {
        assumeTrue(Epoll.isAvailable());
        assertThat(SocketErrors.isRefusal(connecting(Errors.ERROR_ECONNREFUSED_NEGATIVE)))
                .isTrue();
        Throwable noPort = connecting(ADDRESS_NOT_AVAILABLE);
        assertThat(noPort).isInstanceOf(ConnectException.class);
        assertThat(SocketErrors.isRefusal(noPort)).isFalse();
    }

    private static Throwable connecting(int number) {
        return catchThrowable(() -> Errors.handleConnectErrno("connect", number));
    }
}
