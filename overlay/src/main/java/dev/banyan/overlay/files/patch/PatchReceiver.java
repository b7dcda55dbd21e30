package dev.banyan.overlay.files.patch;

import dev.banyan.overlay.engine.bulk.ContentSink;
import dev.banyan.overlay.engine.bulk.PatchSupplier;
import dev.banyan.overlay.engine.bulk.disk.VerifiedFile;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.files.transfers.TransferWiring;
import dev.banyan.overlay.group.GroupContext;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the patches that this member has chosen from {@linkplain Offer offers}, and receives each into an unnamed file.
 * Runs on the group's event loop, except where noted.
 */
final class PatchReceiver {
    static final String NO_OFFER_REASON = "the source offered no previous version";
    private static final String AWAITED_BASE_REASON = "it is needed as a base";

    /** The longest wait without a heartbeat or a part of the patch. */
    private static final Duration SILENCE_MAX = Offer.HEARTBEAT_INTERVAL.multipliedBy(4);

    private static final long UNREQUESTED_BYTES_MAX = 2 << 20;

    private static final Duration TICK_INTERVAL = Duration.ofSeconds(1);

    private final class IncomingPatch implements ContentSink {
        final TransferHeader header;
        long lastProgressNanos = transfers.nowNanos();
        boolean failed;
        volatile @Nullable VerifiedFile file;

        IncomingPatch(TransferHeader header) {
            this.header = header;
        }

        @Override
        public void onReadable(VerifiedFile partial, long bytes) {}

        @Override
        public void onComplete(VerifiedFile whole, boolean digestChecked) {
            file = whole;
            group.runOnLoop(PatchReceiver.this::recheck);
        }
    }

    private final Patches.Wiring wiring;
    private final TransferWiring transfers;
    private final GroupContext group;
    private final ReceivedOffers offers;
    private final BaseFinder baseFinder;
    private final PatchMaker maker;

    /** By cache key. Bounded, like {@link #requests}, by the number of running transfers. */
    private final Map<String, IncomingPatch> incomingPatches = new HashMap<>();

    private final Set<Request> requests = new LinkedHashSet<>();

    PatchReceiver(Patches.Wiring wiring, ReceivedOffers offers, BaseFinder baseFinder, PatchMaker maker) {
        this.wiring = wiring;
        this.transfers = wiring.transfers();
        this.group = transfers.group();
        this.offers = offers;
        this.baseFinder = baseFinder;
        this.maker = maker;
    }

    PatchSupplier supplier(TransferHeader header) {
        return isAwaitedBase(header) ? PatchSupplier.none(AWAITED_BASE_REASON) : new Request(header);
    }

    /**
     * Whether this node needs the content as the base of a patch that it makes. It must then not wait for a patch for
     * that content, because two sources could end up waiting for each other's patches.
     */
    private boolean isAwaitedBase(TransferHeader header) {
        return header.kind().cacheKey().filter(maker::awaitsBase).isPresent();
    }

    /** Whether to store a patch. A small one is stored even if unrequested, as this node might have to relay it. */
    boolean mayStore(TransferHeader patch) {
        return patch.fileBytes() <= UNREQUESTED_BYTES_MAX
                || requests.stream()
                        .anyMatch(request -> patch.kind().cacheKey().equals(Optional.ofNullable(request.patchKey))
                                && patch.fileBytes() <= PatchCodecRunner.patchBytesMax(request.header.fileBytes()));
    }

    ContentSink onTransferStarted(TransferHeader patch) {
        IncomingPatch incoming = new IncomingPatch(patch);
        incomingPatches.put(patch.kind().cacheKey().orElseThrow(), incoming);
        return incoming;
    }

    void onStateChanged(TransferHeader patch, MemberState state) {
        patch.kind().cacheKey().map(incomingPatches::get).ifPresent(incoming -> {
            incoming.lastProgressNanos = transfers.nowNanos();
            incoming.failed |= state instanceof MemberState.Failed;
            recheck();
        });
    }

    void onTransferEnded(TransferId id) {
        incomingPatches.values().removeIf(incoming -> incoming.header.id().equals(id));
    }

    /** Lets each waiting request check whether its offer or patch has arrived, failed or timed out. */
    void recheck() {
        List.copyOf(requests).forEach(Request::recheck);
    }

    private final class Request implements PatchSupplier {
        private final TransferHeader header;
        /** Null before the request starts, and once the listener has received the outcome. */
        private @Nullable Listener waitingListener;
        /** The cache key of the patch that this request has asked the coordinator for; null until then. */
        private @Nullable String patchKey;

