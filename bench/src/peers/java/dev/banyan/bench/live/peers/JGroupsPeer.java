package dev.banyan.bench.live.peers;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.live.Pause;
import dev.banyan.bench.live.Wire;
import dev.banyan.bench.live.fanout.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.pbcast.GMS;
import org.jspecify.annotations.Nullable;

/** JGroups with the tcp.xml it comes with, and no delay in its sockets. */
public final class JGroupsPeer implements Peer {
    private static final Duration LOOK_EVERY = Duration.ofMillis(20);
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(1);
    private static final String CLUSTER = "bench";

    private @Nullable JChannel channel;

    /** Made by name. */
    public JGroupsPeer() {}

    @Override
    public JsonNode open(Seat seat, JsonNode publisher, Receiver receiver) throws Exception {
        String address = freeAddress(seat.host());
        JChannel opened = channel(
                address,
                publisher.isMissingNode() ? address : publisher.path("address").asText());
        ((TCP) opened.getProtocolStack().getTransport()).tcpNodelay(true);
        if (!publisher.isMissingNode()) {
            // While many JVMs start, discovery exceeds the default of 2 s, and members would found clusters of their
            // own. It still ends with the coordinator's first response.
            GMS membership = opened.getProtocolStack().findProtocol(GMS.class);
            membership.setJoinTimeout(JOIN_TIMEOUT.toMillis());
        }
        opened.setReceiver(new org.jgroups.Receiver() {
            @Override
            public void receive(Message message) {
                receiver.received(ByteBuffer.wrap(message.getArray()), message.getOffset());
            }
        });
        opened.connect(CLUSTER);
        channel = opened;
        return Wire.object().put("address", address);
    }

    /** As JGroups writes it. */
    static String freeAddress(String host) throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            return host + "[" + socket.getLocalPort() + "]";
        }
    }

    /**
     * A channel that is not connected yet.
     *
     * @param own its address
     * @param first that of the first member, which may be its own
     */
    static JChannel channel(String own, String first) throws Exception {
        System.setProperty("jgroups.bind_addr", own.substring(0, own.indexOf('[')));
        System.setProperty("jgroups.bind_port", own.replaceAll(".*\\[(.*)]", "$1"));
        System.setProperty("jgroups.tcpping.initial_hosts", first);
        return new JChannel("tcp.xml");
    }

    @Override
    public void connect(List<JsonNode> all) {
        while (channel().getView().size() < all.size()) {
            Pause.of(LOOK_EVERY);
        }
    }

    @Override
    public void publish(ByteBuffer message) throws Exception {
        // Kept until all have it.
        byte[] copy = new byte[message.remaining()];
        message.get(copy);
        channel().send(new BytesMessage(null, copy).setFlag(Message.TransientFlag.DONT_LOOPBACK));
    }

    @Override
    public void flush() {
        // Its bundler sends what was gathered by itself.
    }

    private JChannel channel() {
        return java.util.Objects.requireNonNull(channel);
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.close();
        }
    }
}
