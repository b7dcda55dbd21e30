package dev.banyan.overlay.group.membership;

import dev.banyan.overlay.group.membership.core.ClusterSize;
import dev.banyan.tree.protocol.WireVersions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Looks at places as a node does that is about to join its cluster there, and says what it finds. Joins nothing. */
public final class SeedCheck {
    /** Most places that are looked at. */
    private static final int PLACES_MAX = 16;

    /** For an answer that has to come over a connection of its own. */
    private static final Duration PATIENCE = Duration.ofSeconds(8);

    private static final Duration HAIL_EVERY = Duration.ofMillis(250);

    /** After this many unanswered probes the certificates are checked. */
    private static final int PROBE_TURN = 4;

    /** What became of it. */
    public enum Outcome {
        /** A node of this cluster answers. */
        ANSWERS,
        /** No name server knows the host. */
        UNKNOWN_HOST,
        /** The machine answers, and nobody listens at the port. */
        NOBODY,
        /** Connections get no answer at all. */
        DROPPED,
        /** The node there can never take this one in; the detail says why. */
        UNFIT,
        /** One of the two nodes rejects the certificate of the other; the detail says which. */
        DISTRUSTED,
        /** Somebody listens and does not answer a node of this cluster. */
        MUTE
    }

    /**
     * What was found at one place.
     *
     * @param detail in words; may be empty
     * @param clockAhead by how much the clock there is ahead of this one, if the node there says it; below zero if it is behind
     */
    public record Seen(String address, Outcome outcome, String detail, Optional<Duration> clockAhead) {
        private static Seen of(String address, Outcome outcome, String detail) {
            return new Seen(address, outcome, detail, Optional.empty());
        }
    }

    private final ControlSystem system;
    private final String self;
    private final InstantSource clock;
    private final Map<String, Seen> answers = new ConcurrentHashMap<>();

    private SeedCheck(ControlSystem system, String self, InstantSource clock) {
        this.system = system;
        this.self = self;
        this.clock = clock;
    }

    /**
     * Looks at all places at once. Blocks for some seconds.
     *
     * @param system of the node's cluster, and in none
     * @param self where the others reach that system
     * @param places {@code host:port} each; those behind the first 16 are left out
     * @param tls performs a handshake over a socket, closes it, and says why a certificate is rejected; empty if this node does not use TLS
     */
    public static List<Seen> look(
            ControlSystem system,
            String self,
            List<String> places,
            Optional<Function<Socket, Optional<String>>> tls,
            InstantSource clock) {
        List<String> looked = places.stream().limit(PLACES_MAX).toList();
        SeedCheck check = new SeedCheck(system, self, clock);
        ActorRef<Membership.Command> ear = system.spawn(
                Behaviors.receive(Membership.Command.class)
                        .onMessage(Membership.HailAnswered.class, answer -> {
                            check.answered(answer);
                            return Behaviors.same();
                        })
                        .onAnyMessage(other -> Behaviors.same())
                        .build(),
                "seed-check");
        ExecutorService threads = Executors.newFixedThreadPool(Math.max(1, looked.size()));
        try {
            List<CompletableFuture<Seen>> all = looked.stream()
                    .map(place -> CompletableFuture.supplyAsync(() -> check.look(place, ear, tls), threads))
                    .toList();
            List<Seen> seen = new ArrayList<>();
            all.forEach(one -> seen.add(one.join()));
            return seen;
        } finally {
            threads.shutdown();
        }
    }

    private void answered(Membership.HailAnswered answer) {
        WireVersions versions =
                answer.greeting().map(Membership.Greeting::versions).orElse(WireVersions.UNTOLD);
        Optional<String> obstacle =
                WireVersions.OWN.obstacle("this node at " + self, versions, "the node at " + answer.address());
        answers.put(
                answer.address(),
                new Seen(
                        answer.address(),
                        obstacle.isPresent() ? Outcome.UNFIT : Outcome.ANSWERS,
                        obstacle.orElse(""),
                        answer.clockMillis().map(there -> Duration.ofMillis(there - clock.millis()))));
    }

    private Seen look(
            String place, ActorRef<Membership.Command> ear, Optional<Function<Socket, Optional<String>>> tls) {
        Optional<Seen> noWay = noWayTo(place);
        if (noWay.isPresent()) {
            return noWay.get();
        }
        Optional<String> obstacle = ControlPort.obstacle(place, tls.isPresent());
        if (obstacle.isPresent()) {
            return Seen.of(place, Outcome.UNFIT, obstacle.get());
        }
        ClusterSize nobody = new ClusterSize(0, self);
        Membership.Hailed probe = new Membership.Hailed(
                ear, self, nobody, Optional.of(new Membership.Greeting(WireVersions.OWN, nobody, Optional.empty())));
        ActorRef<Membership.Command> there =
                system.resolve("pekko://" + system.system().name() + "@" + place + "/user/" + Membership.ACTOR_NAME);
        long turns = PATIENCE.dividedBy(HAIL_EVERY);
        for (int turn = 0; turn < turns && !answers.containsKey(place); turn++) {
            there.tell(probe);
            Optional<String> distrust = turn == PROBE_TURN
                    ? tls.flatMap(handshake -> ControlPort.distrust(place, handshake))
                    : Optional.empty();
            distrust.ifPresent(why -> answers.putIfAbsent(place, Seen.of(place, Outcome.DISTRUSTED, why)));
            LockSupport.parkNanos(HAIL_EVERY.toNanos());
        }
        return answers.getOrDefault(place, Seen.of(place, Outcome.MUTE, ""));
    }

    private static Optional<Seen> noWayTo(String place) {
        try {
            InetAddress.getByName(place.substring(0, place.lastIndexOf(':')));
        } catch (UnknownHostException e) {
            return Optional.of(Seen.of(place, Outcome.UNKNOWN_HOST, ""));
        }
        return connect(place).map(outcome -> Seen.of(place, outcome, ""));
    }

    /**
     * Whether a TCP connection comes about; empty if it does.
     *
     * @return {@link Outcome#NOBODY} or {@link Outcome#DROPPED}
     */
    public static Optional<Outcome> connect(String place) {
        try {
            ControlPort.connect(place).close();
            return Optional.empty();
        } catch (ConnectException e) {
            return Optional.of(Outcome.NOBODY);
        } catch (IOException e) {
            // A timeout, or no route.
            return Optional.of(Outcome.DROPPED);
        }
    }
}
