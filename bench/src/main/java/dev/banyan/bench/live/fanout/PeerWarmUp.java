package dev.banyan.bench.live.fanout;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.banyan.bench.harness.BenchException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Sends messages through JGroups and NATS in this JVM, so that the class data sharing (CDS) archive includes their classes. */
public final class PeerWarmUp {
    private static final List<Contestant> CONTESTANTS = List.of(Contestant.JGROUPS, Contestant.NATS);
    private static final int MESSAGES = 1000;
    private static final int MESSAGE_BYTES = 100;

    private PeerWarmUp() {}

    /**
     * Runs those of the two systems that are built and installed. Can block forever if one does not work.
     *
     * @param directory the directory for the files of the systems' servers
     * @throws BenchException if one of them fails
     */
    public static void run(Path directory) {
        for (Contestant contestant : CONTESTANTS) {
            if (contestant.unavailableReason().isEmpty()) {
                try {
                    exercise(contestant, directory);
                } catch (Exception e) {
                    throw new BenchException(contestant.label() + ": " + e, e);
                }
            }
        }
    }

    private static void exercise(Contestant contestant, Path directory) throws Exception {
        try (Peer publisher = Peer.create(contestant.peerClass());
                Peer subscriber = Peer.create(contestant.peerClass())) {
            List<JsonNode> contacts = new ArrayList<>();
            contacts.add(publisher.open(setup(0, directory), MissingNode.getInstance(), (_, _) -> {}));
            contacts.add(subscriber.open(setup(1, directory), contacts.getFirst(), (_, _) -> {}));
            subscriber.connect(contacts);
            publisher.connect(contacts);
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish(ByteBuffer.allocate(MESSAGE_BYTES));
            }
            publisher.flush();
        }
    }

    private static Peer.Setup setup(int index, Path directory) {
        return new Peer.Setup(index, 1, 1, MESSAGE_BYTES, directory.toString(), "127.0.0.1", "127.0.0.1", 0, Map.of());
    }
}
