package dev.banyan.overlay.engine.bulk.transfer;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The source's signature of a transfer. Members relay it without interpreting it.
 *
 * @param statement the signed bytes, which describe the transfer and its content
 * @param proof the signature and the source's certificates
 */
@SuppressWarnings("ArrayRecordComponent") // Never modified; equals and hashCode compare the contents.
public record TransferSignature(byte[] statement, byte[] proof) {
    /**
     * Maximum number of signatures that a member keeps for one transfer. The source signs the transfer again whenever
     * it gets a certificate from another CA.
     */
    public static final int PER_TRANSFER_MAX = 4;

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TransferSignature that
                && Arrays.equals(statement, that.statement)
                && Arrays.equals(proof, that.proof);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(proof);
    }

    @Override
    public String toString() {
        return "a signature of " + (statement.length + proof.length) + " bytes";
    }
}
