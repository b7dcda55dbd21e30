package dev.banyan.overlay.files.signing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.banyan.overlay.engine.bulk.TransferSchema;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.overlay.engine.bulk.transfer.TransferSignature;
import dev.banyan.overlay.group.enrol.Declaration;
import dev.banyan.overlay.group.enrol.EnrolRequest;
import dev.banyan.overlay.group.enrol.EnrolResponse;
import dev.banyan.overlay.group.enrol.IssuerLocation;
import dev.banyan.overlay.group.enrol.JoinToken;
import dev.banyan.overlay.group.records.RecordCodec;
import dev.banyan.overlay.group.records.RecordSignatures;
import dev.banyan.overlay.group.records.core.DurableRecord;
import dev.banyan.overlay.group.records.core.RecordMessage;
import dev.banyan.overlay.net.security.Proof;
import dev.banyan.overlay.net.security.Revocation;
import dev.banyan.overlay.net.security.Signer;
import dev.banyan.overlay.net.security.TestAuthority;
import dev.banyan.tree.Cases;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every decoder of signed or enrolment data either returns a value or throws {@link IllegalArgumentException}. */
@Tag("long")
class IdentityDecodersFuzzTest {
    private static final int SEEDS = Cases.count("banyan.fuzz", 2000);

    @TempDir
    Path directory;

    @SuppressWarnings("ArrayRecordComponent")
    private record Sample(String name, byte[] bytes, Function<byte[], Object> decoder) {}

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private List<Sample> samples() throws Exception {
        Map<String, Object> files = new TestAuthority(directory, "ours").issue("a");
        Signer signer = Signer.read(Path.of((String) files.get("key")), Path.of((String) files.get("certificate")));
        IssuerLocation issuer = new IssuerLocation(List.of("10.0.0.7:7360", "[::1]:7360"), "ab".repeat(32));
        JoinToken token = new JoinToken("01".repeat(6), "23".repeat(16), issuer);
        Declaration declaration = new Declaration("10.0.0.8:7360", List.of("build-1"));
        Revocation revocation =
                new Revocation("b", Instant.EPOCH, Instant.EPOCH, List.of("key"), List.of("kept"), false);
        DurableRecord record = RecordSignatures.signRevocation(revocation, signer);
        TransferHeader header = new TransferHeader(
                new TransferId("a", 1, 1),
                new NodeId("a", 1, "a:1"),
                "f",
                5,
                FileMetadata.UNKNOWN,
                16_384,
                1,
                RecipientSet.selection(List.of("b", "c"), "x=y"),
                new TransferKind.File(3));
        TransferSignature signature = new TransferSignature(
                TransferStatement.of("c", "g", header, new byte[32], Instant.EPOCH)
                        .encode(),
                record.proof());
        CborCodec<TransferMessage> messages = TransferSchema.codec(65_536);
        Function<byte[], Object> request = bytes -> EnrolRequest.decode(bytes).hasValidSignatures();
        return List.of(
                new Sample("statement", signature.statement(), TransferStatement::decode),
                new Sample("proof", record.proof(), Proof::decode),
                new Sample("revocation", revocation.encode(), Revocation::decode),
                new Sample("location", issuer.encode(), IssuerLocation::decode),
                new Sample(
                        "token",
                        ascii(token.text()),
                        bytes -> JoinToken.parse(new String(bytes, StandardCharsets.ISO_8859_1))),
                new Sample(
                        "record file",
                        ascii(RecordCodec.toText(record)),
                        bytes -> RecordCodec.fromText(new String(bytes, StandardCharsets.UTF_8))),
                new Sample("summary", RecordCodec.encode(new RecordMessage.Summary("ab")), RecordCodec::decode),
                new Sample(
                        "offer",
                        RecordCodec.encode(new RecordMessage.Offer(List.of(record.stamp()), true)),
                        RecordCodec::decode),
                new Sample(
                        "answer",
                        RecordCodec.encode(new RecordMessage.Answer(List.of(RecordMessage.Verdict.values()))),
                        RecordCodec::decode),
                new Sample("delivery", RecordCodec.encode(new RecordMessage.Delivery(record)), RecordCodec::decode),
                new Sample(
                        "join",
                        EnrolRequest.join(token, "a", signer.certificate().getPublicKey(), declaration)
                                .encode(signer.key(), Optional.empty()),
                        request),
                new Sample(
                        "renew",
                        EnrolRequest.of(EnrolRequest.Purpose.RENEW, issuer.keyId(), "a", signer, declaration)
                                .encode(signer.key(), Optional.empty()),
                        request),
                new Sample(
                        "grant",
                        new EnrolResponse.Granted(
                                        signer.chain(),
                                        signer.chain(),
                                        "c",
                                        List.of("a:1"),
                                        List.of("a:2"),
                                        Instant.EPOCH,
                                        List.of("a"))
                                .encode(),
                        EnrolResponse::decode),
                new Sample(
                        "refusal",
                        new EnrolResponse.Refused(EnrolResponse.Cause.DENIED, "no").encode(),
                        EnrolResponse::decode),
                new Sample("signed", messages.encode(new TransferMessage.Signed(header.id(), signature)), bytes -> {
                    try {
                        return messages.decode(bytes);
                    } catch (IOException e) {
                        throw new IllegalArgumentException(e);
                    }
                }));
    }

    @Test
    void mutatedInputIsDecodedOrRejected() throws Exception {
        for (Sample sample : samples()) {
            assertThat(sample.decoder().apply(sample.bytes())).as(sample.name()).isNotNull();
            int rejected = 0;
            for (int seed = 0; seed < SEEDS; seed++) {
                try {
                    assertThat(sample.decoder().apply(mutated(sample.bytes(), new Random(seed))))
                            .isNotNull();
                } catch (IllegalArgumentException e) {
                    rejected++;
                } catch (RuntimeException e) {
                    throw new AssertionError(sample.name() + ", seed " + seed, e);
                }
            }
            assertThat(rejected).as(sample.name()).isPositive();
        }
    }

    private static byte[] mutated(byte[] valid, Random random) {
        byte[] bytes =
                Arrays.copyOf(valid, random.nextInt(4) == 0 ? 1 + random.nextInt(valid.length + 8) : valid.length);
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            bytes[random.nextInt(bytes.length)] =
                    (byte) (random.nextBoolean() ? random.nextInt(256) : random.nextInt(3) - 1);
        }
        return bytes;
    }
}
