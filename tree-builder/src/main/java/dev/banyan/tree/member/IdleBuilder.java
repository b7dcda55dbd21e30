package dev.banyan.tree.member;

import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;

/** The builder of a member that only dials out or is metered. It sends nothing, so no other builder offers the member as a candidate. */
final class IdleBuilder implements TreeProtocol {
    @Override
    public List<Effect> handle(long nowNanos, Input input) {
        return List.of();
    }

    @Override
    public long nextWakeNanos() {
        return NEVER;
    }
}
