package dev.banyan.overlay.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.banyan.overlay.Transfer;
import dev.banyan.overlay.TransferStatus;
import dev.banyan.overlay.engine.bulk.TransferActor;
import dev.banyan.overlay.net.link.LeakWatch;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Internal errors in the transfer actors of real nodes, which form a chain. */
@Tag("long")
class TransferRestartNodesTest {
    private static final int FILE_BYTES = 6_000_000;
    private static final List<String> NAMES = List.of("a", "b", "c");

    @RegisterExtension
    static final LeakWatch LEAKS = new LeakWatch();

    @TempDir
    Path directory;

    @Test
    void theLeakDetectorFindsALostBuffer() {
        assertThat(LEAKS.findsALostBuffer()).isTrue();
    }

    @ParameterizedTest(name = "member {0} of the chain")
    @ValueSource(ints = {0, 1})
    void allMembersVerifyAndNoneFetchesAStoredChunkAgain(int position) throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(NAMES, NodeResumeTest::inAChain)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            List<String> chain = party.chain();
            Path file = nodes.file("payload.bin", FILE_BYTES);
            Transfer transfer = party.at("a").send(file, Nodes.SLOWLY);
            party.awaitBegun(chain.get(2), 0.1);
            assertThat(status(party, chain.get(position)).bytesSent()).isPositive();

            failTransferActor(nodes.node(chain.get(position)));
            transfer.limit(0);

            Nodes.assertVerified(transfer, chain.get(1), chain.get(2));
            party.assertReceived(file, chain.get(1), chain.get(2));
            for (String member : chain.subList(1, 3)) {
                TransferStatus status = status(party, member);
                assertThat(status.verifiedBytes()).as(member).isEqualTo(FILE_BYTES);
                assertThat(status.bytesReceived() - status.duplicateBytes())
                        .as(member)
                        .isEqualTo(FILE_BYTES);
            }
        }
    }

    @Test
    void aDirectoryIsResumedToo() throws Exception {
        try (Nodes nodes = new Nodes(directory).startAll(NAMES, NodeResumeTest::inAChain)) {
            Nodes.Party party = nodes.party("g").receiveEverywhere();
            List<String> chain = party.chain();
            Path app = Files.createDirectory(directory.resolve("app"));
            List<Path> files = List.of(nodes.file("app/one", FILE_BYTES / 2), nodes.file("app/two", FILE_BYTES / 2));
            Transfer transfer = party.at("a").send(app, Nodes.SLOWLY);
            party.awaitBegun(chain.get(2), 0.1);

            failTransferActor(nodes.node(chain.get(1)));
            failTransferActor(nodes.node("a"));
            transfer.limit(0);

            Nodes.assertVerified(transfer, chain.get(1), chain.get(2));
            for (String member : chain.subList(1, 3)) {
                for (Path file : files) {
                    assertThat(party.target(member).resolve(directory.relativize(file)))
                            .hasSameBinaryContentAs(file);
                }
            }
        }
    }

    /** A message of a foreign type makes the actor throw a {@link ClassCastException}. */
    private static void failTransferActor(OverlayNode node) {
        Logger logger = (Logger) LoggerFactory.getLogger(TransferActor.class);
        CompletableFuture<Void> failed = new CompletableFuture<>();
        AppenderBase<ILoggingEvent> watcher = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getFormattedMessage().contains("interrupted on this node by an internal error")) {
                    failed.complete(null);
                }
            }
        };
        watcher.start();
        logger.addAppender(watcher);
        try {
            node.system().classicSystem().actorSelection("/system/transfer-*").tell("a fault", ActorRef.noSender());
            await().until(failed::isDone);
        } finally {
            logger.detachAppender(watcher);
        }
    }

    private static TransferStatus status(Nodes.Party party, String member) {
        return party.at(member).transfers().getFirst();
    }
}
