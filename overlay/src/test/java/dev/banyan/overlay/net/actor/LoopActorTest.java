package dev.banyan.overlay.net.actor;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.net.link.LinkLoops;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoopActorTest {
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final Duration STABLE_AFTER = Duration.ofMinutes(1);

    private final EventLoop loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory()).next();
    private final NodeActors actors = new NodeActors(ActorSystem.create(
            Behaviors.empty(),
            "test",
            ManualTime.config().withFallback(ConfigFactory.parseString("pekko.loglevel = off"))));
    private final ManualTime time = ManualTime.get(actors.system());
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private class Subject extends LoopActor<Runnable> {
        @Nullable
        ActorContext<?> context;

        Subject() {
            super(loop, new RestartPolicy(DELAY, DELAY.multipliedBy(8), 2, STABLE_AFTER));
        }

        @Override
        protected void onStart(ActorContext<?> started) {
            context = started;
            events.add("start");
        }

        @Override
        protected void onMessage(Runnable message) {
            message.run();
        }

        @Override
        protected void onFailure(Throwable cause) {
            events.add("failure: " + cause.getMessage());
        }

        @Override
        protected void onStop(Optional<Throwable> lastFailure) {
            events.add(lastFailure.map(cause -> "limit: " + cause.getMessage()).orElse("stop"));
        }
    }

    /** A message that reports its fate as an event. */
    private final class Buffer implements Runnable, Releasable {
        @Override
        public void run() {
            events.add("processed");
        }

        @Override
        public void release() {
            events.add("released");
        }
    }

    private static void boom() {
        throw new IllegalStateException("boom");
    }

    @AfterEach
    void stopEverything() {
        terminateSystem();
        stopLoop();
    }

    private void terminateSystem() {
        actors.system().terminate();
        actors.system().getWhenTerminated().toCompletableFuture().join();
    }

    private void stopLoop() {
        loop.shutdownGracefully(0, 0, SECONDS).syncUninterruptibly();
    }

    private Subject started() throws InterruptedException {
        Subject actor = new Subject();
        actor.spawn(actors, "subject");
        expect("start");
        // The reference queues messages under a lock until the actor's parent has registered it.
        actor.tell(new Buffer());
        expect("processed");
        return actor;
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertEquals(event, events.poll(10, SECONDS));
        }
    }

    /** Advances the scheduler once the supervisor has finished its current step. */
    private void pass(Duration duration) {
        loop.submit(() -> {}).syncUninterruptibly();
        time.timePasses(duration);
    }

    private void failAndRestart(Subject actor, Duration delay) throws InterruptedException {
        actor.tell(LoopActorTest::boom);
        expect("failure: boom");
        pass(delay.minusMillis(10));
        actor.tell(new Buffer());
        expect("released");
        pass(Duration.ofMillis(10));
        expect("start");
    }

    @Test
    void processesAMessageFromItsLoopAtTheEndOfTheSameTurn() throws InterruptedException {
        Subject actor = started();
        loop.submit(() -> {}).syncUninterruptibly();
        loop.execute(() -> LinkLoops.atEndOfTurn(loop, () -> {
            loop.execute(() -> events.add("next turn"));
            actor.tell(() -> LinkLoops.atEndOfTurn(loop, () -> events.add("flush")));
        }));
        expect("flush", "next turn");
    }

    @Test
    void aMailboxThatStaysFullYieldsTheLoop() throws InterruptedException {
        Subject actor = started();
        AtomicInteger count = new AtomicInteger();
        CompletableFuture<Integer> countAtNextTurn = new CompletableFuture<>();
        actor.tell(new Runnable() {
            @Override
            public void run() {
                if (count.getAndIncrement() == 0) {
                    LinkLoops.atEndOfTurn(loop, () -> loop.execute(() -> countAtNextTurn.complete(count.get())));
                }
                actor.tell(this);
            }
        });
        assertTrue(countAtNextTurn.join() <= LoopDispatcher.THROUGHPUT);
    }

    @Test
    void actorsThatKeepAnsweringEachOtherYieldTheLoop() throws InterruptedException {
        List<Subject> pair = List.of(started(), started());
        pair.getFirst().tell(new Runnable() {
            int count;

            @Override
            public void run() {
                if (++count == 2) {
                    loop.execute(() -> events.add("next turn"));
                }
                pair.get(count % 2).tell(this);
            }
        });
        expect("next turn");
    }

    @Test
    void canBeSpawnedOnItsLoop() throws InterruptedException {
        loop.execute(() -> {
            Subject actor = new Subject();
            actor.spawn(actors, "subject");
            actor.tell(new Buffer());
        });
        expect("start", "processed");
    }

    @Test
    void doublesTheBackoffAndStopsAtTheLimit() throws InterruptedException {
        Subject actor = started();
        failAndRestart(actor, DELAY);
        failAndRestart(actor, DELAY.multipliedBy(2));
        actor.tell(LoopActorTest::boom);
        expect("failure: boom", "limit: boom");
    }

    @Test
    void aStablePeriodResetsTheBackoffAndTheLimit() throws InterruptedException {
        Subject actor = started();
        failAndRestart(actor, DELAY);
        failAndRestart(actor, DELAY.multipliedBy(2));
        pass(STABLE_AFTER);
        failAndRestart(actor, DELAY);
    }

    @Test
    void failuresAtTheStartCountTowardsTheLimit() throws InterruptedException {
        new Subject() {
            @Override
            protected void onStart(ActorContext<?> started) {
                boom();
            }
        }.spawn(actors, "subject");
        expect("failure: boom");
        pass(DELAY);
        expect("failure: boom");
        pass(DELAY.multipliedBy(2));
        expect("failure: boom", "limit: boom");
    }

    @Test
    void anErrorOutsideAMessageOvertakesPendingMail() throws InterruptedException {
        Subject actor = started();
        loop.execute(() -> {
            actor.tell(new Buffer());
            actor.runSupervised(LoopActorTest::boom);
        });
        expect("failure: boom", "released");
        pass(DELAY);
        expect("start");
    }

    @Test
    void anErrorThatPekkoConsidersFatalIsAFailure() throws InterruptedException {
        started().tell(() -> {
            throw new OutOfMemoryError("direct memory");
        });
        expect("failure: direct memory");
    }

    @Test
    void theEndOfAWatchedChildIsAFailure() throws InterruptedException {
        Subject actor = started();
        actor.tell(() -> actor.context.watch(actor.context.spawn(Behaviors.stopped(), "child")));
        expect("failure: actor child stopped; see the log");
    }

    @Test
    void stopsDuringTheBackoff() throws InterruptedException {
        Subject actor = started();
        actor.tell(LoopActorTest::boom);
        expect("failure: boom");
        actor.stop();
        expect("stop");
    }

    @Test
    void releasesPendingAndLaterMailWhenStopped() throws InterruptedException {
        Subject actor = started();
        actor.tell(() -> {
            actor.tell(new Buffer());
            actor.stop();
        });
        expect("released", "stop");
        actor.tell(new Buffer());
        expect("released");
    }

    @Test
    void releasesMailAfterItsLoopHasStopped() throws InterruptedException {
        Subject actor = started();
        stopLoop();
        actor.tell(new Buffer());
        expect("released", "stop");
    }

    @Test
    void releasesMailAfterTheSystemHasTerminated() throws InterruptedException {
        Subject actor = started();
        terminateSystem();
        expect("stop");
        actor.tell(new Buffer());
        expect("released");

        Subject late = new Subject();
        late.spawn(actors, "late");
        expect("stop");
        late.tell(new Buffer());
        expect("released");
    }

    @Test
    void everyMessageIsProcessedOrReleasedOnceWhenSendersRaceWithTheStop() throws InterruptedException {
        Subject actor = started();
        int perSender = 2_000;
        List<Thread> senders = new ArrayList<>();
        for (int sender = 0; sender < 3; sender++) {
            senders.add(Thread.ofPlatform().start(() -> {
                for (int i = 0; i < perSender; i++) {
                    actor.tell(new Buffer());
                    if (i == perSender / 2) {
                        actor.stop();
                    }
                }
            }));
        }
        for (Thread sender : senders) {
            sender.join();
        }
        stopEverything();
        assertEquals(3 * perSender + 1, events.size(), "one event for each message, and the stop");
    }
}
