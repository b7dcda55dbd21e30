package dev.banyan.server.admin.json;

import java.util.List;
/**
 * The state of a push.
 *
 * @param expired the images that it has removed
 * @param members its targets; empty in the response to an upload
 */
public record PushReport(List<ImageLine> images, List<ImageLine> expired, List<String> notes, List<Member> members) {
    /**
     * A target.
     *
     * @param state READY, FETCHING, BEHIND, FAILED, REFUSED, SILENT or OFFLINE
     */
    public record Member(String name, String state, String detail) {}
}
