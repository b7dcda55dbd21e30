package dev.banyan.overlay.engine.state.core;

/** Receives the changes of {@link StateCore#MEMBER_TABLE}, in addition to {@link StateActions}. Must not change the core. */
public interface MemberTableListener {
    /** Ignores all changes. */
    MemberTableListener NONE = new MemberTableListener() {
        @Override
        public void changed(Entry entry, boolean alive) {}

        @Override
        public void forgotten(Entry entry) {}

        @Override
        public void overwritten(Entry other) {}
    };

    /** See {@link StateActions#valueChanged}. */
    void changed(Entry entry, boolean alive);

    /** See {@link StateActions#valueForgotten}. */
    void forgotten(Entry entry);

    /** Another incarnation with this node's name has written a newer entry than this node's own, which is written again. */
    void overwritten(Entry other);
}
