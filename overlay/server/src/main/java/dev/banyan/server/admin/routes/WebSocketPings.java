package dev.banyan.server.admin.routes;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.TLSProtocol.SendBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * Adds pings to the output of a connection once it is a WebSocket. Under back-pressure, this node does not read far
 * enough to see that the peer has closed the connection, so only a failed write reveals that the peer is gone. Pekko's
 * own pings stop under back-pressure. Each element is a whole frame, so a ping fits between any two elements.
 */
final class WebSocketPings extends GraphStage<FlowShape<SslTlsOutbound, SslTlsOutbound>> {
    private static final SendBytes PING = new SendBytes(ByteString.fromInts(0x89, 0));

    private final Inlet<SslTlsOutbound> in = Inlet.create("WebSocketPings.in");
    private final Outlet<SslTlsOutbound> out = Outlet.create("WebSocketPings.out");
    private final FlowShape<SslTlsOutbound, SslTlsOutbound> shape = FlowShape.of(in, out);
    private final BooleanSupplier isUpgraded;
    private final Duration interval;

    WebSocketPings(BooleanSupplier isUpgraded, Duration interval) {
        this.isUpgraded = isUpgraded;
        this.interval = interval;
    }

    @Override
    public FlowShape<SslTlsOutbound, SslTlsOutbound> shape() {
        return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
        return new TimerGraphStageLogic(shape) {
            {
                setHandler(in, new AbstractInHandler() {
                    @Override
                    public void onPush() {
                        if (isUpgraded.getAsBoolean() && !isTimerActive(PING)) {
                            scheduleWithFixedDelay(PING, interval, interval);
                        }
                        forward();
                    }

                    @Override
                    public void onUpstreamFinish() {
                        forward();
                    }
                });
                setHandler(out, new AbstractOutHandler() {
                    @Override
                    public void onPull() {
                        forward();
                    }
                });
            }

            // Passes on an element if there is demand. The element waits in the inlet if a ping has used up the demand.
            private void forward() {
                if (isAvailable(in) && isAvailable(out)) {
                    push(out, grab(in));
                }
                if (isClosed(in) && !isAvailable(in)) {
                    completeStage();
                } else if (isAvailable(out) && !hasBeenPulled(in)) {
                    pull(in);
                }
            }

            @Override
            public void onTimer(Object key) {
                if (isAvailable(out)) {
                    push(out, PING);
                }
            }
        };
    }
}
