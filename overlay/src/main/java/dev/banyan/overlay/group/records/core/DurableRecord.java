package dev.banyan.overlay.group.records.core;

import dev.banyan.overlay.base.digest.FieldWriter;
import dev.banyan.overlay.base.digest.Sha256;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A small signed value that every node stores and that outlives its author. Immutable. */
public final class DurableRecord {
    /** Maximum size of body and proof together, in bytes. */
    public static final int BYTES_MAX = 16 * 1024;

    private static final String SIGNATURE_CONTEXT = "banyan record 1";

    private final RecordStamp stamp;
    private final byte[] body;
    private final byte[] proof;

    /**
     * Creates a record, or throws {@link IllegalArgumentException}.
     *
     * @param body empty for a tombstone
     * @param proof a signature over {@link #signedBytes}, with its certificates; empty in a cluster without
     *     certificates
     */
    public DurableRecord(RecordId id, long sequence, byte[] body, byte[] proof) {
        if (body.length + proof.length > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a record may have " + BYTES_MAX + " bytes, but has " + (body.length + proof.length));
        }
        this.stamp = new RecordStamp(id, sequence, Sha256.hex(signedBytes(id, sequence, body)));
        this.body = body.clone();
        this.proof = proof.clone();
    }

    /** Returns the bytes that an author signs. */
    public static byte[] signedBytes(RecordId id, long sequence, byte[] body) {
        return new FieldWriter()
                .text(SIGNATURE_CONTEXT)
                .text(id.author())
                .text(id.key())
                .number(sequence)
                .bytes(body)
                .toBytes();
    }

    public byte[] signedBytes() {
        return signedBytes(id(), stamp.sequence(), body);
    }

    public RecordStamp stamp() {
        return stamp;
    }

    public RecordId id() {
        return stamp.id();
    }

    public byte[] body() {
        return body.clone();
    }

    public byte[] proof() {
        return proof.clone();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DurableRecord that && stamp.equals(that.stamp) && Arrays.equals(proof, that.proof);
    }

    @Override
    public int hashCode() {
        return stamp.digest().hashCode();
    }

    @Override
    public String toString() {
        return id().key() + " by " + id().author() + " #" + stamp.sequence();
    }
}
