package dev.banyan.bench.live.peers;

import com.fasterxml.jackson.databind.JsonNode;
import dev.banyan.bench.harness.JsonTrees;
import dev.banyan.bench.harness.Pause;
import dev.banyan.bench.live.fanout.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jgroups.BytesMessage;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.conf.ConfiguratorFactory;
import org.jgroups.conf.ProtocolStackConfigurator;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.ProtocolStack;
import org.jspecify.annotations.Nullable;

/** JGroups with its bundled tcp.xml and TCP_NODELAY. */
public final class JGroupsPeer implements Peer {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String CLUSTER = "bench";

    private @Nullable JChannel channel;

    @Override
    public JsonNode open(Setup setup, JsonNode publisher, Receiver receiver) throws Exception {
        String address = freeAddress(setup.host());
        JChannel opened = channel(
                address,
                publisher.isMissingNode() ? address : publisher.path("address").asText());
        ((TCP) opened.getProtocolStack().getTransport()).tcpNodelay(true);
        extendTimeouts(opened.getProtocolStack(), publisher.isMissingNode());
        opened.setReceiver(new org.jgroups.Receiver() {
            @Override
            public void receive(Message message) {
                receiver.received(ByteBuffer.wrap(message.getArray()), message.getOffset());
            }
        });
        opened.connect(CLUSTER);
        channel = opened;
        return JsonTrees.object().put("address", address);
    }

    /**
     * While dozens of JVMs start on a few cores, the defaults of 1 to 2 s drop connections, exclude live members and
     * split the cluster. None of these timeouts delays a step that succeeds.
     */
    private static void extendTimeouts(ProtocolStack stack, boolean isFirst) {
        int millis = (int) TIMEOUT.toMillis();
        ((TCP) stack.getTransport()).setSockConnTimeout(millis).setPeerAddrReadTimeout(millis);
        stack.<VERIFY_SUSPECT2>findProtocol(VERIFY_SUSPECT2.class).setTimeout(millis);
        if (!isFirst) {
            stack.<GMS>findProtocol(GMS.class).setJoinTimeout(millis);
        }
    }

    /** Returns an address with a free port, in JGroups' form {@code HOST[PORT]}. */
    static String freeAddress(String host) throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            return host + "[" + socket.getLocalPort() + "]";
        }
    }

    /** Returns an unconnected channel, given its own address and that of the first member, which may be the same. */
    static JChannel channel(String own, String first) throws Exception {
        String host = own.substring(0, own.indexOf('['));
        // The failure detector reads its address from this property.
        System.setProperty("jgroups.bind_addr", host);
        System.setProperty("jgroups.tcpping.initial_hosts", first);
        ProtocolStackConfigurator stack = ConfiguratorFactory.getStackConfigurator("tcp.xml");
        // By default, the transport and its diagnostics listen on the machine's network.
        Map<String, String> transport = stack.getProtocolStack().getFirst().getProperties();
        transport.put("bind_addr", host);
        transport.put("bind_port", own.replaceAll(".*\\[(.*)]", "$1"));
        transport.put("diag.enabled", "false");
        return new JChannel(stack);
    }

    @Override
    public void connect(List<JsonNode> all) {
        while (channel().getView().size() < all.size()) {
            Pause.of(POLL_INTERVAL);
        }
    }

    @Override
    public void publish(ByteBuffer message) throws Exception {
        // JGroups retains the array until all members have the message.
        byte[] copy = new byte[message.remaining()];
        message.get(copy);
        channel().send(new BytesMessage(null, copy).setFlag(Message.TransientFlag.DONT_LOOPBACK));
    }

    private JChannel channel() {
        return Objects.requireNonNull(channel);
    }

    @Override
    public void close() {
        if (channel != null) {
            channel.close();
        }
    }
}
