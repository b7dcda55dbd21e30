package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells whoever hands it the content of a file; one of the fields is there.
 *
 * @param sent how the transfer stands that has begun with it
 * @param error why no member gets it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UploadReport(
        @Nullable SendReport sent, @Nullable String error) {
    public static UploadReport sent(SendReport report) {
        return new UploadReport(report, null);
    }

    public static UploadReport error(String sentence) {
        return new UploadReport(null, sentence);
    }
}
