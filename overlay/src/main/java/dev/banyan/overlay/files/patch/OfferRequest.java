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
 * Asks the source of a transfer for an {@link Offer} of patches, if this member has a base (an earlier version).
 * The member may have joined after the offer was sent, or the source
 * of a download may have no base of its own. On the group's event loop.
 *
 * @param decline receives the reason why no offer will come
 */
record OfferRequest(Patches.Wiring wiring, HeardOffers offers, TransferHeader header, Consumer<String> decline) {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** A query passes through the whole tree, so members ask at random times, and the first request makes the source send its offer to all. */
    private static final int SPREAD_MILLIS_PER_MEMBER = 10;

    private static final int SPREAD_MILLIS_MAX = 5000;

    void start(Bases stored) {
        // The source's conditions are unknown, so this node's own link conditions decide whether it should obtain a
        // base.
        PatchPolicy.Source assumed = new PatchPolicy.Source(
                false, group().host().isOnLoopback(), group().host().links().upLimitBitsPerSecond());
        Optional<String> objection = header.isOpen() ? offers.objection(header.id(), assumed) : Optional.empty();
        if (objection.isPresent()) {
            decline.accept(objection.get());
            return;
        }
        var unused = PatchResources.run(
                        wiring.resources().finder,
                        () -> header.isOpen()
                                ? wiring.downloads().get().basesOf(header)
                                : stored.named(header.fileName()).stream()
                                        .map(Base::id)
                                        .toList())
                .exceptionally(failure -> List.of())
                .thenAccept(bases -> group().later(() ->
                        schedule(bases.stream().limit(Offer.BASES_MAX).toList())));
    }

    private void schedule(List<String> bases) {
        if (bases.isEmpty()) {
            decline.accept(HeardOffers.NO_BASE);
            return;
        }
        int spread = Math.min(
                SPREAD_MILLIS_MAX,
                SPREAD_MILLIS_PER_MEMBER * wiring.sites().get().size());
        group().later(Duration.ofMillis(ThreadLocalRandom.current().nextInt(spread + 1)), () -> {
            if (offers.of(header.id()).isEmpty()) {
                ask(new FieldWriter().text(header.id().toString()).texts(bases).toBytes());
            }
        });
    }

    private void ask(byte[] query) {
        AtomicBoolean exists = new AtomicBoolean();
        try {
            wiring.queries()
                    .poll(
                            Patches.REPEAT,
                            bytesMax -> query,
                            TIMEOUT,
                            Optional.of(header.source().name()),
                            response -> exists.set(response.value()
                                    .filter(value -> value.bytes().length > 0)
                                    .isPresent()))
                    .thenRun(() -> group().later(() -> {
                        if (!exists.get() && offers.of(header.id()).isEmpty()) {
                            decline.accept(PatchReceiver.NO_OFFER);
                        }
                    }));
        } catch (OverlayException e) {
            decline.accept(PatchReceiver.NO_OFFER);
        }
    }

    private GroupContext group() {
        return wiring.transfers().group();
    }
}
