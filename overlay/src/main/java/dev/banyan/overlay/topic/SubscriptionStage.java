package dev.banyan.overlay.topic;

import dev.banyan.overlay.Delivery;
import dev.banyan.overlay.ListenOptions;
import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Subscription;
import dev.banyan.overlay.TopicCodec;
import dev.banyan.overlay.base.threads.Futures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.stage.AbstractGraphStageWithMaterializedValue;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.jspecify.annotations.Nullable;

/**
 * A Pekko Streams source that emits the deliveries of a subscription. It decodes them on the stream's own thread.
 *
 * @param <E> the element that is emitted for a delivery
 */
final class SubscriptionStage<T, E> extends AbstractGraphStageWithMaterializedValue<SourceShape<E>, Subscription> {
    private final Outlet<E> out = Outlet.create("Subscription.out");
    private final SourceShape<E> shape = SourceShape.of(out);
    private final TopicWiring wiring;
    private final TopicCodec<T> codec;
    private final ListenOptions options;
    private final BiFunction<String, Delivery<T>, E> toElement;

    /** @param toElement creates the emitted element from the topic and the delivery */
    SubscriptionStage(
            TopicWiring wiring,
            TopicCodec<T> codec,
            ListenOptions options,
            BiFunction<String, Delivery<T>, E> toElement) {
        this.wiring = wiring;
        this.codec = codec;
        this.options = options;
        this.toElement = toElement;
    }

    @Override
    public SourceShape<E> shape() {
        return shape;
    }

    @Override
    public Pair<GraphStageLogic, Subscription> createLogicAndMaterializedValuePair(Attributes attributes) {
        Logic logic = new Logic(attributes);
        return Pair.create(logic, logic);
    }

    /** Asks the supervision strategy whether to skip, as Pekko's own stages do after an exception in user code. */
    private static boolean skipsUndecodable(Attributes attributes, OverlayException undecodable) {
        return attributes
                .getAttribute(ActorAttributes.SupervisionStrategy.class)
                .map(strategy -> !Supervision.stop().equals(strategy.decider().apply(undecodable)))
                .orElse(false);
    }

    private final class Logic extends GraphStageLogic implements Subscription {
        private final AsyncCallback<NotUsed> emitCallback = createAsyncCallback(_ -> emitAvailable());
        private final AsyncCallback<NotUsed> completeCallback = createAsyncCallback(_ -> completeStage());
        private final AsyncCallback<NotUsed> drainCallback = createAsyncCallback(_ -> drainReader());
        private final CompletableFuture<Done> ended = new CompletableFuture<>();
        private final SubscriptionReader<T> reader;
        private @Nullable OverlayException failure;

        Logic(Attributes attributes) {
            super(shape);
            this.reader = new SubscriptionReader<>(
                    wiring,
                    codec,
                    undecodable -> skipsUndecodable(attributes, undecodable),
                    () -> emitCallback.invoke(NotUsed.getInstance()));
            attributes.getAttribute(SharedDelivery.class).ifPresent(reader::share);
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    emitAvailable();
                }
            });
        }

        @Override
        public CompletionStage<Done> ready() {
            return reader.whenReady();
        }

        @Override
        public CompletionStage<Done> ended() {
            return ended;
        }

        @Override
        public void cancel() {
            reader.stopLimiter(true);
            completeCallback.invoke(NotUsed.getInstance());
        }

        @Override
        public CompletionStage<Done> drain() {
            drainCallback.invoke(NotUsed.getInstance());
            return ended;
        }

        @Override
        public void acknowledge(Delivery<?> delivery) {
            reader.acknowledge(delivery);
        }

        @Override
        public Optional<String> cursor() {
            return reader.cursor();
        }

        private void drainReader() {
            reader.drain();
        }

        @Override
        public void preStart() {
            reader.open(options);
        }

        @Override
        public void postStop() {
            reader.close();
            OverlayException failed = failure;
            reader.whenReleased(saveFailure -> wiring.runtime()
                    .callbacks()
                    .execute(() -> Futures.complete(ended, Done.getInstance(), failed == null ? saveFailure : failed)));
        }

        private void emitAvailable() {
            while (isAvailable(out) && !isClosed(out)) {
                Delivery<T> next;
                try {
                    next = reader.next();
                } catch (OverlayException e) {
                    failure = e;
                    failStage(e);
                    return;
                }
                if (next != null) {
                    push(out, toElement.apply(reader.topic(), next));
                } else {
                    if (reader.isClosed()) {
                        completeStage();
                    }
                    return;
                }
            }
        }
    }
}
