package dev.banyan.overlay.files.signing;

import dev.banyan.overlay.base.digest.FieldReader;
import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import dev.banyan.overlay.engine.bulk.transfer.DirectoryHeader;
import dev.banyan.overlay.engine.bulk.transfer.RollbackTarget;
import dev.banyan.overlay.engine.bulk.transfer.TransferHeader;
import dev.banyan.overlay.engine.bulk.transfer.TransferId;
import dev.banyan.overlay.engine.bulk.transfer.TransferKind;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The signed description of a transfer: everything that decides the effect of a transfer on a recipient.
 *
 * @param kind a tag for the {@link TransferKind}, followed by the fields that are specific to that kind
 * @param digest the digest of all chunk digests, in hexadecimal digits; empty if there is no content
 * @param recipients the recipient names in the announcement
 * @param selected for a selection (too many recipients to announce), the hashes of the recipients' names in Base64;
 *     otherwise empty
 * @param sentMillis the sender's clock reading, which orders the transfers that have the same {@code name}
 * @param validUntilMillis when the signer's certificate expires; signed, so that a relay cannot attach a renewed
 *     certificate
 */
record TransferStatement(
        String cluster,
        String group,
        TransferId id,
        List<String> kind,
        String name,
        long bytes,
        long chunkBytes,
        String digest,
        long mode,
        long modifiedNanos,
        List<String> recipients,
        String selected,
        long sentMillis,
        long validUntilMillis) {
    private static final String FORMAT = "banyan transfer 1";
    private static final String RELEASE = "release";
    private static final String SUPPLY = "supply";
    private static final int LIST_MAX = 1 << 20;

    /** Lets 15,000 hashes fit into a control frame. Among 10,000 hashes, an unselected name collides with a probability of 2 in a million. */
    private static final int NAME_HASH_BYTES = 4;

    static TransferStatement of(
            String cluster, String group, TransferHeader header, byte[] digest, Instant validUntil) {
        ByteArrayOutputStream hashes = new ByteArrayOutputStream();
        if (header.recipients().isSelection()) {
            header.recipients().members().forEach(member -> hashes.writeBytes(hash(header.id(), member)));
        }
        return new TransferStatement(
                cluster,
                group,
                header.id(),
                KindFields.of(header.kind()),
                header.fileName(),
                header.fileBytes(),
                header.chunkBytes(),
                HexFormat.of().formatHex(digest),
                header.metadata().mode(),
                header.metadata().modifiedNanos(),
                header.recipients().announced().names(),
                Base64.getEncoder().encodeToString(hashes.toByteArray()),
                header.kind().sentMillis(),
                validUntil.toEpochMilli());
    }

    private static byte[] hash(TransferId id, String member) {
        return Arrays.copyOf(
                Sha256.create()
                        .digest(new FieldWriter()
                                .text(id.toString())
                                .text(member)
                                .toBytes()),
                NAME_HASH_BYTES);
    }

    /** Parses untrusted bytes, or throws {@link IllegalArgumentException}. */
    static TransferStatement decode(byte[] encoded) {
        FieldReader in = new FieldReader(encoded);
        if (!in.text().equals(FORMAT)) {
            throw new IllegalArgumentException("unknown format");
        }
        return new TransferStatement(
                in.text(),
                in.text(),
                TransferId.parse(in.text()),
                in.texts(LIST_MAX),
                in.text(),
                in.number(),
                in.number(),
                in.text(),
                in.number(),
                in.number(),
                in.texts(LIST_MAX),
                Base64.getEncoder().encodeToString(in.bytes()),
                in.number(),
                in.number());
    }

    byte[] encode() {
        return new FieldWriter()
                .text(FORMAT)
                .text(cluster)
                .text(group)
                .text(id.toString())
                .texts(kind)
                .text(name)
                .number(bytes)
                .number(chunkBytes)
                .text(digest)
                .number(mode)
                .number(modifiedNanos)
                .texts(recipients)
                .bytes(Base64.getDecoder().decode(selected))
                .number(sentMillis)
                .number(validUntilMillis)
                .toBytes();
    }

    /** Names the first part in which a received transfer differs from this signed one; empty if they match. */
    Optional<String> firstDifference(TransferStatement received) {
        Map<String, Boolean> same = new LinkedHashMap<>();
        same.put("group", cluster.equals(received.cluster) && group.equals(received.group));
        same.put("ID", id.equals(received.id));
        same.put("name", name.equals(received.name));
        same.put("kind or version", kind.equals(received.kind));
        same.put("content", hasContentOf(received));
        same.put("mode or time", mode == received.mode && modifiedNanos == received.modifiedNanos);
        same.put("recipient list", recipients.equals(received.recipients) && containsNameHashesOf(received));
        same.put("order", sentMillis == received.sentMillis);
        return same.entrySet().stream()
                .filter(part -> !part.getValue())
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private boolean hasContentOf(TransferStatement received) {
        return bytes == received.bytes && chunkBytes == received.chunkBytes && digest.equals(received.digest);
    }

    /** Whether the signed hashes include the received ones. A recipient of a selection knows only its own name. */
    private boolean containsNameHashesOf(TransferStatement received) {
        Set<Integer> receivedHashes = decodeHashes(received.selected);
        return selected.isEmpty() == receivedHashes.isEmpty()
                && decodeHashes(selected).containsAll(receivedHashes);
    }

    private static Set<Integer> decodeHashes(String encoded) {
        Set<Integer> hashes = new HashSet<>();
        for (ByteBuffer all = ByteBuffer.wrap(Base64.getDecoder().decode(encoded));
                all.remaining() >= NAME_HASH_BYTES; ) {
            hashes.add(all.getInt());
        }
        return hashes;
    }

    boolean isRelease() {
        return kind.indexOf(RELEASE) == 0;
    }

    /** Whether this is the release (first transfer) of the directory version that {@code supply} sends again. */
    boolean isReleaseOf(TransferStatement supply) {
        return isRelease()
                && cluster.equals(supply.cluster)
                && supply.name.lastIndexOf('@') == name.length()
                && supply.name.startsWith(name)
                && contentFields().equals(supply.contentFields())
                // The supplying member may have stored the version without owners, but must not add owners.
                && (kind.contains(KindFields.OWNERS) || !supply.kind.contains(KindFields.OWNERS))
                && hasContentOf(supply);
    }

    private List<String> contentFields() {
        return kind.stream().skip(1).limit(KindFields.CONTENT_FIELDS).toList();
    }

    private static final class KindFields {
        /** The number of fields after the tag that a supply has in common with its release. */
        static final int CONTENT_FIELDS = 4;

        static final String OWNERS = "with owners";

        static List<String> of(TransferKind kind) {
            return switch (kind) {
                case TransferKind.File _ -> List.of("file");
                case TransferKind.Piped piped -> List.of("piped", Long.toString(piped.bytesMax()));
                case TransferKind.Release release -> directoryFields(RELEASE, release.directory());
                case TransferKind.Supply supply -> directoryFields(SUPPLY, supply.directory());
                case TransferKind.Rollback rollback -> rollback(rollback);
                case TransferKind.Fetched _ -> throw new IllegalArgumentException("downloads are not signed");
                case TransferKind.DryRun _ -> throw new IllegalArgumentException("dry runs are not signed");
            };
        }

        private static List<String> rollback(TransferKind.Rollback kind) {
            List<String> fields = directoryFields("rollback", kind.directory());
            RollbackTarget target = kind.target();
            fields.add(Sha256.hex(new FieldWriter()
                    .text(target.content())
                    .texts(target.holders())
                    .flag(target.forNewMembers())
                    .texts(target.senders())
                    .toBytes()));
            return fields;
        }

        private static List<String> directoryFields(String tag, DirectoryHeader header) {
            return new ArrayList<>(List.of(
                    tag,
                    Integer.toString(header.format()),
                    header.version(),
                    Long.toString(header.manifestBytes()),
                    Integer.toString(header.keepVersions()),
                    header.withOwners() ? OWNERS : "without owners"));
        }
    }
}
