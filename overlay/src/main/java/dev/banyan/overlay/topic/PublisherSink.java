package dev.banyan.overlay.topic;

import dev.banyan.overlay.base.threads.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.SinkShape;
import org.apache.pekko.stream.stage.AbstractGraphStageWithMaterializedValue;
import org.apache.pekko.stream.stage.GraphStageLogic;

/** A Pekko Streams sink that publishes values, and closes the publisher at the end. */
final class PublisherSink<T> extends AbstractGraphStageWithMaterializedValue<SinkShape<T>, CompletionStage<Done>> {
    private final Inlet<T> in = Inlet.create("Publisher.in");
    private final SinkShape<T> shape = SinkShape.of(in);
    private final Supplier<LivePublisher<T>> publishers;

    /** @param publishers supplies the publisher of each run */
    PublisherSink(Supplier<LivePublisher<T>> publishers) {
        this.publishers = publishers;
    }

    @Override
    public SinkShape<T> shape() {
        return shape;
    }

    @Override
    public Pair<GraphStageLogic, CompletionStage<Done>> createLogicAndMaterializedValuePair(Attributes attributes) {
        Logic logic = new Logic();
        return Pair.create(logic, logic.done.minimalCompletionStage());
    }

    private final class Logic extends PublisherLogic<T> {
        private final CompletableFuture<Done> done = new CompletableFuture<>();

        Logic() {
            super(shape, in, publishers.get());
        }

        @Override
        boolean offer(OutgoingMessage message) {
            return publisher.offer(message, null);
        }

        @Override
        boolean mayPull() {
            return true;
        }

        @Override
        void onAllPublished() {
            publisher.close().whenComplete((closed, failure) -> Futures.complete(done, closed, failure));
            completeStage();
        }

        @Override
        void onFailed(Throwable cause) {
            done.completeExceptionally(cause);
        }
    }
}
