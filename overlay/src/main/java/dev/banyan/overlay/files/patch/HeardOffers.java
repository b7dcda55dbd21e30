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
final class HeardOffers {
    static final String NO_BASE = "no previous version";
    private static final int OFFERS_MAX = 512;

    /** The base and its index in the offer, or the reason why this member wants no patch. */
    record Decision(Optional<Base> base, int index, String reason) {
        static Decision against(String reason) {
            return new Decision(Optional.empty(), -1, reason);
        }
    }

    /** The latest copy of an offer, its arrival time, and this member's decision about it. */
    record Heard(Offer offer, long nanos, CompletableFuture<Decision> decision) {}

    private final Patches.Wiring wiring;
    private final Bases stored;
    private final PatchPolicy policy;
    private final Map<TransferId, Heard> offers = new BoundedMap<>(OFFERS_MAX);

    HeardOffers(Patches.Wiring wiring, Bases stored, PatchPolicy policy) {
        this.wiring = wiring;
        this.stored = stored;
        this.policy = policy;
    }

    Optional<Heard> of(TransferId id) {
        return Optional.ofNullable(offers.get(id));
    }

    /** Records an offer. The result completes on any thread, and never fails. */
    CompletableFuture<Decision> add(Offer offer) {
        CompletableFuture<Decision> decision = of(offer.transfer())
                .filter(earlier -> offer.repeats(earlier.offer()))
                .map(Heard::decision)
                .orElseGet(() -> decide(offer));
        offers.put(offer.transfer(), new Heard(offer, wiring.transfers().nowNanos(), decision));
        return decision;
    }

    /** Returns why this member declines the patches of a transfer. */
    Optional<String> objection(TransferId id, PatchPolicy.Source source) {
        TransferWiring transfers = wiring.transfers();
        Map<String, String> sites = wiring.sites().get();
        boolean crossesSites = !Objects.equals(
                sites.get(id.source()), sites.get(transfers.self().name()));
        return policy.objection(
                transfers.nowNanos(),
                source,
                crossesSites,
                transfers.group().host().links().downLimitBitsPerSecond());
    }

    private CompletableFuture<Decision> decide(Offer offer) {
        return objection(offer.transfer(), offer.source())
                .map(reason -> CompletableFuture.completedFuture(Decision.against(reason)))
                .orElseGet(() -> PatchResources.run(wiring.resources().finder, () -> choose(offer))
                        .exceptionally(failure -> Decision.against("the previous version is unreadable")));
    }

    /** Blocks. */
    private Decision choose(Offer offer) {
        boolean isDownload = offer.name().isEmpty();
        List<Base> held = isDownload ? List.of() : stored.named(offer.name());
        if (isDownload
                ? stored.cached(offer.target()).isPresent()
                : held.stream().anyMatch(base -> base.isNamesake() && base.id().equals(offer.target()))) {
            return Decision.against("the versions are nearly identical");
        }
        for (int index = 0; index < offer.choices().size(); index++) {
            String id = offer.choices().get(index).base();
            Optional<Base> base = isDownload
                    ? stored.cached(id)
                    : held.stream().filter(one -> one.id().equals(id)).findFirst();
            if (base.isPresent()) {
                return new Decision(base, index, "");
            }
        }
        return Decision.against(
                held.isEmpty() ? NO_BASE : "the previous version is modified, or the source does not have it");
    }
}
