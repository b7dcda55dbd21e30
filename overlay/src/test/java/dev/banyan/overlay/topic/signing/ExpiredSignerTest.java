package dev.banyan.overlay.topic.signing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.net.security.MessageSignatures.Kind;
import dev.banyan.overlay.net.security.MessageSignatures.Verdict;
import dev.banyan.overlay.net.security.Proof;
import dev.banyan.overlay.net.security.Signer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The certificate of the publisher {@code build} expired a week ago. */
class ExpiredSignerTest {
    private final Instant expiry = Instant.now().minus(Duration.ofDays(7));
    private final Instant whileValid = expiry.minusSeconds(60);

    @TempDir
    private Path directory;

    private SignedTopic topic;
    private Signer expired;

    @BeforeEach
    void issue() throws Exception {
        topic = new SignedTopic(directory);
        expired = topic.authority.expiredSigner("build", expiry);
    }

    private Proof sign(Kind kind, byte[] content) {
        return expired.sign(new FieldWriter()
                .text("banyan message 1")
                .text(kind.label())
                .text("c")
                .text("g")
                .text("build")
                .bytes(content)
                .toBytes());
    }

    @Test
    void itsSignaturesCountOnlyForATimeBeforeTheExpiry() {
        byte[] content = {1};
        Proof proof = sign(Kind.QUERY, content);

        assertThat(topic.reader.verify(Kind.QUERY, "g", "build", content, proof))
                .isEqualTo(Verdict.EXPIRED);
        assertThat(topic.reader.verify(Kind.QUERY, "g", "build", content, proof, whileValid))
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void aBackdatedMessageIsNotAcceptedAsNewOrFromAStoreThatReceivedItLater() {
        byte[] digests = new byte[BatchSignature.DIGEST_BYTES];
        BatchSignature signature = new BatchSignature(
                1, digests, sign(Kind.TOPIC, BatchSignature.signedContent(SignedTopic.STREAM, 1, digests)));
        long micros = TimeUnit.SECONDS.toMicros(whileValid.getEpochSecond());

        assertThat(topic.verifier.refusal(SignedTopic.STREAM, signature, micros, true))
                .isPresent();
        assertThat(topic.verifier.refusal(SignedTopic.STREAM, signature, micros, false))
                .isEmpty();
        assertThat(topic.verifier.refusal(SignedTopic.STREAM, signature, micros, true, Instant.now()))
                .isPresent();
        assertThat(topic.verifier.refusal(SignedTopic.STREAM, signature, micros, true, whileValid))
                .isEmpty();
    }
}
