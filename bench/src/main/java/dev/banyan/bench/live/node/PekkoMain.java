package dev.banyan.bench.live.node;

import com.typesafe.config.ConfigFactory;
import dev.banyan.server.cli.LogLevel;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.apache.pekko.cluster.typed.SelfUp;
import org.apache.pekko.cluster.typed.Subscribe;

/** An idle Pekko Cluster node with Pekko's default settings. */
public final class PekkoMain {
    private PekkoMain() {}

    /**
     * Runs a Pekko Cluster node until the process is stopped.
     *
     * @param args a name, which is ignored, and the address of the node to join; the first node omits the address
     */
    public static void main(String[] args) throws InterruptedException {
        LogLevel.warn.apply();
        CountDownLatch up = new CountDownLatch(1);
        ActorSystem<SelfUp> system = ActorSystem.create(
                Behaviors.<SelfUp>setup(context -> {
                    ActorRef<SelfUp> self = context.getSelf();
                    Cluster.get(context.getSystem()).subscriptions().tell(new Subscribe<>(self, SelfUp.class));
                    return Behaviors.receiveMessage(_ -> {
                        up.countDown();
                        return Behaviors.same();
                    });
                }),
                "idle",
                ConfigFactory.parseString("""
                                pekko.actor.provider = cluster
                                pekko.loglevel = WARNING
                                pekko.remote.artery.canonical.hostname = "127.0.0.1"
                                pekko.remote.artery.canonical.port = 0
                                """).withFallback(ConfigFactory.load()));
        Cluster cluster = Cluster.get(system);
        String ownAddress = cluster.selfMember().address().toString();
        cluster.manager()
                .tell(new JoinSeedNodes(List.of(AddressFromURIString.parse(args.length > 1 ? args[1] : ownAddress))));
        up.await();
        LibraryMember.announceAndIdle(ownAddress);
    }
}
