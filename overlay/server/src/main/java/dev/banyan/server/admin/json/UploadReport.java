package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * A report on an upload, or on a preload into members' caches. Exactly one field is set.
 *
 * @param sent the progress of the transfer that was started
 * @param error why the request failed
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UploadReport(
        @Nullable SendReport sent, @Nullable String error) {
    public static UploadReport sent(SendReport report) {
        return new UploadReport(report, null);
    }

    public static UploadReport error(String message) {
        return new UploadReport(null, message);
    }
}
