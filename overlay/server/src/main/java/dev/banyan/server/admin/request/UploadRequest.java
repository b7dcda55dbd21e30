package dev.banyan.server.admin.request;

import java.util.List;
import java.util.Optional;

/**
 * The body of {@code POST /v1/uploads}.
 *
 * @param purpose {@code deploy}, {@code send} or {@code push}
 * @param chunks the index of the chunks, in Base64
 */
@RequestBody(
        usage =
                "send {\"purpose\": \"deploy\", \"names\": [\"shop\"], \"bytes\": SIZE, \"chunks\": INDEX}; the manual's admin API reference lists the optional fields")
public record UploadRequest(
        String purpose,
        List<String> names,
        Long bytes,
        Optional<Long> manifestBytes,
        boolean singleFile,
        Optional<Integer> mode,
        Optional<Long> modifiedNanos,
        List<String> notes,
        String chunks) {}
