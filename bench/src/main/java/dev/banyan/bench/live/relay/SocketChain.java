package dev.banyan.bench.live.relay;

import dev.banyan.bench.harness.Harness;
import dev.banyan.bench.harness.Jvm;
import dev.banyan.bench.harness.Worker;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/** Builds a {@link Chain} whose source, relay and leaves use plain sockets, as a baseline for Banyan. */
final class SocketChain {
    private static final Jvm RELAY_JVM = Jvm.tuned("-Xmx64m");
    private static final Jvm ENDPOINT_JVM = Jvm.tuned("-Xmx64m", Jvm.C1_ONLY);

    /** Forwards the bytes of one incoming connection to all its children. */
    interface Relay extends AutoCloseable {
        /** Returns the loopback port for the source. */
        int port() throws IOException;

        /** Connects to a child that listens on this loopback port. Must not be called while data is flowing. */
        void connect(int port) throws Exception;
    }

    private SocketChain() {}

    /** Starts the workers, and connects the source. The relay connects to a leaf when that leaf is activated. */
    static Chain start(Harness harness, String contestant, Worker.Factory<Relay> factory, int fanOut) {
        List<Worker<SocketLeaf>> leaves = IntStream.range(0, fanOut)
                .mapToObj(i -> harness.startWorker(contestant + "-leaf-" + i, ENDPOINT_JVM, SocketLeaf::new))
                .toList();
        Worker<Relay> relay = harness.startWorker(contestant + "-relay", RELAY_JVM, factory);
        int relayPort = relay.call(Relay::port);
        Worker<SocketSource> source =
                harness.startWorker(contestant + "-source", ENDPOINT_JVM, () -> new SocketSource(relayPort));
        return new Chain(source, relay, leaves, leaf -> {
            int port = leaves.get(leaf).call(SocketLeaf::port);
            relay.run(remoteRelay -> remoteRelay.connect(port));
        });
    }
}
