package dev.banyan.server.admin.routes;

import dev.banyan.overlay.OverlayException;
import dev.banyan.tree.config.Durations;
import java.time.Duration;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/** Fails an upload if no bytes arrive for too long. Unlike {@code idleTimeout}, does not count back-pressured time. */
final class StallTimeout extends GraphStage<FlowShape<ByteString, ByteString>> {
    private static final String TIMER_KEY = "stalled";

    private final Inlet<ByteString> in = Inlet.create("StallTimeout.in");
    private final Outlet<ByteString> out = Outlet.create("StallTimeout.out");
    private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);
    private final Duration timeout;

    StallTimeout(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public FlowShape<ByteString, ByteString> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new TimerGraphStageLogic(shape) {
            {
                setHandler(in, new AbstractInHandler() {
                    @Override
                    public void onPush() {
                        cancelTimer(TIMER_KEY);
                        push(out, grab(in));
                    }
                });
                setHandler(out, new AbstractOutHandler() {
                    @Override
                    public void onPull() {
                        scheduleOnce(TIMER_KEY, timeout);
                        pull(in);
                    }
                });
            }

            @Override
            public void onTimer(Object key) {
                failStage(new OverlayException("the upload has stalled for " + Durations.format(timeout)));
            }
        };
    }
}
