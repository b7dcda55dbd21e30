package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.files.transfers.TransferWiring;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The offers of patches that this member has received, and the {@link Base} that it has chosen from each. On the group's event loop. */
final class ReceivedOffers {
    static final String NO_BASE_REASON = "no previous version";
    private static final int OFFERS_MAX = 512;

    /** The base and its index in the offer, or the reason why this member wants no patch. */
    record Decision(Optional<Base> base, int index, String reason) {
        static Decision declined(String reason) {
            return new Decision(Optional.empty(), -1, reason);
        }
    }

    /** The latest copy of an offer, its arrival time, and this member's decision about it. */
    record ReceivedOffer(Offer offer, long arrivalNanos, CompletableFuture<Decision> decision) {}

    private final Patches.Wiring wiring;
    private final BaseFinder baseFinder;
    private final PatchPolicy policy;
    private final Map<TransferId, ReceivedOffer> offers = new BoundedMap<>(OFFERS_MAX);

    ReceivedOffers(Patches.Wiring wiring, BaseFinder baseFinder, PatchPolicy policy) {
        this.wiring = wiring;
        this.baseFinder = baseFinder;
        this.policy = policy;
    }

    Optional<ReceivedOffer> of(TransferId id) {
        return Optional.ofNullable(offers.get(id));
    }

    /** Records an offer, and returns this member's decision. The future completes on any thread, and never fails. */
    CompletableFuture<Decision> add(Offer offer) {
        CompletableFuture<Decision> decision = of(offer.transfer())
                .filter(earlier -> offer.repeats(earlier.offer()))
                .map(ReceivedOffer::decision)
                .orElseGet(() -> decide(offer));
        offers.put(offer.transfer(), new ReceivedOffer(offer, wiring.transfers().nowNanos(), decision));
        return decision;
    }

    /** Returns why this member declines the patches of a transfer; empty if it does not. */
    Optional<String> reasonToDecline(TransferId id, PatchPolicy.Source source) {
        TransferWiring transfers = wiring.transfers();
        Map<String, String> sites = wiring.sites().get();
        boolean crossesSites = !Objects.equals(
                sites.get(id.source()), sites.get(transfers.self().name()));
        return policy.reasonToDecline(
                transfers.nowNanos(),
                source,
                crossesSites,
                transfers.group().host().links().downLimitBitsPerSecond());
    }

    private CompletableFuture<Decision> decide(Offer offer) {
        return reasonToDecline(offer.transfer(), offer.source())
                .map(reason -> CompletableFuture.completedFuture(Decision.declined(reason)))
                .orElseGet(
                        () -> PatchResources.callAsync(wiring.resources().baseSearchExecutor, () -> chooseBase(offer))
                                .exceptionally(_ -> Decision.declined("the previous version is unreadable")));
    }

    /** Chooses the first offered base that this node has, unless it seems to have the new version already. Blocks. */
    private Decision chooseBase(Offer offer) {
        boolean isDownload = offer.name().isEmpty();
        List<Base> localBases = isDownload ? List.of() : baseFinder.findReceivedOrSent(offer.name());
        if (isDownload
                ? baseFinder.findCached(offer.target()).isPresent()
                : localBases.stream()
                        .anyMatch(base -> base.hasSameName() && base.id().equals(offer.target()))) {
            return Decision.declined("the versions are nearly identical");
        }
        for (int index = 0; index < offer.choices().size(); index++) {
            String id = offer.choices().get(index).base();
            Optional<Base> base = isDownload
                    ? baseFinder.findCached(id)
                    : localBases.stream().filter(one -> one.id().equals(id)).findFirst();
            if (base.isPresent()) {
                return new Decision(base, index, "");
            }
        }
        return Decision.declined(
                localBases.isEmpty()
                        ? NO_BASE_REASON
                        : "the previous version is modified, or the source does not have it");
    }
}
