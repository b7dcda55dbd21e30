package dev.banyan.server.admin.routes;

import dev.banyan.server.access.Authenticator;
import dev.banyan.server.access.Caller;
import dev.banyan.server.access.UnauthenticatedException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Aborts a connection of the remote port when its caller's credentials expire or lose their grant. Thread-safe. */
final class RemoteConnections {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final ActorSystem<?> system;
    private final Authenticator authenticator;
    private final Map<InetSocketAddress, Connection> openConnections = new ConcurrentHashMap<>();

    RemoteConnections(ActorSystem<?> system, Authenticator authenticator) {
        this.authenticator = authenticator;
        this.system = system;
    }

    Flow<ByteString, ByteString, NotUsed> abortableFlow(Tcp.IncomingConnection incoming) {
        Connection connection = new Connection();
        openConnections.put(incoming.remoteAddress(), connection);
        return incoming.flow().via(connection.killSwitch.flow()).watchTermination((value, ended) -> {
            ended.whenCompleteAsync(
                    (_, _) -> {
                        openConnections.remove(incoming.remoteAddress(), connection);
                        connection.onClosed();
                    },
                    system.executionContext());
            return value;
        });
    }

    /** Records the caller of a connection's latest request, whose credentials are then checked periodically. */
    void onAuthenticated(InetSocketAddress peer, Caller caller) {
        Connection connection = openConnections.get(peer);
        if (connection != null) {
            connection.revalidatePeriodically(caller);
        }
    }

    private final class Connection {
        private final SharedKillSwitch killSwitch = KillSwitches.shared("remote-connection");
        private @Nullable Cancellable timer;
        private boolean isClosed;

        synchronized void revalidatePeriodically(Caller caller) {
            cancelTimer();
            if (!isClosed) {
                timer = system.scheduler()
                        .scheduleWithFixedDelay(
                                CHECK_INTERVAL,
                                CHECK_INTERVAL,
                                () -> abortIfInvalid(caller),
                                system.dispatchers().lookup(DispatcherSelector.blocking()));
            }
        }

        private void abortIfInvalid(Caller caller) {
            try {
                authenticator.revalidate(caller);
            } catch (UnauthenticatedException | UncheckedIOException e) {
                killSwitch.abort(e);
            }
        }

        synchronized void onClosed() {
            isClosed = true;
            cancelTimer();
        }

        private void cancelTimer() {
            if (timer != null) {
                timer.cancel();
            }
        }
    }
}
