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
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Diagnoses seeds by probing them as a joining node does, without joining. */
public final class SeedCheck {
    private static final int ADDRESSES_MAX = 16;

    /** Includes the time for the seed to open its own connection, over which it responds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(250);

    /** After this many unanswered probes the certificates are checked. */
    private static final int CERTIFICATE_CHECK_ATTEMPT = 4;

    public enum Outcome {
        /** A node of this cluster answers, or a seed refuses an edge node's link only because it is busy. */
        ANSWERS,
        /** The host name does not resolve. */
        UNKNOWN_HOST,
        /** The connection is refused. */
        NOBODY,
        /** The connection times out, or there is no route. */
        DROPPED,
        /** The node is incompatible, or cannot admit edge nodes yet; the detail says why. */
        UNFIT,
        /** One of the two nodes rejects the certificate of the other; the detail says which. */
        DISTRUSTED,
        /** The port is open, but the probe gets no response. */
        MUTE
    }

    /**
     * The diagnosis of one address.
     *
     * @param detail for the operator; may be empty
     * @param clockAhead how far that node's clock is ahead of this one, if it states its time; negative if it is behind
     */
    public record Diagnosis(String address, Outcome outcome, String detail, Optional<Duration> clockAhead) {
        private static Diagnosis of(String address, Outcome outcome, String detail) {
            return new Diagnosis(address, outcome, detail, Optional.empty());
        }
    }

    private final ActorSystem<?> system;
    private final String self;
    private final InstantSource clock;
    private final Map<String, Diagnosis> diagnoses = new ConcurrentHashMap<>();

    private SeedCheck(ActorSystem<?> system, String self, InstantSource clock) {
        this.system = system;
        this.self = self;
        this.clock = clock;
    }

    /**
     * Checks up to {@link #ADDRESSES_MAX} addresses concurrently. Blocks for a few seconds.
     *
     * @param system an ActorSystem that has the cluster's name, but has not joined the cluster
     * @param self the control address of that system
     * @param tlsHandshake absent without TLS. Performs a handshake over a socket, closes the socket, and returns the
     *     reason if a certificate is rejected
     */
    public static List<Diagnosis> diagnose(
            ActorSystem<?> system,
            String self,
            List<String> addresses,
            Optional<Function<Socket, Optional<String>>> tlsHandshake,
            InstantSource clock) {
        List<String> checked = addresses.stream().limit(ADDRESSES_MAX).toList();
        SeedCheck check = new SeedCheck(system, self, clock);
        ActorRef<Membership.Command> replyTo = system.systemActorOf(
                Behaviors.receive(Membership.Command.class)
                        .onMessage(Membership.HailAnswered.class, answer -> {
                            check.recordResponse(answer);
                            return Behaviors.same();
                        })
                        .onAnyMessage(_ -> Behaviors.same())
                        .build(),
                "seed-check",
                Props.empty());
        ExecutorService threads = Executors.newFixedThreadPool(Math.max(1, checked.size()));
        try {
            List<CompletableFuture<Diagnosis>> all = checked.stream()
                    .map(address -> CompletableFuture.supplyAsync(
                            () -> check.diagnose(address, replyTo, tlsHandshake), threads))
                    .toList();
            return all.stream().map(CompletableFuture::join).toList();
        } finally {
            threads.shutdown();
        }
    }

    private void recordResponse(Membership.HailAnswered answer) {
        WireVersions versions =
                answer.greeting().map(Membership.Greeting::versions).orElse(WireVersions.UNANNOUNCED);
        Optional<String> incompatibility =
                WireVersions.OWN.incompatibility("this node at " + self, versions, "the node at " + answer.address());
        diagnoses.put(
                answer.address(),
                new Diagnosis(
                        answer.address(),
                        incompatibility.isPresent() ? Outcome.UNFIT : Outcome.ANSWERS,
                        incompatibility.orElse(""),
                        answer.clockMillis().map(remote -> Duration.ofMillis(remote - clock.millis()))));
    }

    private Diagnosis diagnose(
            String address,
            ActorRef<Membership.Command> replyTo,
            Optional<Function<Socket, Optional<String>>> tlsHandshake) {
        Optional<Diagnosis> failure = connectionFailure(address);
        if (failure.isPresent()) {
            return failure.get();
        }
        Optional<String> incompatibility = ControlPort.tlsMismatch(address, tlsHandshake.isPresent());
        if (incompatibility.isPresent()) {
            return Diagnosis.of(address, Outcome.UNFIT, incompatibility.get());
        }
        ClusterSize noCluster = new ClusterSize(0, self);
        Membership.Hailed probe = new Membership.Hailed(
                replyTo,
                self,
                noCluster,
                Optional.of(new Membership.Greeting(WireVersions.OWN, noCluster, Optional.empty())));
        // The seed may advertise the address of its name instead of the name.
        List<String> forms = new ArrayList<>(List.of(address));
        long attempts = TIMEOUT.dividedBy(PROBE_INTERVAL);
        for (int attempt = 0; attempt < attempts && forms.stream().noneMatch(diagnoses::containsKey); attempt++) {
            if (attempt == attempts / 2) {
                forms.addAll(SeedLookup.resolve(address, self.substring(0, self.lastIndexOf(':')))
                        .resolved());
            }
            forms.forEach(form -> system.classicSystem()
                    .actorSelection(GroupAddress.path(system.name(), form, Membership.ACTOR_NAME))
                    .tell(probe, null));
            Optional<String> rejection = attempt == CERTIFICATE_CHECK_ATTEMPT
                    ? tlsHandshake.flatMap(handshake -> ControlPort.certificateRejection(address, handshake))
                    : Optional.empty();
            rejection.ifPresent(why -> diagnoses.putIfAbsent(address, Diagnosis.of(address, Outcome.DISTRUSTED, why)));
            LockSupport.parkNanos(PROBE_INTERVAL.toNanos());
        }
        return forms.stream()
                .flatMap(form -> Stream.ofNullable(diagnoses.get(form)))
                .findFirst()
                .orElse(Diagnosis.of(address, Outcome.MUTE, ""));
    }

    private static Optional<Diagnosis> connectionFailure(String address) {
        try {
            InetAddress.getByName(address.substring(0, address.lastIndexOf(':')));
        } catch (UnknownHostException e) {
            return Optional.of(Diagnosis.of(address, Outcome.UNKNOWN_HOST, ""));
        }
        return tryConnect(address).map(outcome -> Diagnosis.of(address, outcome, ""));
    }

    /** Opens a TCP connection. Returns empty on success, and otherwise {@link Outcome#NOBODY} or {@link Outcome#DROPPED}. */
    public static Optional<Outcome> tryConnect(String address) {
        try {
            ControlPort.connect(address).close();
            return Optional.empty();
        } catch (ConnectException e) {
            return Optional.of(Outcome.NOBODY);
        } catch (IOException e) {
            // A timeout, or no route.
            return Optional.of(Outcome.DROPPED);
        }
    }
}
