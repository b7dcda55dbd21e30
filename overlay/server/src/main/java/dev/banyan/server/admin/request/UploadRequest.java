package dev.banyan.server.admin.request;

import java.util.List;
import java.util.Optional;

/**
 * The body of {@code POST /v1/uploads}, which starts or resumes a remote client's upload. {@code UploadDescription}
 * explains the fields; {@code mode} and {@code modifiedNanos} are a plain file's permissions and modification time.
 *
 * @param purpose {@code deploy}, {@code send} or {@code push}
 * @param chunks the checksums of each chunk of the content, in Base64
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
