package dev.banyan.bench.distribute;

import dev.banyan.bench.harness.Parallel;
import dev.banyan.sim.NetworkShape.Rates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The router of a {@link ShapedNetwork}. It receives the hosts' IPv4 packets as VXLAN datagrams (RFC 7348), and
 * forwards each at the time that a {@link PacketScheduler} assigns to it. The last byte of a host's IP and MAC
 * addresses is its index plus one.
 */
final class Router {
    static final int PORT = 4789;
    static final int DATAGRAM_BYTES_MAX = 1600;

    /** Packets are handled in batches, because a wake-up costs more than a packet. */
    private static final long TICK_NANOS = 1_000_000;

    private static final int BATCH_PACKETS_MAX = 1024;
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;

    // Offsets in a datagram, which starts with 8 bytes of VXLAN header and 14 of Ethernet header.
    private static final int DESTINATION_MAC_LAST_BYTE = 13;
    private static final int ETHER_TYPE = 20;
    private static final int IP_OFFSET = 22;
    private static final int PROTOCOL = IP_OFFSET + 9;
    private static final int ADDRESSES = IP_OFFSET + 12;
    private static final int SOURCE_IP_LAST_BYTE = IP_OFFSET + 15;
    private static final int DESTINATION_IP_LAST_BYTE = IP_OFFSET + 19;
    private static final int TRANSPORT_OFFSET = IP_OFFSET + 20;
    private static final int TCP_CHECKSUM = TRANSPORT_OFFSET + 16;
    private static final int UDP_CHECKSUM = TRANSPORT_OFFSET + 6;

    private static final int IPV4 = 0x0800;
    private static final int TCP = 6;
    private static final int UDP = 17;

    /**
     * @param address where the router listens
     * @param endpoints the address of each host's end of the tunnel
     * @param loss the probability that a packet is dropped
     */
    record Setup(String address, List<String> endpoints, List<PacketScheduler.AccessLink> hosts, double loss) {}

    /**
     * @param sentBytes IP bytes by host, since the start
     * @param receivedBytes IP bytes by host, since the start
     * @param stallNanosMax the longest time between two batches with packets in flight, since the previous reading
     * @param overrunPackets packets that the kernel dropped because the socket's buffer was full, since the start
     */
    record Counters(List<Long> sentBytes, List<Long> receivedBytes, long stallNanosMax, long overrunPackets) {}

    private final long startNanos = System.nanoTime();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(DATAGRAM_BYTES_MAX);
    private final PacketScheduler<byte[]> scheduler;
    private final List<InetSocketAddress> endpoints;
    private final Thread forwarder;
    private long previousBatchNanos;
    private long stallNanosMax;

    Router(Setup setup) throws IOException {
        scheduler = new PacketScheduler<>(setup.hosts(), setup.loss());
        endpoints = setup.endpoints().stream()
                .map(host -> new InetSocketAddress(host, PORT))
                .toList();
        DatagramChannel channel = DatagramChannel.open(StandardProtocolFamily.INET)
                .setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                .bind(new InetSocketAddress(setup.address(), PORT));
        Selector selector = Selector.open();
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        forwarder = Parallel.startDaemon("router", () -> {
            while (true) {
                if (forwardBatch(channel)) {
                    LockSupport.parkNanos(TICK_NANOS);
                } else {
                    selector.select(_ -> {});
                }
            }
        });
    }

    synchronized void setRates(int host, Rates rates) {
        scheduler.setRates(host, rates);
    }

    Counters readCountersAndResetStall() throws IOException {
        return readCountersAndResetStall(overrunPackets());
    }

    private synchronized Counters readCountersAndResetStall(long overrunPackets) throws IOException {
        if (!forwarder.isAlive()) {
            throw new IOException("the router has stopped");
        }
        Counters counters =
                new Counters(scheduler.sentBytes(), scheduler.receivedBytes(), stallNanosMax, overrunPackets);
        stallNanosMax = 0;
        return counters;
    }

    /** Returns the socket's drop count: the last number in {@code /proc/net/udp}, as the namespace has no other UDP socket. */
    private static long overrunPackets() throws IOException {
        String sockets = Files.readString(Path.of("/proc/net/udp")).strip();
        return Long.parseLong(sockets.substring(sockets.lastIndexOf(' ') + 1));
    }

    /** Sends the packets that are due, schedules a batch of new ones, and returns whether packets remain in flight. */
    private synchronized boolean forwardBatch(DatagramChannel channel) throws IOException {
        long nowNanos = System.nanoTime() - startNanos;
        if (!scheduler.isIdle()) {
            stallNanosMax = Math.max(stallNanosMax, nowNanos - previousBatchNanos);
        }
        previousBatchNanos = nowNanos;
        // Delivery comes first, so that this batch can also read the acknowledgements of the delivered packets.
        for (byte[] packet = scheduler.poll(nowNanos); packet != null; packet = scheduler.poll(nowNanos)) {
            packet[DESTINATION_MAC_LAST_BYTE] = packet[DESTINATION_IP_LAST_BYTE];
            completeChecksum(ByteBuffer.wrap(packet));
            channel.send(buffer.clear().put(packet).flip(), endpoints.get(packet[DESTINATION_IP_LAST_BYTE] - 1));
        }
        for (int i = 0; i < BATCH_PACKETS_MAX && channel.receive(buffer.clear()) != null; i++) {
            if (buffer.flip().limit() > TRANSPORT_OFFSET
                    && buffer.getShort(ETHER_TYPE) == IPV4
                    && isHost(buffer.get(SOURCE_IP_LAST_BYTE))
                    && isHost(buffer.get(DESTINATION_IP_LAST_BYTE))) {
                byte[] packet = new byte[buffer.limit()];
                buffer.get(packet);
                scheduler.send(
                        nowNanos,
                        packet[SOURCE_IP_LAST_BYTE] - 1,
                        packet[DESTINATION_IP_LAST_BYTE] - 1,
                        packet.length - IP_OFFSET,
                        packet);
            }
        }
        return !scheduler.isIdle();
    }

    private boolean isHost(byte lastAddressByte) {
        return lastAddressByte > 0 && lastAddressByte <= endpoints.size();
    }

    /** Fills in the TCP or UDP checksum (RFC 1071), which the sender offloads. Assumes no IP options or fragments. */
    private static void completeChecksum(ByteBuffer packet) {
        int protocol = packet.get(PROTOCOL);
        int field = protocol == TCP ? TCP_CHECKSUM : UDP_CHECKSUM;
        if ((protocol != TCP && protocol != UDP) || packet.limit() < field + Short.BYTES) {
            return;
        }
        packet.putShort(field, (short) 0).position(ADDRESSES);
        long sum = (long) protocol + packet.limit() - TRANSPORT_OFFSET;
        while (packet.remaining() >= Integer.BYTES) {
            sum += Integer.toUnsignedLong(packet.getInt());
        }
        for (int shift = 24; packet.hasRemaining(); shift -= Byte.SIZE) {
            sum += Byte.toUnsignedLong(packet.get()) << shift;
        }
        packet.putShort(field, (short) ~(sum % 0xffff));
    }
}
