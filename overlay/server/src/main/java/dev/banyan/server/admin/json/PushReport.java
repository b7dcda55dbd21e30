package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.Savings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a push.
 *
 * @param expired the images that the push has caused to expire
 * @param members its targets; empty in the response to an upload
 * @param savings what the ready members saved when they received the images; null while any member is downloading
 */
public record PushReport(
        List<ImageLine> images,
        List<ImageLine> expired,
        List<String> notes,
        List<Member> members,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Savings savings) {
    /**
     * A target.
     *
     * @param state READY, FETCHING, BEHIND, FAILED, REFUSED, SILENT or OFFLINE
     */
    public record Member(String name, String state, String detail) {}
}
