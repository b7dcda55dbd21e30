package dev.banyan.server.admin.json;

import java.util.Base64;
import java.util.BitSet;

/**
 * The response to {@code POST /v1/uploads}.
 *
 * @param missing a bitmap in Base64; bit {@code n % 8} of byte {@code n / 8} is set if the node lacks chunk {@code n}
 */
public record UploadState(String id, int chunkBytes, String missing) {
    public static UploadState of(String id, int chunkBytes, BitSet missing) {
        return new UploadState(id, chunkBytes, Base64.getEncoder().encodeToString(missing.toByteArray()));
    }

    /** The numbers of the chunks that the node lacks. */
    public BitSet missingChunks() {
        return BitSet.valueOf(Base64.getDecoder().decode(missing));
    }
}
