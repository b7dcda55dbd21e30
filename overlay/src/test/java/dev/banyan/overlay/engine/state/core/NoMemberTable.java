package dev.banyan.overlay.engine.state.core;

/** Ignores the changes of the member table. */
final class NoMemberTable implements MemberTableListener {
    @Override
    public void changed(Entry entry, boolean alive) {}

    @Override
    public void forgotten(Entry entry) {}

    @Override
    public void overwritten(Entry other) {}
}
