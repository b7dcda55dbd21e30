package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.banyan.overlay.Savings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a push of container images to the members.
 *
 * @param expired the images that the push has caused to expire; empty in the response to a status request
 * @param members the target members; empty in the response to an upload
 * @param savings the bytes that the READY members did not have to download; null in the response to an upload, while
 *     any member is downloading, and if collecting the figures fails or is slow
 */
public record PushReport(
        List<ImageLine> images,
        List<ImageLine> expired,
        List<String> notes,
        List<Member> members,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Savings savings) {
    /**
     * The state of the push on one target member.
     *
     * @param state READY, FETCHING, BEHIND (has not learned of the push), FAILED, REFUSED, SILENT or OFFLINE
     */
    public record Member(String name, String state, String detail) {}
}
