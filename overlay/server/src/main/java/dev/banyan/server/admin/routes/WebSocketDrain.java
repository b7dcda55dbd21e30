package dev.banyan.server.admin.routes;

import java.time.Duration;
import org.apache.pekko.http.javadsl.model.ws.Message;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;

/**
 * Forwards the messages of a WebSocket. After downstream cancels, discards them until the peer closes or a timeout
 * expires. Unread messages would hide the peer's close from Pekko HTTP and make the kernel reset the connection, which
 * can destroy this node's final message on its way to the peer. Draining needs its own timeout, because Pekko HTTP's
 * close timeout starts only after the final message has been sent.
 */
final class WebSocketDrain extends GraphStage<FlowShape<Message, Message>> {
    private static final String TIMEOUT_TIMER = "end";

    private final Inlet<Message> in = Inlet.create("WebSocketDrain.in");
    private final Outlet<Message> out = Outlet.create("WebSocketDrain.out");
    private final FlowShape<Message, Message> shape = FlowShape.of(in, out);
    private final Materializer materializer;
    private final Duration timeout;

    /**
     * @param materializer consumes the parts of discarded messages
     * @param timeout how long to drain
     */
    WebSocketDrain(Materializer materializer, Duration timeout) {
        this.materializer = materializer;
        this.timeout = timeout;
    }

    @Override
    public FlowShape<Message, Message> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new TimerGraphStageLogic(shape) {
            {
                setHandler(in, new AbstractInHandler() {
                    @Override
                    public void onPush() {
                        Message message = grab(in);
                        if (isClosed(out)) {
                            drop(message, materializer);
                            pull(in);
                        } else {
                            push(out, message);
                        }
                    }
                });
                setHandler(out, new AbstractOutHandler() {
                    @Override
                    public void onPull() {
                        pull(in);
                    }

                    @Override
                    public void onDownstreamFinish(Throwable cause) {
                        scheduleOnce(TIMEOUT_TIMER, timeout);
                        if (!hasBeenPulled(in)) {
                            pull(in);
                        }
                    }
                });
            }

            @Override
            public void onTimer(Object timerKey) {
                completeStage();
            }
        };
    }

    /** Consumes and discards a message. */
    static void drop(Message message, Materializer materializer) {
        if (!message.isStrict()) {
            if (message.isText()) {
                message.asTextMessage().getStreamedText().runWith(Sink.ignore(), materializer);
            } else {
                message.asBinaryMessage().getStreamedData().runWith(Sink.ignore(), materializer);
            }
        }
    }
}
