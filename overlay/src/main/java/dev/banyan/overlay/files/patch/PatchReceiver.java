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
 * On the group's event loop, except where noted.
 */
final class PatchReceiver {
    static final String NO_OFFER = "the source offered no previous version";
    private static final String AWAITED_BASE = "it is needed as a base";

    /** The longest wait without a heartbeat or a part of the patch. */
    private static final Duration SILENCE_MAX = Offer.HEARTBEAT.multipliedBy(4);

    private static final long UNREQUESTED_BYTES_MAX = 2 << 20;

    private static final Duration TICK = Duration.ofSeconds(1);

    private final class Arrival implements ContentSink {
        final TransferHeader header;
        long progressNanos = transfers.nowNanos();
        boolean failed;
        volatile @Nullable VerifiedFile file;

        Arrival(TransferHeader header) {
            this.header = header;
        }

        @Override
        public void readable(VerifiedFile partial, long bytes) {}

        @Override
        public void complete(VerifiedFile whole, boolean digestChecked) {
            file = whole;
            group.later(PatchReceiver.this::advance);
        }
    }

    private final Patches.Wiring wiring;
    private final TransferWiring transfers;
    private final GroupContext group;
    private final HeardOffers offers;
    private final Bases stored;
    private final PatchMaker maker;

    /** By key. Like {@link #requests}, at most one for each running transfer. */
    private final Map<String, Arrival> arrivals = new HashMap<>();

    private final Set<Request> requests = new LinkedHashSet<>();

    PatchReceiver(Patches.Wiring wiring, HeardOffers offers, Bases stored, PatchMaker maker) {
        this.wiring = wiring;
        this.transfers = wiring.transfers();
        this.group = transfers.group();
        this.offers = offers;
        this.stored = stored;
        this.maker = maker;
    }

    PatchSupplier supplier(TransferHeader header) {
        return isAwaitedBase(header) ? PatchSupplier.none(AWAITED_BASE) : new Request(header);
    }

    /** Whether this node needs the content to make a patch of its own. It must then not wait for a patch, because the two sources could deadlock. */
    private boolean isAwaitedBase(TransferHeader header) {
        return header.kind().cacheKey().filter(maker::awaitsBase).isPresent();
    }

    /** Whether a patch may take disk space. A stripe plan can also make this node relay a patch that it has not requested. */
    boolean admits(TransferHeader patch) {
        return patch.fileBytes() <= UNREQUESTED_BYTES_MAX
                || requests.stream()
                        .anyMatch(request -> patch.kind().cacheKey().equals(Optional.ofNullable(request.key))
                                && patch.fileBytes() <= PatchFiles.patchBytesMax(request.header.fileBytes()));
    }

    ContentSink started(TransferHeader patch) {
        Arrival arrival = new Arrival(patch);
        arrivals.put(patch.kind().cacheKey().orElseThrow(), arrival);
        return arrival;
    }

    void stateChanged(TransferHeader patch, MemberState state) {
        patch.kind().cacheKey().map(arrivals::get).ifPresent(arrival -> {
            arrival.progressNanos = transfers.nowNanos();
            arrival.failed |= state instanceof MemberState.Failed;
            advance();
        });
    }

    void ended(TransferId id) {
        arrivals.values().removeIf(arrival -> arrival.header.id().equals(id));
    }

    /** Lets each waiting request check whether its offer or patch has arrived, failed or timed out. */
    void advance() {
        List.copyOf(requests).forEach(Request::advance);
    }

    private final class Request implements PatchSupplier {
        private final TransferHeader header;
        /** Null once the listener has received the outcome. */
        private @Nullable Listener waiting;
        /** The patch that this request has asked the coordinator for. */
        private @Nullable String key;

        private long startNanos;
        private volatile boolean released;

        Request(TransferHeader header) {
            this.header = header;
        }

        @Override
        public Optional<String> request(Listener listener) {
            group.later(() -> {
                waiting = listener;
                startNanos = transfers.nowNanos();
                requests.add(this);
                if (offers.of(header.id()).isEmpty()) {
                    new OfferRequest(wiring, offers, header, this::decline).start(stored);
                }
                tick();
            });
            return Optional.empty();
        }

        private void tick() {
            if (!released && !group.isOver()) {
                // Otherwise this node would mistake the wait for a stalled download, and take the download over.
                header.kind()
                        .cacheKey()
                        .ifPresent(target -> transfers.tell((coordinator, now) -> coordinator.fetching(now, target)));
                advance();
                group.later(TICK, this::tick);
            }
        }

        void advance() {
            Listener listener = waiting;
            if (listener == null) {
                return;
            }
            Optional<HeardOffers.Heard> heard = offers.of(header.id())
                    .filter(known -> known.decision().isDone() && known.offer().describes(header));
            if (heard.isPresent()) {
                HeardOffers.Decision decision = heard.get().decision().join();
                decision.base()
                        .ifPresentOrElse(
                                base -> await(
                                        heard.get(),
                                        base,
                                        heard.get()
                                                .offer()
                                                .choices()
                                                .get(decision.index())
                                                .key(),
                                        listener),
                                () -> decline(decision.reason()));
            } else if (hasElapsed(SILENCE_MAX, startNanos)) {
                decline(NO_OFFER);
            }
        }

        private void await(HeardOffers.Heard heard, Base base, String chosen, Listener listener) {
            Optional<String> refusal = heard.offer().refusal(chosen);
            if (refusal.isPresent()) {
                decline(refusal.get());
                return;
            }
            if (key == null) {
                key = chosen;
                listener.expected();
                transfers.tell((coordinator, now) -> coordinator.want(now, chosen, false));
            }
            Arrival arrival = arrivals.get(chosen);
            VerifiedFile file = arrival == null ? null : arrival.file;
            if (file != null) {
                waiting = null;
                listener.arrived(patch(base, file));
            } else if (arrival != null && arrival.failed) {
                decline("it could not be stored");
            } else if (arrival == null && isAwaitedBase(header)) {
                decline(AWAITED_BASE);
            } else if (hasElapsed(
                    SILENCE_MAX, Math.max(startNanos, arrival == null ? heard.nanos() : arrival.progressNanos))) {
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
                    return PatchResources.run(wiring.resources().decoder.apply(header.fileBytes()), () -> {
                        new PatchFiles(wiring.resources(), () -> released)
                                .decode(base, file, header.fileBytes(), target);
                        return true;
                    });
                }
            };
        }

        private void decline(String reason) {
            Optional.ofNullable(waiting).ifPresent(listener -> listener.declined(reason));
            waiting = null;
        }

        /** A complete patch stays until its transfer ends, because other members may receive it from here. */
        @Override
        public void release() {
            released = true;
            group.later(() -> {
                requests.remove(this);
                String unwanted = key;
                if (unwanted != null && requests.stream().noneMatch(other -> unwanted.equals(other.key))) {
                    transfers.tell((coordinator, now) -> coordinator.unwant(now, unwanted));
                    Arrival arrival = arrivals.get(unwanted);
                    if (arrival != null && arrival.file == null) {
                        transfers.tell((coordinator, now) -> coordinator.release(now, unwanted));
                    }
                }
            });
        }
    }
}
