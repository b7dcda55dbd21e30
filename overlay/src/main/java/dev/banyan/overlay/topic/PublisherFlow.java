package dev.banyan.overlay.topic;

import dev.banyan.overlay.OverlayException;
import dev.banyan.overlay.Receipt;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;

/** A Pekko Streams flow that publishes values and emits their receipts, in order. */
final class PublisherFlow<T> extends GraphStage<FlowShape<T, Receipt>> {
    private final Inlet<T> in = Inlet.create("Publisher.in");
    private final Outlet<Receipt> out = Outlet.create("Publisher.receipts");
    private final FlowShape<T, Receipt> shape = FlowShape.of(in, out);
    private final Supplier<LivePublisher<T>> publishers;

    /** @param publishers supplies the publisher of each run */
    PublisherFlow(Supplier<LivePublisher<T>> publishers) {
        this.publishers = publishers;
    }

    @Override
    public FlowShape<T, Receipt> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new Logic();
    }

    private final class Logic extends PublisherLogic<T> {
        /** The receipts that have not been emitted, in the order of their messages. */
        private final ArrayDeque<CompletableFuture<Receipt>> receipts = new ArrayDeque<>();

        private boolean allPublished;

        Logic() {
            super(shape, in, publishers.get());
            setHandler(out, new AbstractOutHandler() {
                @Override
                public void onPull() {
                    advance();
                }

                @Override
                public void onDownstreamFinish(Throwable cause) {
                    closeAndComplete();
                }
            });
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // the callback handles both outcomes
        boolean offer(OutgoingMessage message) {
            CompletableFuture<Receipt> receipt = new CompletableFuture<>();
            if (!publisher.offer(message, receipt)) {
                return false;
            }
            receipts.add(receipt);
            receipt.whenComplete((_, _) -> wake());
            return true;
        }

        @Override
        boolean mayPull() {
            return receipts.size() < publisher.receiptsMax();
        }

        /** Checks the receipts first, because a failed receipt explains why the publisher has stopped. */
        @Override
        void advance() {
            if (emitReceipt()) {
                super.advance();
                completeIfDone();
            }
        }

        /** Emits the oldest receipt if complete and in demand. If it failed, fails the stage and returns false. */
        private boolean emitReceipt() {
            CompletableFuture<Receipt> first = receipts.peek();
            if (first != null && first.isDone()) {
                if (first.isCompletedExceptionally()) {
                    closeAndFail(failureOf(first));
                    return false;
                }
                if (isAvailable(out)) {
                    receipts.remove();
                    push(out, first.join());
                }
            }
            return true;
        }

        /** Fails the stage, but only after the receipts of earlier messages have been emitted. */
        @Override
        void onRefused(OverlayException why) {
            if (receipts.isEmpty()) {
                closeAndFail(why);
            }
        }

        private static Throwable failureOf(CompletableFuture<Receipt> failed) {
            return failed.handle((_, why) -> why).join();
        }

        private void completeIfDone() {
            if (allPublished && receipts.isEmpty()) {
                completeStage();
            }
        }

        @Override
        void onAllPublished() {
            allPublished = true;
            publisher.close();
        }

        @Override
        void onFailed(Throwable cause) {
            receipts.clear();
        }
    }
}
