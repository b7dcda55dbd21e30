package dev.banyan.overlay.group.mail;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.group.membership.core.CoreCluster;
import dev.banyan.overlay.group.seed.core.SeedMessage;
import dev.banyan.tree.actor.Damage;
import dev.banyan.tree.actor.TreeMail;
import dev.banyan.tree.attach.AttachMessage;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MailCodecTest {
    private static final NodeId SENDER = NodeId.edge("sender", 11, "10.0.0.7:7360");
    private static final NodeId RECIPIENT = new NodeId("core", 12, "10.0.0.1:7350");
    private static final TreeMail MAIL = new TreeMail(SENDER, RECIPIENT, new AttachMessage.ProbeRequest(3));

    private static final List<SeedMessage> SEED_MESSAGES = List.of(
            new SeedMessage.Introduce(1, "main", 11, true, List.of(SENDER, RECIPIENT)),
            new SeedMessage.Check(2),
            new SeedMessage.Introduction(
                    3,
                    List.of(SENDER),
                    List.of(new CoreCluster.Core("core", "10.0.0.1:7350", "10.0.0.1:7360")),
                    Optional.of("203.0.113.7"),
                    Optional.empty()),
            new SeedMessage.DialBack(),
            new SeedMessage.RetryLater(4, 2000, "upgrade core first"));

    @Test
    void everyMessageIsReadAsItWasWritten() throws IOException {
        assertThat(MailCodec.decodeEnvelope(MailCodec.encode("main", MAIL).payload()))
                .isEqualTo(new MailCodec.Envelope("main", 11, 12, MAIL.message()));
        for (SeedMessage message : SEED_MESSAGES) {
            assertThat(MailCodec.decodeSeedMessage(MailCodec.encode(message).payload()))
                    .isEqualTo(message);
        }
    }

    @Test
    void aFrameCannotNameItsSender() {
        assertThat(new String(MailCodec.encode("main", MAIL).payload(), StandardCharsets.ISO_8859_1))
                .doesNotContain(SENDER.name(), SENDER.displayAddress());
    }

    @Test
    void damagedFramesAreRejectedWithoutOtherExceptions() {
        List<byte[]> valid = new ArrayList<>();
        valid.add(MailCodec.encode("main", MAIL).payload());
        SEED_MESSAGES.forEach(message -> valid.add(MailCodec.encode(message).payload()));
        AtomicInteger rejected = new AtomicInteger();

        Damage.to(valid, (kind, bytes) -> {
            try {
                assertThat(kind == 0 ? MailCodec.decodeEnvelope(bytes) : MailCodec.decodeSeedMessage(bytes))
                        .isNotNull();
            } catch (IOException e) {
                rejected.incrementAndGet();
            }
        });

        assertThat(rejected).hasPositiveValue();
    }
}
