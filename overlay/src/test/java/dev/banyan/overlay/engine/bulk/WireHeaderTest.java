package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.banyan.overlay.engine.bulk.coordinator.TransferLimit;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.OriginFetch;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.RollbackTarget;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.actor.CborCodec;
import dev.banyan.tree.protocol.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The expected fields are those of released nodes: recipients, origin, directory, bound of piped input and clock reading. */
class WireHeaderTest {
    private static final CborCodec<TransferMessage> CODEC = TransferSchema.codec(64 * 1024);
    private static final String VERSION = "ab".repeat(32);
    private static final DirectoryHeader DIRECTORY = DirectoryHeader.of(VERSION, 7, 2, true);
    private static final RollbackTarget TARGET = new RollbackTarget("", List.of("b"), true, List.of());

    static Stream<Arguments> kinds() {
        return Stream.of(
                arguments(header(TransferKind.File.UNORDERED), "app", "null,null,null,null,null"),
                arguments(header(new TransferKind.File(9)), "app", "null,null,null,null,9"),
                arguments(header(new TransferKind.Piped(100, 9)), "app", "null,null,null,100,9"),
                arguments(
                        header(new TransferKind.Fetched(new OriginFetch("k", 3, true))),
                        "app",
                        "null,['k',3,true],null,null,null"),
                arguments(
                        header(new TransferKind.Release(DIRECTORY, 9)),
                        "app",
                        "null,null,[1,VERSION,7,2,true,9,null],null,null"),
                arguments(
                        header(new TransferKind.Release(new DirectoryHeader(2, VERSION, 7, 2, true), 9)),
                        "app",
                        "null,null,[2,VERSION,7,2,true,9,null],null,null"),
                arguments(
                        header(new TransferKind.Supply(DIRECTORY)),
                        "app",
                        "null,null,[501,VERSION,7,2,true,null,null],null,null"),
                arguments(
                        header(TransferKind.Rollback.to(VERSION, TARGET, 9)),
                        "app",
                        "null,null,[1,VERSION,0,0,false,9,['',['b'],true,[]]],null,null"),
                arguments(
                        dryRun(Optional.of(DIRECTORY)),
                        "rehearsal of app",
                        "null,null,[1001,VERSION,7,2,true,null,null],null,null"),
                arguments(
                        dryRun(Optional.empty()),
                        "rehearsal of app",
                        "null,null,[1001,'" + "0".repeat(64) + "',0,0,false,null,null],null,null"));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void everyKindKeepsItsReleasedFields(TransferHeader header, String name, String fields) throws IOException {
        JsonNode written = new CBORMapper().readTree(CODEC.encode(announcement(header)));

        assertThat(written)
                .as("released nodes skip the last field of the header, and that of the announcement")
                .hasToString(json(name, fields + ",null").replaceFirst("]]$", ",null]]"));
        assertThat(decode(name, fields)).isEqualTo(header);
    }

    @Test
    void anEstimateOfTheHolesTravelsAndCannotExceedTheContent() throws IOException {
        TransferHeader sparse = decode("app", "null,null,null,null,9,60");

        assertThat(sparse.holeBytes()).isEqualTo(60);
        assertThat(CODEC.decode(CODEC.encode(announcement(sparse)))).isEqualTo(announcement(sparse));
        assertThat(decode("app", "null,null,null,null,9,101").holeBytes()).isEqualTo(100);
        assertThat(decode("app", "null,null,null,null,9,-1").holeBytes()).isZero();
    }

    @Test
    void rejectsTheFieldsOfSeveralKinds() {
        assertThatThrownBy(() -> decode("app", "null,['k',3,true],null,100,null"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("several kinds");
    }

    @Test
    void rejectsADryRunWhoseNameWouldSupersedeARealTransfer() {
        assertThatThrownBy(() -> decode("app", "null,null,[1001,VERSION,7,2,true],null"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("file name");
    }

    @Test
    void partialCopiesKeepTheirReleasedKeys() {
        assertThat(header(new TransferKind.File(9)).partialCopyKey()).isEqualTo("a/app/100");
        assertThat(header(new TransferKind.Piped(100, 9)).partialCopyKey()).isEqualTo("a/app/stream");
        assertThat(header(new TransferKind.Fetched(new OriginFetch("k", 3))).partialCopyKey())
                .isEqualTo("origin/k/100");
        assertThat(header(new TransferKind.Release(DIRECTORY, 9)).partialCopyKey())
                .isEqualTo("a/app/100/" + VERSION);
    }

    private static TransferHeader header(TransferKind kind) {
        return new TransferHeader(
                new TransferId("a", 1, 2),
                new NodeId("a", 1, "h:1"),
                "app",
                100,
                new FileMetadata(0644, 5),
                16384,
                1,
                RecipientSet.ALL,
                kind);
    }

    private static TransferHeader dryRun(Optional<DirectoryHeader> directory) {
        return new TransferKind.DryRun(directory).headerFor(header(TransferKind.File.UNORDERED));
    }

    private static TransferMessage announcement(TransferHeader header) {
        return new TransferMessage.Announce(
                header, true, false, new TransferLimit(1, 8), Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static String json(String name, String fields) {
        return "['T.Announce',[[['a',1,2],['a',1,'h:1'],'%s',100,[420,5],16384,1,%s],true,false,[1,8],null,null]]"
                .formatted(name, fields.replace("VERSION", "'" + VERSION + "'"))
                .replace('\'', '"');
    }

    private static TransferHeader decode(String name, String fields) throws IOException {
        byte[] bytes = new CBORMapper().writeValueAsBytes(new ObjectMapper().readTree(json(name, fields)));
        return ((TransferMessage.Announce) CODEC.decode(bytes)).header();
    }
}
