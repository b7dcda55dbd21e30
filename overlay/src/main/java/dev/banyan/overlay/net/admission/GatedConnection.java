package dev.banyan.overlay.net.admission;

import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Relays between an accepted socket and the Pekko stream that serves it. This actor reads the first bytes itself, so that a silent connection
 * costs no stream and no TLS buffers. The socket is reset when this actor stops.
 *
 * <p>An HTTP connection is closed when it is idle: no bytes move, none wait for the peer to read, and the server has not
 * {@linkplain PortGate#allowIdleUntil exempted} it. A peer that reads slowly is thus not idle, unless its access has
 * been revoked; a dead peer is detected by TCP.
 */
final class GatedConnection extends AbstractActorWithTimers {
    /** Timer ticks per idle timeout. Idle time is counted in ticks, so a pause of this process adds only one tick. */
    private static final int IDLE_TICKS = 8;

    private enum Timer {
        IDLE
    }

    private static final String FRAME_SIZE_SETTING = "pekko.remote.artery.advanced.maximum-frame-size";

    private final ActorRef socket;
    private final Tcp.Connected addresses;
    private final PortGate gate;
    private int idleTicks;

    /** The event with which the socket will acknowledge the stream's pending write, of which there is at most one. */
    private Tcp.@Nullable Event awaitedAck;

    /** Bytes received before the stream requested data. */
    private ByteString buffered = ByteString.emptyByteString();

    private GatedConnection(ActorRef socket, Tcp.Connected addresses, PortGate gate) {
        this.socket = socket;
        this.addresses = addresses;
        this.gate = gate;
    }

    static Props props(ActorRef socket, Tcp.Connected addresses, PortGate gate) {
        return Props.create(GatedConnection.class, () -> new GatedConnection(socket, addresses, gate));
    }

    /** Registers as the socket's handler, with the options that a Pekko stream would use. */
    @Override
    public void preStart() {
        gate.connectionOpened(addresses.remoteAddress());
        getContext().watch(socket);
        socket.tell(TcpMessage.register(getSelf(), true, false), getSelf());
        socket.tell(TcpMessage.resumeReading(), getSelf());
    }

    @Override
    public void postStop() {
        gate.connectionClosed(addresses.remoteAddress());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tcp.Received.class, received -> bufferAndCheckFirstBytes(received.data()))
                .match(
                        Tcp.Register.class,
                        register -> getContext().become(relaying(getContext().watch(register.handler()))))
                .matchAny(_ -> stop())
                .build();
    }

    private void bufferAndCheckFirstBytes(ByteString data) {
        buffered = buffered.concat(data);
        tellListener(new GatedListener.DataArrived());
        FirstFrame frame = gate.handshake() == PortGate.Handshake.ARTERY_FRAME
                ? FirstFrame.of(
                        buffered, getContext().getSystem().settings().config().getBytes(FRAME_SIZE_SETTING))
                : FirstFrame.COMPLETE;
        switch (frame) {
            case INCOMPLETE -> socket.tell(TcpMessage.resumeReading(), getSelf());
            case COMPLETE -> tellListener(new GatedListener.Ready(getSelf(), addresses));
            case INVALID -> stop();
        }
    }

    private Receive relaying(ActorRef stream) {
        if (gate.handshake() == PortGate.Handshake.HTTP_REQUEST) {
            getTimers()
                    .startTimerWithFixedDelay(
                            Timer.IDLE, Timer.IDLE, gate.timeout().dividedBy(IDLE_TICKS));
        }
        return receiveBuilder()
                .matchEquals(Timer.IDLE, _ -> {
                    boolean backPressured = awaitedAck != null && !gate.isRevoked(addresses.remoteAddress());
                    idleTicks = backPressured || gate.isIdleAllowed(addresses.remoteAddress()) ? 0 : idleTicks + 1;
                    if (idleTicks > IDLE_TICKS) {
                        stop();
                    }
                })
                .match(Terminated.class, _ -> stop())
                .matchEquals(TcpMessage.resumeReading(), _ -> !buffered.isEmpty(), _ -> {
                    stream.tell(new Tcp.Received(buffered), getSelf());
                    buffered = ByteString.emptyByteString();
                })
                .match(Tcp.Write.class, Tcp.Write::wantsAck, write -> {
                    awaitedAck = write.ack();
                    socket.tell(write, getSelf());
                })
                .match(Tcp.Command.class, command -> socket.tell(command, getSelf()))
                .matchAny(event -> {
                    idleTicks = 0;
                    if (event.equals(awaitedAck)) {
                        awaitedAck = null;
                    }
                    stream.tell(event, getSelf());
                })
                .build();
    }

    private void tellListener(Object message) {
        getContext().getParent().tell(message, getSelf());
    }

    private void stop() {
        getContext().stop(getSelf());
    }
}
