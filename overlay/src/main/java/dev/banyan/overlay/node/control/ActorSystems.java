package dev.banyan.overlay.node.control;

import com.fasterxml.jackson.databind.util.ClassUtil;
import com.typesafe.config.Config;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.node.config.SealedConfig;
import dev.banyan.tree.config.ApplicationLoader;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.event.Logging;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps by which both the node's ActorSystem and the {@link ClusterSystem} start and terminate. */
final class ActorSystems {
    private static final Logger LOG = LoggerFactory.getLogger(ActorSystems.class);

    private ActorSystems() {}

    static BootstrapSetup bootstrap(Config config) {
        return BootstrapSetup.create(SealedConfig.of(config)).withClassloader(ApplicationLoader.find());
    }

    static OverlayException cannotStart(String node, RuntimeException failure) {
        return new OverlayException(
                "node " + node + " cannot start its ActorSystem: "
                        + ClassUtil.getRootCause(failure).getMessage()
                        + "; check banyan.pekko, and that all Pekko modules on the class path have the version"
                        + " that Banyan depends on",
                failure);
    }

    /** Silences Pekko's warning about each connection that it closes on termination, unless Pekko's log level is DEBUG. */
    static void suppressWarnings(ActorSystem<?> system) {
        EventStream log = system.classicSystem().eventStream();
        if (log.logLevel() < Logging.DebugLevel()) {
            log.setLogLevel(Logging.ErrorLevel());
        }
    }

    /** Terminates a system, and returns whether all its actors have stopped in time. Blocks. */
    static boolean terminate(String node, ActorSystem<?> system, Duration timeout) {
        suppressWarnings(system);
        system.terminate();
        try {
            system.getWhenTerminated().toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn("node {}: its ActorSystem did not terminate within {}", node, Durations.format(timeout));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
