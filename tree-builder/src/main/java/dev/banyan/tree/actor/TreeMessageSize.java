package dev.banyan.tree.actor;

import dev.banyan.tree.narada.MeshMessage;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.TreeMessage;
import dev.banyan.tree.protocol.WireBytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Computes the size that {@link CborCodec} gives a tree message without encoding it, because a simulation sends millions. Thread-safe. */
public final class TreeMessageSize {
    private static final Map<Class<?>, Integer> OVERHEAD_BY_KIND = TreeSchema.SCHEMA.kinds().stream()
            .collect(Collectors.toMap(MessageSchema.Kind::type, kind -> WireBytes.message(kind.name())));

    private TreeMessageSize() {}

    /** Returns the encoded size in bytes, without framing. */
    public static int of(TreeMessage message) {
        return message instanceof MeshMessage.Refresh refresh ? ofRefresh(refresh) : ofRecord(message);
    }

    private static int ofRecord(Object record) {
        RecordLayout layout = RecordLayout.of(record.getClass());
        int bytes = OVERHEAD_BY_KIND.getOrDefault(record.getClass(), WireBytes.RECORD);
        for (int i = 0; i < layout.componentCount(); i++) {
            bytes += ofValue(layout.componentValue(record, i));
        }
        return bytes;
    }

    private static int ofValue(Object value) {
        return switch (value) {
            case Integer number -> WireBytes.of(number);
            case Long number -> WireBytes.of(number);
            case NodeId node -> node.wireBytes();
            case Boolean _ -> WireBytes.FLAG;
            case Float _ -> WireBytes.FLOAT;
            case String text -> WireBytes.of(text);
            case Enum<?> constant -> WireBytes.of(constant.name());
            case Optional<?> optional -> optional.isPresent() ? ofValue(optional.get()) : WireBytes.ABSENT;
            case List<?> list -> WireBytes.of(list, TreeMessageSize::ofValue);
            default -> ofRecord(value);
        };
    }

    /** Avoids reflection and indirect calls for the routes, of which each of Narada's refreshes has one per member. */
    private static int ofRefresh(MeshMessage.Refresh refresh) {
        int bytes = OVERHEAD_BY_KIND.getOrDefault(MeshMessage.Refresh.class, WireBytes.RECORD)
                + WireBytes.of(refresh.sequence())
                + WireBytes.of(refresh.echo())
                + WireBytes.of(refresh.holdMicros())
                + WireBytes.of(refresh.degree())
                + WireBytes.FLAG
                + WireBytes.of(refresh.digest())
                + WireBytes.of(refresh.members())
                + ofValue(refresh.gone())
                + WireBytes.of(refresh.routes().size());
        for (MeshMessage.Route route : refresh.routes()) {
            List<Integer> hops = route.hops();
            bytes += WireBytes.RECORD
                    + WireBytes.of(route.sequence())
                    + WireBytes.of(route.delayMicros())
                    + WireBytes.of(route.cost())
                    + WireBytes.of(hops.size());
            for (int i = 0; i < hops.size(); i++) {
                bytes += WireBytes.of(hops.get(i));
            }
        }
        return bytes;
    }
}
