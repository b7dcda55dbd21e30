package dev.banyan.bench.live.relay;

import dev.banyan.bench.harness.Reading;
import dev.banyan.bench.harness.Worker;
import java.util.List;
import java.util.function.IntConsumer;

/** The worker JVMs of one system in {@code bench relay}: a source, the measured relay, and the leaves to which it forwards. */
final class Chain {
    /** Sends messages as fast as the relay accepts them. */
    interface Source {
        void startSending(int sizeBytes);

        void stop() throws InterruptedException;
    }

    interface Leaf {
        /** Returns the message bytes that have arrived so far. */
        long receivedBytes();
    }

    private final Worker<? extends Source> source;
    private final Worker<?> relay;
    private final List<? extends Worker<? extends Leaf>> leaves;
    private final IntConsumer activate;
    private int activeLeaves;

    /** @param activate makes the leaf with this index receive messages; initially, none does */
    Chain(
            Worker<? extends Source> source,
            Worker<?> relay,
            List<? extends Worker<? extends Leaf>> leaves,
            IntConsumer activate) {
        this.source = source;
        this.relay = relay;
        this.leaves = leaves;
        this.activate = activate;
    }

    /** Activates leaves until {@code fanOut} of them are active. The fan-out cannot shrink. */
    void growTo(int fanOut) {
        while (activeLeaves < fanOut) {
            activate.accept(activeLeaves++);
        }
    }

    /** Runs an action while the source sends messages. */
    void whileSending(int sizeBytes, Runnable action) {
        source.run(sender -> sender.startSending(sizeBytes));
        try {
            action.run();
        } finally {
            source.run(sender -> sender.stop());
        }
    }

    Worker<?> relay() {
        return relay;
    }

    /** Returns the {@link Leaf#receivedBytes} of the active leaves. */
    List<Reading<Long>> readLeaves() {
        return Worker.<Leaf, Long>measureAll(leaves.subList(0, activeLeaves), Leaf::receivedBytes, Worker.TIMEOUT);
    }
}
