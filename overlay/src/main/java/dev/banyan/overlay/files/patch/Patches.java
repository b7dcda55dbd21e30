package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.base.BoundedMap;
import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.threads.Lazy;
import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.PatchMode;
import dev.banyan.overlay.engine.bulk.PatchSupplier;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.engine.bulk.TransferActors;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferCore;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.state.QueryService;
import dev.banyan.overlay.files.fetch.FetchRequests;
import dev.banyan.overlay.files.fetch.cache.ContentCache;
import dev.banyan.overlay.files.transfers.Announcer;
import dev.banyan.overlay.files.transfers.PatchHandler;
import dev.banyan.overlay.files.transfers.TransferWiring;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Lets a group's transfers offer, make and receive patches between versions. On the group's event loop, except where noted. */
public final class Patches implements PatchHandler {
    /** The query that carries an {@link Offer}. */
    public static final String OFFER_TOPIC = QueryService.RESERVED_PREFIX + "patch-offer";

    /** The query for a repeated offer. Holds the transfer's ID and, for a download, the keys of the asker's bases. */
    public static final String REPEAT_OFFER_TOPIC = QueryService.RESERVED_PREFIX + "patch-repeat";

    private static final int MISSED_OFFERS_MAX = 512;

    /**
     * The collaborators.
     *
     * @param sites the site of each member, by name
     */
    public record Wiring(
            TransferWiring transfers,
            Announcer announcer,
            PatchResources resources,
            QueryService queries,
            Supplier<? extends Map<String, String>> sites,
            Supplier<FetchRequests> downloads,
            Supplier<Optional<Path>> receiveDirectory,
            Supplier<Optional<ContentCache>> cache) {}

    /** The components that make and apply patches; created when this node first offers one, or may receive one. */
    private static final class Workers {
        final PatchResources resources;
        final PatchMaker maker;
        final PatchOffers offers;
        final ReceivedOffers receivedOffers;
        final PatchReceiver receiver;

        Workers(Wiring wiring, PatchPolicy policy) {
            this.resources = wiring.resources();
            BaseFinder baseFinder = new BaseFinder(wiring);
            this.maker = new PatchMaker(wiring, baseFinder);
            this.offers = new PatchOffers(wiring, baseFinder, maker);
            this.receivedOffers = new ReceivedOffers(wiring, baseFinder, policy);
            this.receiver = new PatchReceiver(wiring, receivedOffers, baseFinder, maker);
        }
    }

    private final TransferWiring transfers;
    private final PatchMode mode;
    private final PatchPolicy policy;
    private final Lazy<Workers> workers;
    /** The transfers whose patches were offered before this node joined the tree. */
    private final Set<TransferId> missedOffers = BoundedMap.newSet(MISSED_OFFERS_MAX);

    /** Does not call {@code wiring} until this node first offers a patch, or may receive one. */
    public Patches(TransferWiring transfers, PatchMode mode, Supplier<Wiring> wiring) {
        this.transfers = transfers;
        this.mode = mode;
        this.policy = new PatchPolicy(mode);
        this.workers = new Lazy<>(() -> new Workers(wiring.get(), policy));
    }

    /** Returns the operations with which the source of a transfer offers patches. Any thread. */
    public Offers offers() {
        return workers.get().offers;
    }

    /** Answers an offer with the chosen base's index, if any. Throws {@link IllegalArgumentException} if malformed. */
    public CompletableFuture<byte[]> answerOffer(byte[] query) {
        Offer offer = Offer.decode(query);
        if (offer.transfer().source().equals(transfers.self().name())
                || workers.get().maker.awaitsBase(offer.target())) {
            return CompletableFuture.completedFuture(new byte[0]);
        }
        return workers.get().receivedOffers.add(offer).thenApply(decision -> {
            transfers.group().runOnLoop(workers.get().receiver::recheck);
            return decision.base().isPresent() ? new byte[] {(byte) decision.index()} : new byte[0];
        });
    }

    /** Repeats an offer; answers one byte if the offer exists. Throws {@link IllegalArgumentException} if malformed. */
    public CompletableFuture<byte[]> answerRepeatRequest(byte[] query) {
        FieldReader in = new FieldReader(query);
        boolean hasOffer = workers.get().maker.repeatOffer(TransferId.parse(in.text()), in.texts(Offer.BASES_MAX));
        return CompletableFuture.completedFuture(new byte[hasOffer ? 1 : 0]);
    }

    @Override
    public void missedOffer(TransferHeader header) {
        missedOffers.add(header.id());
    }

    @Override
    public PatchSupplier supplier(TransferHeader header) {
        if (PatchHandler.carriesPatch(header) || header.allowsOnlyRelaying(transfers.self())) {
            return PatchSupplier.NONE;
        }
        if (mode == PatchMode.NEVER) {
            return PatchSupplier.none(PatchPolicy.DISABLED_REASON);
        }
        if (!header.kind().announcesLength()) {
            return PatchSupplier.none("piped input");
        }
        if (!header.isWorthReusing()) {
            return PatchSupplier.NONE;
        }
        boolean isOffered = workers.ifStarted()
                .flatMap(started -> started.receivedOffers.of(header.id()))
                .isPresent();
        return isOffered || missedOffers.contains(header.id()) || header.isOpen()
                ? workers.get().receiver.supplier(header)
                : PatchSupplier.none(PatchReceiver.NO_OFFER_REASON);
    }

    @Override
    public ContentSink openSink(TransferHeader header) {
        return header.source().equals(transfers.self())
                ? ContentSink.NONE
                : workers.get().receiver.onTransferStarted(header);
    }

    @Override
    public TransferActor receive(TransferActor.Wiring actorWiring, TransferCore core) {
        return workers.get().receiver.mayStore(core.header())
                ? TransferActors.relayViaTemporaryFile(actorWiring, core, workers.get().resources.scratchDirectory)
                : TransferActors.relayFromMemory(actorWiring, core, "this node has not requested the patch");
    }

    @Override
    public void rateLimitChanged(TransferId id, long bitsPerSecond) {
        workers.ifStarted().ifPresent(started -> started.maker.setRateLimit(id, bitsPerSecond));
    }

    @Override
    public void ratesMeasured(AccessRate rate) {
        policy.recordDownloadRate(transfers.nowNanos(), rate.down());
    }

    @Override
    public void stateChanged(TransferHeader header, MemberState state) {
        workers.ifStarted().ifPresent(started -> {
            started.receiver.onStateChanged(header, state);
            if (state instanceof MemberState.Verified) {
                started.maker.onDownloadCached(header.id());
            }
        });
    }

    @Override
    public void ended(TransferId id) {
        workers.ifStarted().ifPresent(started -> {
            started.maker.onTransferEnded(id);
            started.receiver.onTransferEnded(id);
        });
    }
}