        private long startNanos;
        private volatile boolean released;

        Request(TransferHeader header) {
            this.header = header;
        }

        @Override
        public Optional<String> request(Listener listener) {
            group.runOnLoop(() -> {
                waitingListener = listener;
                startNanos = transfers.nowNanos();
                requests.add(this);
                if (offers.of(header.id()).isEmpty()) {
                    new OfferRequest(wiring, offers, header, this::decline).start(baseFinder);
                }
                tick();
            });
            return Optional.empty();
        }

        private void tick() {
            if (!released && !group.isOver()) {
                // Report progress while waiting, or this node would deem the download stalled and take it over.
                header.kind()
                        .cacheKey()
                        .ifPresent(target -> transfers.tellCoordinator(
                                (coordinator, now) -> coordinator.downloadProgressed(now, target)));
                recheck();
                group.runOnLoop(TICK_INTERVAL, this::tick);
            }
        }

        void recheck() {
            Listener listener = waitingListener;
            if (listener == null) {
                return;
            }
            Optional<ReceivedOffers.ReceivedOffer> received = offers.of(header.id())
                    .filter(known -> known.decision().isDone() && known.offer().describes(header));
            if (received.isPresent()) {
                ReceivedOffers.Decision decision = received.get().decision().join();
                decision.base()
                        .ifPresentOrElse(
                                base -> pollChosenPatch(
                                        received.get(),
                                        base,
                                        received.get()
                                                .offer()
                                                .choices()
                                                .get(decision.index())
                                                .key(),
                                        listener),
                                () -> decline(decision.reason()));
            } else if (hasElapsed(SILENCE_MAX, startNanos)) {
                decline(NO_OFFER_REASON);
            }
        }

        private void pollChosenPatch(
                ReceivedOffers.ReceivedOffer received, Base base, String chosenKey, Listener listener) {
            Optional<String> refusal = received.offer().refusal(chosenKey);
            if (refusal.isPresent()) {
                decline(refusal.get());
                return;
            }
            if (patchKey == null) {
                patchKey = chosenKey;
                listener.patchExpected();
                transfers.tellCoordinator((coordinator, now) -> coordinator.want(now, chosenKey, false));
            }
            IncomingPatch incoming = incomingPatches.get(chosenKey);
            VerifiedFile file = incoming == null ? null : incoming.file;
            if (file != null) {
                waitingListener = null;
                listener.arrived(patch(base, file));
            } else if (incoming != null && incoming.failed) {
                decline("it could not be stored");
            } else if (incoming == null && isAwaitedBase(header)) {
                decline(AWAITED_BASE_REASON);
            } else if (hasElapsed(
                    SILENCE_MAX,
                    Math.max(startNanos, incoming == null ? received.arrivalNanos() : incoming.lastProgressNanos))) {
                decline("it did not arrive");
            }
        }

        private boolean hasElapsed(Duration duration, long sinceNanos) {
            return transfers.nowNanos() - sinceNanos >= duration.toNanos();
        }

        private Patch patch(Base base, VerifiedFile file) {
            return new Patch() {
                @Override
                public long sizeBytes() {
                    return file.sizeBytes();
                }

                @Override
                public CompletionStage<?> restore(OutputStream target) {
                    return PatchResources.callAsync(
                            wiring.resources().decoderForSize.apply(header.fileBytes()), () -> {
                                new PatchCodecRunner(wiring.resources(), () -> released)
                                        .decode(base, file, header.fileBytes(), target);
                                return true;
                            });
                }
            };
        }

        private void decline(String reason) {
            Optional.ofNullable(waitingListener).ifPresent(listener -> listener.declined(reason));
            waitingListener = null;
        }

        /** A complete patch stays until its transfer ends, because other members may fetch it from this node. */
        @Override
        public void release() {
            released = true;
            group.runOnLoop(() -> {
                requests.remove(this);
                String releasedKey = patchKey;
                if (releasedKey != null && requests.stream().noneMatch(other -> releasedKey.equals(other.patchKey))) {
                    transfers.tellCoordinator((coordinator, now) -> coordinator.unwant(now, releasedKey));
                    IncomingPatch incoming = incomingPatches.get(releasedKey);
                    if (incoming != null && incoming.file == null) {
                        transfers.tellCoordinator((coordinator, now) -> coordinator.contentEvicted(now, releasedKey));
                    }
                }
            });
        }
    }
}
