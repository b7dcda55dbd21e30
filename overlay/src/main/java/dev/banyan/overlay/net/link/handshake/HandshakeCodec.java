package dev.banyan.overlay.net.link.handshake;

import dev.banyan.overlay.net.link.frame.LinkKind;
import dev.banyan.overlay.net.link.frame.LinkReason;
import dev.banyan.overlay.net.link.frame.Texts;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the handshake of a link. Each message is a CBOR map; in a HELLO, four magic bytes precede the
 * map. Unknown fields are ignored, so that a newer version may add fields. If a required field is missing, invalid or
 * oversized, the error names the field.
 */
public final class HandshakeCodec {
    /** Maximum length of an address, and of the name of a cluster, group or node. */
    static final int MAX_NAME_CHARS = 200;

    private static final byte[] MAGIC = "BNYN".getBytes(StandardCharsets.US_ASCII);

    private HandshakeCodec() {}

    /** The response with which the acceptor accepts the connection. It carries the negotiated protocol version. */
    public record Welcome(int version, NodeId from) {}

    /** The acceptor's refusal, with the protocol versions that it supports. */
    public record Refused(LinkReason reason, String text, NodeId from, WireVersions versions) {}

    public static byte[] encode(Hello hello) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("min", hello.minVersion());
        map.put("max", hello.maxVersion());
        map.put("cluster", hello.cluster());
        map.put("group", hello.group());
        map.put("from", node(hello.from()));
        map.put("to", node(hello.to()));
        switch (hello.kind()) {
            case LinkKind.Tree tree -> {
                map.put("kind", "tree");
                map.put("reservation", tree.reservation());
                if (!tree.request().isEmpty()) {
                    map.put("request", tree.request());
                }
            }
            case LinkKind.Bulk bulk -> {
                map.put("kind", "bulk");
                map.put("transfer", bulk.transferId());
            }
            case LinkKind.Repair _ -> map.put("kind", "repair");
            case LinkKind.Mail _ -> map.put("kind", "mail");
        }
        byte[] body = CborMaps.encode(map);
        byte[] payload = new byte[MAGIC.length + body.length];
        System.arraycopy(MAGIC, 0, payload, 0, MAGIC.length);
        System.arraycopy(body, 0, payload, MAGIC.length, body.length);
        return payload;
    }

    public static byte[] encode(Welcome welcome) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("version", welcome.version());
        map.put("from", node(welcome.from()));
        return CborMaps.encode(map);
    }

    public static byte[] encode(Refused refused) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("reason", refused.reason().code());
        map.put("min", refused.versions().oldest());
        map.put("max", refused.versions().newest());
        map.put("text", Texts.truncate(refused.text()));
        map.put("from", node(refused.from()));
        // A field of protocol version 5 that no release fills or uses.
        map.put("redirects", List.of());
        return CborMaps.encode(map);
    }

    public static Hello decodeHello(ByteBuf payload) throws HandshakeException {
        int start = payload.readerIndex();
        if (payload.readableBytes() < MAGIC.length
                || !Arrays.equals(MAGIC, ByteBufUtil.getBytes(payload, start, MAGIC.length))) {
            throw new HandshakeException(
                    LinkReason.NOT_BANYAN, "the first frame does not start with Banyan's magic number");
        }
        Map<?, ?> map =
                decodeMap(ByteBufUtil.getBytes(payload, start + MAGIC.length, payload.readableBytes() - MAGIC.length));
        WireVersions versions = versions(map);
        return new Hello(
                versions.oldest(),
                versions.newest(),
                text(map, "cluster", MAX_NAME_CHARS),
                text(map, "group", MAX_NAME_CHARS),
                node(map, "from"),
                node(map, "to"),
                readKind(map));
    }

    public static Welcome decodeWelcome(ByteBuf payload) throws HandshakeException {
        Map<?, ?> map = decodeMap(ByteBufUtil.getBytes(payload));
        return new Welcome(readInt(map, "version"), node(map, "from"));
    }

    public static Refused decodeRefused(ByteBuf payload) throws HandshakeException {
        Map<?, ?> map = decodeMap(ByteBufUtil.getBytes(payload));
        String text = Texts.printable(map.get("text") instanceof String given ? given : "");
        WireVersions versions = map.containsKey("min") ? versions(map) : WireVersions.UNANNOUNCED;
        return new Refused(LinkReason.ofCode(readInt(map, "reason")), text, node(map, "from"), versions);
    }

    private static WireVersions versions(Map<?, ?> map) throws HandshakeException {
        int min = readInt(map, "min");
        int max = readInt(map, "max");
        if (min < 0 || max < min) {
            throw badHandshake("invalid version range " + min + " to " + max);
        }
        return new WireVersions(min, max);
    }

    private static Map<?, ?> decodeMap(byte[] bytes) throws HandshakeException {
        Object value;
        try {
            value = CborMaps.decode(bytes);
        } catch (IOException | RuntimeException e) {
            // The parser may throw any exception on hostile input. Such an exception is the peer's fault, not a local
            // bug.
            throw badHandshake("invalid CBOR: " + Texts.printable(String.valueOf(e.getMessage())));
        }
        if (!(value instanceof Map<?, ?> map)) {
            throw badHandshake("not a CBOR map");
        }
        return map;
    }

    private static Map<?, ?> mapOrEmpty(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    private static Map<String, Object> node(NodeId id) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", id.name());
        map.put("incarnation", id.incarnation());
        map.put("address", id.address());
        return map;
    }

    private static NodeId node(Map<?, ?> map, String field) throws HandshakeException {
        Map<?, ?> node = mapOrEmpty(map.get(field));
        String name = text(node, "name", MAX_NAME_CHARS);
        if (!(node.get("incarnation") instanceof Long incarnation) || incarnation < 0) {
            throw badHandshake("field '" + field + ".incarnation' is not a non-negative number");
        }
        return new NodeId(name, incarnation, text(node, "address", MAX_NAME_CHARS));
    }

    private static LinkKind readKind(Map<?, ?> map) throws HandshakeException {
        String kind = text(map, "kind", 16);
        return switch (kind) {
            case "tree" -> readTreeKind(map);
            case "bulk" -> new LinkKind.Bulk(text(map, "transfer", LinkKind.Bulk.MAX_TRANSFER_ID_CHARS));
            case "repair" -> new LinkKind.Repair();
            case "mail" -> new LinkKind.Mail();
            default -> throw badHandshake("unknown link kind '" + Texts.printable(kind) + "'");
        };
    }

    private static LinkKind readTreeKind(Map<?, ?> map) throws HandshakeException {
        if (!(map.get("reservation") instanceof Long reservation)) {
            throw badHandshake("field 'reservation' is not a number");
        }
        return new LinkKind.Tree(
                reservation, map.containsKey("request") ? text(map, "request", LinkKind.Tree.MAX_REQUEST_CHARS) : "");
    }

    private static int readInt(Map<?, ?> map, String field) throws HandshakeException {
        if (!(map.get(field) instanceof Long value) || value != value.intValue()) {
            throw badHandshake("field '" + field + "' is not a number");
        }
        return value.intValue();
    }

    private static String text(Map<?, ?> map, String field, int maxChars) throws HandshakeException {
        if (!(map.get(field) instanceof String value) || value.isBlank()) {
            throw badHandshake("field '" + field + "' is not a string");
        }
        if (value.length() > maxChars) {
            throw badHandshake("field '" + field + "' is longer than " + maxChars + " characters");
        }
        return Texts.printable(value);
    }

    private static HandshakeException badHandshake(String message) {
        return new HandshakeException(LinkReason.BAD_HANDSHAKE, message);
    }
}
