package dev.banyan.overlay.engine.bulk.transfer;

import com.typesafe.config.ConfigFactory;
import dev.banyan.overlay.engine.bulk.coordinator.CoordinatorSettings;
import dev.banyan.overlay.engine.bulk.plan.RosterMember;
import dev.banyan.tree.config.Section;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.Rank;
import java.util.Optional;

/** Values that many tests need. */
public final class Fixtures {
    public static final long MILLI = 1_000_000L;
    public static final int CHUNK = 16 * 1024;

    private static final Section DEFAULTS = Section.at(ConfigFactory.load(), "banyan.bulk");
    private static final TransferSettings SETTINGS = TransferSettings.from(DEFAULTS);
    private static final CoordinatorSettings DIRECTORY_SETTINGS = CoordinatorSettings.from(DEFAULTS);

    private Fixtures() {}

    public static TransferSettings settings() {
        return SETTINGS;
    }

    public static CoordinatorSettings directorySettings() {
        return DIRECTORY_SETTINGS;
    }

    public static NodeId node(String name) {
        return new NodeId(name, 1, name + ":1");
    }

    public static Member member(NodeId node) {
        return new Member(node, new Rank(0, node.incarnation(), node), 4, node.name() + ":7001");
    }

    public static RosterMember rosterMember(NodeId node, Optional<NodeId> parent) {
        return new RosterMember(member(node), parent);
    }

    public static TransferHeader header(NodeId source, long fileBytes) {
        return header(source, fileBytes, 1);
    }

    public static TransferHeader header(NodeId source, long fileBytes, int stripes) {
        return new TransferHeader(
                new TransferId(source.name(), source.incarnation(), 1),
                source,
                "data.bin",
                fileBytes,
                FileMetadata.UNKNOWN,
                CHUNK,
                stripes,
                RecipientSet.ALL,
                TransferKind.File.UNORDERED);
    }

    /** Of a stream whose end is not known. */
    public static TransferHeader stream(NodeId source, long mostBytes) {
        TransferHeader file = header(source, mostBytes);
        return new TransferHeader(
                file.id(),
                source,
                file.fileName(),
                mostBytes,
                file.metadata(),
                file.chunkBytes(),
                file.stripes(),
                RecipientSet.ALL,
                new TransferKind.Piped(mostBytes, 0));
    }
}
