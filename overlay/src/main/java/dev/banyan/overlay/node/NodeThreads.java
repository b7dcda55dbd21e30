package dev.banyan.overlay.node;

import com.typesafe.config.Config;
import dev.banyan.overlay.base.threads.LibraryThreads;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.dispatch.DispatcherConfigurator;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.Mailboxes;
import org.apache.pekko.dispatch.MonitorableThreadFactory;
import org.apache.pekko.dispatch.PinnedDispatcherConfigurator;
import org.apache.pekko.event.EventStream;
import scala.Option;
import scala.concurrent.ExecutionContext;

/**
 * Names the threads of an ActorSystem after its node, {@code banyan-NODE-...}, so that a thread dump tells several nodes of a JVM apart.
 * By default, Pekko would name the threads after the cluster. The classes are public because banyan-pekko.conf refers to them.
 */
public final class NodeThreads {
    private NodeThreads() {}

    /** Wraps the factory, so that {@link LibraryThreads} tracks its threads and their names contain the node's name and the suffix. */
    static ThreadFactory named(ThreadFactory factory, Config config, String suffix) {
        if (!(factory instanceof MonitorableThreadFactory delegate)) {
            return factory;
        }
        String name = delegate.name()
                .replaceFirst("^" + config.getString("banyan.cluster"), "banyan-" + config.getString("banyan.name"));
        return new TrackingFactory(delegate.withName(name + suffix));
    }

    private record TrackingFactory(MonitorableThreadFactory delegate)
            implements ThreadFactory, ForkJoinPool.ForkJoinWorkerThreadFactory {
        @Override
        public Thread newThread(Runnable task) {
            return LibraryThreads.track(delegate.newThread(task));
        }

        @Override
        public ForkJoinWorkerThread newThread(ForkJoinPool pool) {
            return LibraryThreads.track(delegate.newThread(pool));
        }
    }

    /** Configures Pekko's default type of dispatcher with these thread names. */
    public static final class Dispatcher extends DispatcherConfigurator {
        /** Called by Pekko by reflection. */
        public Dispatcher(Config config, DispatcherPrerequisites prerequisites) {
            super(config, new Prerequisites(prerequisites, config.getString("id")));
        }
    }

    /** Configures a pinned dispatcher, which has one thread per actor, with these thread names. */
    public static final class PinnedDispatcher extends PinnedDispatcherConfigurator {
        /** Called by Pekko by reflection. */
        public PinnedDispatcher(Config config, DispatcherPrerequisites prerequisites) {
            super(config, new Prerequisites(prerequisites, config.getString("id")));
        }
    }

    /** Pekko's prerequisites, with the thread factory replaced. */
    private record Prerequisites(DispatcherPrerequisites delegate, String dispatcher)
            implements DispatcherPrerequisites {
        @Override
        public ThreadFactory threadFactory() {
            return named(delegate.threadFactory(), settings().config(), "-" + dispatcher);
        }

        @Override
        public EventStream eventStream() {
            return delegate.eventStream();
        }

        @Override
        public org.apache.pekko.actor.Scheduler scheduler() {
            return delegate.scheduler();
        }

        @Override
        public DynamicAccess dynamicAccess() {
            return delegate.dynamicAccess();
        }

        @Override
        public ActorSystem.Settings settings() {
            return delegate.settings();
        }

        @Override
        public Mailboxes mailboxes() {
            return delegate.mailboxes();
        }

        @Override
        public Option<ExecutionContext> defaultExecutionContext() {
            return delegate.defaultExecutionContext();
        }
    }
}
