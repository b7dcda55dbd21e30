package dev.banyan.server.admin.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transfer and the progress of its recipients.
 *
 * @param transfer its state on this node
 * @param members on the source, all recipients sorted by name; on any other node, only that node
 * @param crossSite the traffic between sites; null unless the group has several sites
 * @param bottleneck set only by {@code transfer status}, while a member is receiving
 */
public record TransferMembers(
        TransferReport transfer,
        List<Member> members,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable CrossSite crossSite,
        @JsonInclude(JsonInclude.Include.NON_NULL) BottleneckReport.@Nullable Finding bottleneck) {
    public TransferMembers {
        members = List.copyOf(members);
    }

    /** Returns a copy with the results of the separate requests for traffic and the bottleneck. */
    public TransferMembers withDiagnostics(@Nullable CrossSite traffic, BottleneckReport.@Nullable Finding finding) {
        return new TransferMembers(transfer, members, traffic, finding);
    }

    /**
     * One recipient.
     *
     * @param state WAITING (no report yet), RECEIVING, VERIFIED (complete), FAILED, GONE (crashed or unreachable), LEFT
     *     or CANCELLED
     * @param verifiedBytes as last reported
     * @param detail why it did not receive the file; otherwise empty
     * @param hook null if it runs no hook for this transfer
     */
    public record Member(
            String member,
            String state,
            long verifiedBytes,
            String detail,
            @Nullable HookLine hook) {}
}
