package dev.banyan.overlay.group.mail;

import dev.banyan.overlay.group.membership.SeedCheck.Diagnosis;
import dev.banyan.overlay.group.membership.SeedCheck.Outcome;
import dev.banyan.overlay.group.seed.core.SeedMessage;
import dev.banyan.overlay.net.link.Link;
import dev.banyan.overlay.net.link.LinkEnd;
import dev.banyan.overlay.net.link.LinkService;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks seeds whether they would admit an edge node. The seeds record nothing. */
public final class EdgeSeedCheck {
    private static final int SEEDS_MAX = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    private EdgeSeedCheck() {}

    /**
     * Asks the seeds concurrently, and blocks for up to 12 s.
     *
     * @param seeds link addresses; only the first 16 are asked
     */
    public static List<Diagnosis> run(LinkService service, List<String> seeds) {
        List<CompletableFuture<Diagnosis>> results =
                seeds.stream().limit(SEEDS_MAX).map(seed -> ask(service, seed)).toList();
        return results.stream().map(CompletableFuture::join).toList();
    }

    private static CompletableFuture<Diagnosis> ask(LinkService service, String seed) {
        ResponseReceiver receiver = new ResponseReceiver(seed, new CompletableFuture<>());
        MailLinks links = new MailLinks(service, 1, System::nanoTime, receiver);
        links.later(() -> links.send(seed, MailCodec.encode(new SeedMessage.Check(0))));
        return receiver.result()
                .completeOnTimeout(receiver.diagnosis(Outcome.MUTE, ""), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private record ResponseReceiver(String seed, CompletableFuture<Diagnosis> result) implements MailLinks.Receiver {
        Diagnosis diagnosis(Outcome outcome, String detail) {
            return new Diagnosis(seed, outcome, detail, Optional.empty());
        }

        @Override
        public boolean received(Link link, int type, byte[] payload) throws IOException {
            if (type == MailCodec.SEED) {
                result.complete(
                        MailCodec.decodeSeedMessage(payload) instanceof SeedMessage.RetryLater refusal
                                ? diagnosis(Outcome.UNFIT, refusal.reason())
                                : diagnosis(Outcome.ANSWERS, ""));
            }
            return true;
        }

        @Override
        public void connected(NodeId peer) {}

        @Override
        public void unreachable(String address, LinkEnd end) {
            result.complete(diagnosis(outcome(end.reason()), end.cause()));
        }

        private static Outcome outcome(LinkReason reason) {
            return switch (reason) {
                case CONNECTION_REFUSED -> Outcome.NOBODY;
                case CONNECT_FAILED -> Outcome.DROPPED;
                case BUSY, TOO_MANY_CONNECTIONS, TOO_MANY_HANDSHAKES -> Outcome.ANSWERS;
                default ->
                    reason.isTrustFailure()
                            ? Outcome.DISTRUSTED
                            : MailService.isIncompatibility(reason) ? Outcome.UNFIT : Outcome.MUTE;
            };
        }
    }
}
