package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.group.GroupContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Asks the source of a transfer for an {@link Offer} of patches, if this member has a base (an earlier version). A
 * request is needed if the member joined after the offer was sent, or if the source of a download has no base of its
 * own and so sent no offer. Runs on the group's event loop.
 *
 * @param decline receives the reason why no offer will come
 */
record OfferRequest(Patches.Wiring wiring, ReceivedOffers offers, TransferHeader header, Consumer<String> decline) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /**
     * Each query reaches the whole tree, so members wait a random time before they ask. The first query makes the
     * source send its offer to all members, and the others then need not ask.
     */
    private static final int JITTER_MILLIS_PER_MEMBER = 10;

    private static final int JITTER_MILLIS_MAX = 5000;

    void start(BaseFinder baseFinder) {
        // The source's link conditions are unknown, so assume this node's own when deciding whether a patch is
        // worthwhile.
        PatchPolicy.Source assumed = new PatchPolicy.Source(
                false, group().host().isOnLoopback(), group().host().links().upLimitBitsPerSecond());
        Optional<String> objection = header.isOpen() ? offers.reasonToDecline(header.id(), assumed) : Optional.empty();
        if (objection.isPresent()) {
            decline.accept(objection.get());
            return;
        }
        var _ = PatchResources.callAsync(
                        wiring.resources().baseSearchExecutor,
                        () -> header.isOpen()
                                ? wiring.downloads().get().earlierVersionsOf(header)
                                : baseFinder.findReceivedOrSent(header.fileName()).stream()
                                        .map(Base::id)
                                        .toList())
                .exceptionally(_ -> List.of())
                .thenAccept(bases -> group().runOnLoop(() -> askAfterRandomDelay(
                        bases.stream().limit(Offer.BASES_MAX).toList())));
    }

    private void askAfterRandomDelay(List<String> bases) {
        if (bases.isEmpty()) {
            decline.accept(ReceivedOffers.NO_BASE_REASON);
            return;
        }
        int spread = Math.min(
                JITTER_MILLIS_MAX,
                JITTER_MILLIS_PER_MEMBER * wiring.sites().get().size());
        group().runOnLoop(Duration.ofMillis(ThreadLocalRandom.current().nextInt(spread + 1)), () -> {
            if (offers.of(header.id()).isEmpty()) {
                ask(new FieldWriter().text(header.id().toString()).texts(bases).toBytes());
            }
        });
    }

    private void ask(byte[] query) {
        AtomicBoolean sourceHasOffer = new AtomicBoolean();
        try {
            wiring.queries()
                    .poll(
                            Patches.REPEAT_OFFER_TOPIC,
                            _ -> query,
                            TIMEOUT,
                            Optional.of(header.source().name()),
                            response -> sourceHasOffer.set(response.value()
                                    .filter(value -> value.bytes().length > 0)
                                    .isPresent()))
                    .thenRun(() -> group().runOnLoop(() -> {
                        if (!sourceHasOffer.get() && offers.of(header.id()).isEmpty()) {
                            decline.accept(PatchReceiver.NO_OFFER_REASON);
                        }
                    }));
        } catch (OverlayException e) {
            decline.accept(PatchReceiver.NO_OFFER_REASON);
        }
    }

    private GroupContext group() {
        return wiring.transfers().group();
    }
}
