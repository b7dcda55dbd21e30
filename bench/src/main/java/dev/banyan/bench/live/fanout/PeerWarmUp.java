package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.banyan.bench.live.BenchException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Has each system that is compared with Banyan carry some messages in this JVM, so that an archive of classes holds theirs as well. */
public final class PeerWarmUp {
    private static final List<Contestant> RIVALS = List.of(Contestant.JGROUPS, Contestant.NATS);
    private static final int MESSAGES = 1000;
    private static final int MESSAGE_BYTES = 100;

    private PeerWarmUp() {}

    /**
     * Those that are built and installed. May wait for ever where a system does not work.
     *
     * @param directory for the files of their servers
     * @throws BenchException if one fails
     */
    public static void run(Path directory) {
        for (Contestant rival : RIVALS) {
            if (rival.obstacle().isEmpty()) {
                try {
                    carry(rival, directory);
                } catch (Exception e) {
                    throw new BenchException(rival.label() + ": " + e, e);
                }
            }
        }
    }

    private static void carry(Contestant rival, Path directory) throws Exception {
        try (Peer publisher = make(rival);
                Peer subscriber = make(rival)) {
            List<JsonNode> facts = new ArrayList<>();
            facts.add(publisher.open(seat(0, directory), MissingNode.getInstance(), (buffer, offset) -> {}));
            facts.add(subscriber.open(seat(1, directory), facts.get(0), (buffer, offset) -> {}));
            subscriber.connect(facts);
            publisher.connect(facts);
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish(ByteBuffer.allocate(MESSAGE_BYTES));
            }
            publisher.flush();
        }
    }

    private static Peer make(Contestant rival) throws ReflectiveOperationException {
        return Class.forName(rival.peerClass())
                .asSubclass(Peer.class)
                .getDeclaredConstructor()
                .newInstance();
    }

    private static Peer.Seat seat(int index, Path directory) {
        return new Peer.Seat(index, 1, 1, MESSAGE_BYTES, directory.toString(), "127.0.0.1", "127.0.0.1", 0);
    }
}
