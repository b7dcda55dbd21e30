package dev.banyan.overlay.group.core;

import dev.banyan.overlay.engine.state.core.Value;
import dev.banyan.tree.protocol.Member;
import dev.banyan.tree.protocol.NodeId;
import dev.banyan.tree.protocol.WireVersions;
import java.util.Optional;

/** This node's entry in the member table. It is written once, rewritten when the site or the connectivity changes, and never again after its removal. */
final class OwnEntry {
    private enum State {
        UNWRITTEN,
        LISTED,
        REMOVED
    }

    private MemberEntry entry;
    private State state = State.UNWRITTEN;

    OwnEntry(Member self, String buildVersion) {
        NodeId id = self.id();
        this.entry = new MemberEntry(
                id,
                id.isDialable() ? self.dataAddress() : id.displayAddress(),
                WireVersions.OWN.newest(),
                self.siteOrNone(),
                buildVersion,
                self.connectivityOrDirect());
    }

    /** Marks the entry as listed and returns the value to write; empty if it was written or removed before. */
    Optional<Value> register() {
        if (state != State.UNWRITTEN) {
            return Optional.empty();
        }
        state = State.LISTED;
        return Optional.of(entry.encode());
    }

    /** Updates the entry and returns the value to write; empty if the entry is unchanged or not in the table. */
    Optional<Value> update(Member self) {
        MemberEntry before = entry;
        entry = entry.with(self.siteOrNone(), self.connectivityOrDirect());
        return state == State.LISTED && !entry.equals(before) ? Optional.of(entry.encode()) : Optional.empty();
    }

    void markRemoved() {
        state = State.REMOVED;
    }
}
