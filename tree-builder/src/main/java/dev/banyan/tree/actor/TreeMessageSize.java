package dev.banyan.tree.actor;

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
        return ofRecord(message);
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
}
