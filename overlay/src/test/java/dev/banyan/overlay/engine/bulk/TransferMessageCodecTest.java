package dev.banyan.overlay.engine.bulk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import dev.banyan.overlay.engine.bulk.coordinator.InlineContent;
import dev.banyan.overlay.engine.bulk.coordinator.PackedRoute;
import dev.banyan.overlay.engine.bulk.coordinator.ResultEntry;
import dev.banyan.overlay.engine.bulk.coordinator.TransferLimit;
import dev.banyan.overlay.engine.bulk.coordinator.TransferMessage;
import dev.banyan.overlay.engine.bulk.plan.Routing;
import dev.banyan.overlay.engine.bulk.plan.StripePlan;
import dev.banyan.overlay.engine.bulk.transfer.AccessRate;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.FileMetadata;
import dev.banyan.overlay.engine.bulk.transfer.HookRun;
import dev.banyan.overlay.engine.bulk.transfer.MemberState;
import dev.banyan.overlay.engine.bulk.transfer.RecipientSet;
import dev.banyan.overlay.engine.bulk.transfer.SiteSlot;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import dev.banyan.tree.actor.MessageCodecContract;
import dev.banyan.tree.actor.UnknownKindException;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Site;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransferMessageCodecTest extends MessageCodecContract<TransferMessage> {
    private static final NodeId SOURCE = new NodeId("lima", 5, "127.0.0.1:4000");
    private static final TransferId ID = new TransferId("lima", 5, 1);

    TransferMessageCodecTest() {
        super(TransferSchema.codec(64 * 1024), messages());
    }

    static Stream<TransferMessage> messages() {
        return Stream.of(
                new TransferMessage.Announce(
                        new TransferHeader(
                                ID,
                                SOURCE,
                                "modules",
                                1 << 20,
                                new FileMetadata(0640, 1_700_000_000_123_456_789L),
                                1 << 16,
                                4,
                                RecipientSet.ALL,
                                TransferKind.File.UNORDERED),
                        true,
                        false,
                        new TransferLimit(3, 7_000),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()),
                new TransferMessage.Announce(
                        new TransferHeader(
                                ID,
                                SOURCE,
                                "motd",
                                3,
                                FileMetadata.UNKNOWN,
                                1 << 14,
                                1,
                                RecipientSet.ALL,
                                new TransferKind.File(1_700_000_000_000L)),
                        false,
                        true,
                        TransferLimit.NONE,
                        Optional.of(new InlineContent(new byte[] {0, -1, 77})),
                        Optional.empty(),
                        Optional.empty()),
                new TransferMessage.Announce(
                        new TransferHeader(
                                ID,
                                SOURCE,
                                "app",
                                1 << 20,
                                FileMetadata.UNKNOWN,
                                1 << 16,
                                4,
                                RecipientSet.ALL,
                                new TransferKind.Release(
                                        new DirectoryHeader(1, "0123456789abcdef".repeat(4), 700, 2, true), 0)),
                        true,
                        false,
                        TransferLimit.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty()),
                new TransferMessage.Announce(
                                new TransferHeader(
                                        ID,
                                        SOURCE,
                                        "traced",
                                        0,
                                        FileMetadata.UNKNOWN,
                                        1 << 14,
                                        1,
                                        RecipientSet.ALL,
                                        TransferKind.File.UNORDERED),
                                true,
                                false,
                                TransferLimit.NONE,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty())
                        .withTrace(Optional.of("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")),
                new TransferMessage.Plan(
                        ID,
                        3,
                        SOURCE,
                        1,
                        2,
                        List.of(new StripePlan.Seat(
                                SOURCE, "127.0.0.1:7001", List.of(StripePlan.NO_PARENT, 0), Optional.empty()))),
                new TransferMessage.Limit(ID, new TransferLimit(2, 40_000_000)),
                new TransferMessage.AccessTold(SOURCE, new AccessRate(90_000_000, 40_000_000, true)),
                new TransferMessage.Ended(ID, "complete", true),
                new TransferMessage.Results(
                        ID,
                        Stream.of(
                                        new MemberState.Waiting(),
                                        new MemberState.Receiving(77),
                                        new MemberState.Verified(),
                                        new MemberState.Failed("disk full"),
                                        new MemberState.Gone(),
                                        new MemberState.Left())
                                .map(state -> new ResultEntry(new NodeId("quito", 2, "h:1"), 3, state))
                                .toList(),
                        true),
                new TransferMessage.Results(
                        ID,
                        List.of(new ResultEntry(
                                SOURCE,
                                7,
                                new MemberState.Verified(Optional.of(HookRun.ended(3, List.of("one", "two")))))),
                        false),
                new TransferMessage.Routes(
                        ID,
                        3,
                        SOURCE,
                        500,
                        true,
                        List.of(new Routing.Peer(SOURCE, "127.0.0.1:7001", Optional.of(Site.labelled("eu/a")))),
                        List.of(new PackedRoute(
                                new NodeId("quito", 2, "h:1"),
                                true,
                                false,
                                List.of(List.of(0), List.of()),
                                List.of(0),
                                Optional.empty(),
                                Optional.of(List.of(0)),
                                Optional.of(List.of(0))))),
                new TransferMessage.SlotWanted(
                        SOURCE, 9, Site.labelled("eu/a"), 20_000_000, new SiteSlot.Request(true, 1 << 16, 1 << 20)),
                new TransferMessage.SlotGranted(SOURCE, 9, new SiteSlot(5_000_000, 400_000_000, 1 << 20)),
                new TransferMessage.Reachability(SOURCE, new NodeId("quito", 2, "h:1"), false, Optional.of(true)),
                new TransferMessage.RouteWanted(ID, SOURCE),
                new TransferMessage.Results(
                        ID,
                        List.of(new ResultEntry(SOURCE, 2, new MemberState.Receiving(5, Optional.of(true)))),
                        false),
                new TransferMessage.RecipientsNamed(ID, List.of("quito", "bern")),
                new TransferMessage.Progress(ID, 1L << 40),
                new TransferMessage.ContentKept("key", SOURCE, Optional.of(Site.inferredNear("lima"))),
                new TransferMessage.LeaseOffered("key", SOURCE, 2, 500_000, 2_000_000),
                new TransferMessage.ContentSought("key", 7, Optional.empty()),
                new TransferMessage.CachesSearched("key", 7, Optional.empty()),
                new TransferMessage.CachesSearched("key", 7, Optional.of(true)),
                new TransferMessage.FetchGranted("key", SOURCE, 1, Optional.of(false)));
    }

    @Test
    void aKindOfALaterVersionIsNoFault() throws IOException {
        CBORMapper mapper = new CBORMapper();
        JsonNode tree = mapper.readTree(codec.encode(new TransferMessage.Ended(ID, "complete", true)));
        ((ArrayNode) tree).set(0, "T.Later");
        assertThatThrownBy(() -> codec.decode(mapper.writeValueAsBytes(tree))).isInstanceOf(UnknownKindException.class);
    }

    @Test
    void refusesAHeaderWithAPathInItsFileName() {
        byte[] bytes = codec.encode(new TransferMessage.Announce(
                new TransferHeader(
                        ID,
                        SOURCE,
                        "XXetc",
                        1 << 20,
                        FileMetadata.UNKNOWN,
                        1 << 16,
                        4,
                        RecipientSet.ALL,
                        TransferKind.File.UNORDERED),
                true,
                false,
                TransferLimit.NONE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
        String text = new String(bytes, StandardCharsets.ISO_8859_1).replace("XXetc", "../et");
        assertThatThrownBy(() -> codec.decode(text.getBytes(StandardCharsets.ISO_8859_1)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("../et");
    }

    @Test
    void refusesAnAnnouncementWithContentOfNoBytes() {
        TransferHeader header = new TransferHeader(
                ID, SOURCE, "motd", 1, FileMetadata.UNKNOWN, 1 << 14, 1, RecipientSet.ALL, TransferKind.File.UNORDERED);
        byte[] bytes = codec.encode(new TransferMessage.Announce(
                header,
                false,
                true,
                TransferLimit.NONE,
                Optional.of(new InlineContent(new byte[] {77})),
                Optional.empty(),
                Optional.empty()));
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        // In CBOR 0x41 ('A') starts a string of one byte, and 0x40 ('@') is the empty string.
        assertThat(text).containsOnlyOnce("AM");
        String bad = text.replace("AM", "@");
        assertThatThrownBy(() -> codec.decode(bad.getBytes(StandardCharsets.ISO_8859_1)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("inline content must not be empty");
    }

    @Test
    void refusesRatesBelowZero() {
        byte[] bytes = codec.encode(new TransferMessage.AccessTold(SOURCE, new AccessRate(7, 0, false)));
        int seven = new String(bytes, StandardCharsets.ISO_8859_1).indexOf('\u0007');
        // In CBOR 0x07 is 7, and 0x26 is -7.
        bytes[seven] = 0x26;
        assertThatThrownBy(() -> codec.decode(bytes))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("rates of -7 bits per second down");
    }

    @Test
    void refusesResultsWithoutTheirStates() {
        byte[] bytes = codec.encode(new TransferMessage.Results(ID, List.of(), false));
        assertThatThrownBy(() -> codec.decode(Arrays.copyOf(bytes, bytes.length - 1)))
                .isInstanceOf(IOException.class);
    }
}
