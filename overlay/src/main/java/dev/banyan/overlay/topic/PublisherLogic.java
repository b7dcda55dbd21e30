package dev.banyan.overlay.topic;

import dev.banyan.overlay.Headers;
import dev.banyan.overlay.OverlayException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.AbruptStageTerminationException;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Shape;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.jspecify.annotations.Nullable;

/** The base logic of {@link PublisherSink} and {@link PublisherFlow}. It pulls the next value when the publisher has accepted the previous one. */
abstract class PublisherLogic<T> extends GraphStageLogic {
    final LivePublisher<T> publisher;
    private final Inlet<T> in;
    private final AsyncCallback<NotUsed> advanceCallback = createAsyncCallback(_ -> advance());

    @SuppressWarnings("UnnecessaryLambda") // a field, so that the hot path allocates no lambda
    private final Runnable wakeTask = () -> advanceCallback.invoke(NotUsed.getInstance());

    private @Nullable OutgoingMessage held;
    private boolean inputEnded;
    private boolean finished;

    PublisherLogic(Shape shape, Inlet<T> in, LivePublisher<T> publisher) {
        super(shape);
        this.in = in;
        this.publisher = publisher;
        setHandler(in, new AbstractInHandler() {
            @Override
            public void onPush() {
                try {
                    held = publisher.encode(grab(in), Headers.NONE);
                } catch (OverlayException e) {
                    closeAndFail(e);
                    return;
                }
                advance();
            }

            @Override
            public void onUpstreamFinish() {
                inputEnded = true;
                setKeepGoing(true);
                advance();
            }

            @Override
            public void onUpstreamFailure(Throwable cause) {
                closeAndFail(cause);
            }
        });
    }

    /** Publishes the message, or returns false if the publisher's buffer has no room for it. */
    abstract boolean offer(OutgoingMessage message);

    abstract boolean mayPull();

    /** Called when the whole input has been published. Must close the publisher. */
    abstract void onAllPublished();

    /** Called when the stage fails, after the publisher has been closed. */
    abstract void onFailed(Throwable cause);

    /** Schedules {@link #advance} on the stream's thread. May be called from any thread. */
    final void wake() {
        wakeTask.run();
    }

    @Override
    public final void preStart() {
        publisher.whenStopped(wakeTask);
        advance();
    }

    @Override
    public final void postStop() {
        if (!finished) {
            finished = true;
            publisher.close();
            onFailed(new AbruptStageTerminationException(this));
        }
    }

    /** Publishes the held message if there is room, and then pulls the next value or finishes. */
    void advance() {
        if (finished) {
            return;
        }
        try {
            if (held != null || !inputEnded) {
                publisher.checkOpen();
            }
            while (held != null) {
                if (offer(held)) {
                    held = null;
                } else if (publisher.addRoomWaiter(held.bytes(), wakeTask)) {
                    return;
                }
            }
        } catch (OverlayException e) {
            onRefused(e);
            return;
        }
        if (inputEnded) {
            finished = true;
            onAllPublished();
        } else if (mayPull() && !hasBeenPulled(in)) {
            pull(in);
        }
    }

    /** Called when the publisher rejects a message, or has stopped. */
    void onRefused(OverlayException why) {
        closeAndFail(why);
    }

    final void closeAndFail(Throwable cause) {
        finished = true;
        publisher.close();
        onFailed(cause);
        failStage(cause);
    }

    final void closeAndComplete() {
        finished = true;
        publisher.close();
        completeStage();
    }
}
