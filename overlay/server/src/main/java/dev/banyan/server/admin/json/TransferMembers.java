package dev.banyan.server.admin.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transfer and what each member makes of it.
 *
 * @param transfer how it stands at the node that was asked
 * @param members at the node that sends the file: all receivers, by name; elsewhere only the node that was asked, as no other knows the rest
 */
public record TransferMembers(TransferReport transfer, List<Member> members) {
    public TransferMembers {
        members = List.copyOf(members);
    }

    /**
     * One receiver.
     *
     * @param member its name
     * @param state WAITING (it has said nothing yet), RECEIVING, VERIFIED (it has the whole file), FAILED, GONE (it died or was cut off), LEFT or
     *     CANCELLED (the transfer was ended before it had the file)
     * @param verifiedBytes bytes that it has, verified, as far as that is known
     * @param detail why it does not get the file; empty if it has it or may still get it
     * @param hook how its hook stands; null if it runs none for the file
     */
    public record Member(
            String member,
            String state,
            long verifiedBytes,
            String detail,
            @Nullable HookLine hook) {}
}
