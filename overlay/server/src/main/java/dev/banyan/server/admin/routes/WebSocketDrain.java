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
 * Passes messages of a WebSocket on, and when nobody wants them any more reads and drops the rest until the peer closes.
 * Messages left unread would stop Pekko HTTP from seeing the peer's close, and make the kernel reset the connection in
 * the end; a reset can destroy the last words on their way to the peer. Who does not read these is read no longer than a
 * bound: Pekko HTTP waits for its close only once they are sent.
 */
final class WebSocketDrain extends GraphStage<FlowShape<Message, Message>> {
    private static final String END = "end";

    private final Inlet<Message> in = Inlet.create("HearOut.in");
    private final Outlet<Message> out = Outlet.create("HearOut.out");
    private final FlowShape<Message, Message> shape = FlowShape.of(in, out);
    private final Materializer materializer;
    private final Duration atMost;

    /**
     * @param materializer reads parts of dropped messages
     * @param atMost how long it reads what nobody wants
     */
    WebSocketDrain(Materializer materializer, Duration atMost) {
        this.materializer = materializer;
        this.atMost = atMost;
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
                        scheduleOnce(END, atMost);
                        if (!hasBeenPulled(in)) {
                            pull(in);
                        }
                    }
                });
            }

            @Override
            public void onTimer(Object end) {
                completeStage();
            }
        };
    }

    /** Reads a message that nobody wants, all of it. */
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
