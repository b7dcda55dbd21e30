package dev.banyan.tree.member;

import dev.banyan.tree.protocol.Effect;
import dev.banyan.tree.protocol.Input;
import dev.banyan.tree.protocol.TreeProtocol;
import java.util.List;

/** A tree builder that sends nothing, so that other builders never offer this member as a candidate parent. */
final class NoOpBuilder implements TreeProtocol {
    @Override
    public List<Effect> handle(long nowNanos, Input input) {
        return List.of();
    }

    @Override
    public long nextWakeNanos() {
        return NEVER;
    }
}
